package dev.regent.controller.role.outlook;

import dev.regent.protocol.NodeId;
import java.util.Collections;
import java.util.SortedMap;

/**
 * The nodes that cannot do their part now, each with a sentence that says why.
 *
 * @param voters the voters that could not contribute to a majority
 * @param standbys the standbys that could not confirm commits or take over, and also a witness that
 *     should keep WAL but cannot
 */
public record NodeTroubles(SortedMap<NodeId, String> voters, SortedMap<NodeId, String> standbys) {
  /** All nodes are healthy. */
  public static final NodeTroubles NONE =
      new NodeTroubles(Collections.emptySortedMap(), Collections.emptySortedMap());
}
