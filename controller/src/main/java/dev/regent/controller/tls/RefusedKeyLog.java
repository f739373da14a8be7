package dev.regent.controller.tls;

import dev.regent.controller.audit.AuditLog;
import dev.regent.protocol.KeyDigest;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the keys that were refused in TLS handshakes. The warning appears once for each key, because
 * a node with the wrong key tries again several times a second. The audit log has the attempts, at
 * a bounded rate.
 */
public final class RefusedKeyLog implements MemberTls.Refusals {
  private static final Logger LOG = LoggerFactory.getLogger(RefusedKeyLog.class);

  /**
   * The most warnings to log. The limit keeps a peer that uses a new key for each attempt from
   * filling the log.
   */
  private static final int MOST = 100;

  private final Set<String> said = ConcurrentHashMap.newKeySet();

  private final AuditLog audit = new AuditLog("unknown keys", AuditLog.Limit.LOW);

  @Override
  public void refused(String who, KeyDigest key) {
    SequencedMap<String, Object> record = AuditLog.event("refused-key");
    record.put("key", key.hex());
    audit.offer(key.hex(), record);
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
