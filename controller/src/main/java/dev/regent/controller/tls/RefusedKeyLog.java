package dev.regent.controller.tls;

import dev.regent.protocol.KeyDigest;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says in the log which keys were refused, each one once: a node with the wrong key tries again
 * several times a second, and so may anybody else.
 */
public final class RefusedKeyLog implements MemberTls.Refusals {
  private static final Logger LOG = LoggerFactory.getLogger(RefusedKeyLog.class);

  /** Whoever makes a new key for each try fills no log. */
  private static final int MOST = 100;

  private final Set<String> said = ConcurrentHashMap.newKeySet();

  /** Says it unless it was said. */
  @Override
  public void refused(String who, KeyDigest key) {
    if (said.size() < MOST && said.add(who + key)) {
      LOG.warn(
          "{} shows the key {}, which is not the one in regent.cluster.security.keys"
              + " here. Its connection is refused. If it is a node of this cluster, set its"
              + " entry to what \"regent key\" prints on its machine, on all nodes",
          who,
          key);
    }
  }
}
