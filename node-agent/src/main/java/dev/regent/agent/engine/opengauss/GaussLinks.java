package dev.regent.agent.engine.opengauss;

import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@code replconninfo} settings of a server, called links here, one for each other data node. A
 * standby streams from whichever linked node is a primary, and a primary admits the nodes that its
 * links name (is_node_internal_connection). Names in parentheses are functions in openGauss's
 * source.
 *
 * <p>A link that must not be used points to a port where nothing listens. It is never omitted, for
 * two reasons. A standby without links keeps using its last one (SetWalRcvConninfo). A primary
 * without links takes openGauss's role Normal, in which no commit waits for a standby
 * (check_and_reset_ha_listen_port, SyncRepWaitForLSN).
 */
record GaussLinks(List<Link> links) {
  static final String SETTING = "replconninfo";

  /**
   * A link, such as {@code localhost=10.0.0.1 localport=26001 remotehost=10.0.0.2
   * remoteport=26001}.
   */
  record Link(NodeId node, String text) {
    String field(String name) {
      Matcher field = Pattern.compile("\\b" + name + "=(\\S+)").matcher(text);
      return field.find() ? field.group(1) : "";
    }
  }

  /**
   * Returns a link to each peer. If {@code before}, the configuration that the server had before
   * Regent managed it, has a link to that peer, the link is kept with its ports. A new link uses
   * each server's port plus one.
   */
  static GaussLinks of(PostgresSettings settings, GaussFile before) throws IOException {
    List<Link> links = new ArrayList<>();
    for (PostgresSettings.Peer peer : settings.peers()) {
      String remote = address(peer.endpoint());
      String usual =
          text(
              address(settings.endpoint()),
              settings.endpoint().port() + 1,
              remote,
              peer.endpoint().port() + 1);
      links.add(
          before.values().entrySet().stream()
              .filter(setting -> setting.getKey().startsWith(SETTING))
              .map(setting -> new Link(peer.node(), setting.getValue()))
              .filter(link -> link.field("remotehost").equals(remote))
              .findFirst()
              .orElse(new Link(peer.node(), usual)));
    }
    return new GaussLinks(links);
  }

  /**
   * Returns the {@code replconninfo} settings with which the server can reach only the given nodes.
   */
  Map<String, String> to(Predicate<NodeId> reached) {
    Map<String, String> values = new TreeMap<>();
    for (Link link : links) {
      int number = values.size() + 1;
      String here = link.field("localhost");
      values.put(
          SETTING + number,
          reached.test(link.node())
              ? link.text()
              : text(here, Integer.parseInt(link.field("localport")), here, number));
    }
    return values;
  }

  /**
   * Returns a node's {@code application_name}. It is in lower case, because openGauss also uses it
   * as the name of the node's replication slot, which cannot contain capital letters
   * (get_my_slot_name).
   */
  static String applicationName(NodeId node) {
    return node.name().toLowerCase(Locale.ROOT);
  }

  /** Returns the node that has this {@code application_name}. */
  NodeId named(String name) {
    return links.stream()
        .map(Link::node)
        .filter(node -> node.name().equalsIgnoreCase(name))
        .findFirst()
        .orElse(new NodeId(name));
  }

  boolean has(NodeId node) {
    return links.stream().anyMatch(link -> link.node().equals(node));
  }

  /**
   * Returns the node that sends on a WAL receiver's channel, such as {@code
   * 10.0.0.1:40112<--10.0.0.2:26001}.
   */
  NodeId source(String channel) {
    return links.stream()
        .filter(link ->
            channel.endsWith("<--" + link.field("remotehost") + ":" + link.field("remoteport")))
        .map(Link::node)
        .findFirst()
        .orElse(new NodeId("unknown"));
  }

  private static String text(String here, int port, String there, int theirs) {
    return "localhost=%s localport=%d remotehost=%s remoteport=%d"
        .formatted(here, port, there, theirs);
  }

  private static String address(Endpoint endpoint) throws IOException {
    return InetAddress.getAllByName(endpoint.host())[0].getHostAddress();
  }
}
