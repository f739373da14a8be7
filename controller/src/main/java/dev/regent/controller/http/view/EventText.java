package dev.regent.controller.http.view;

import dev.regent.controller.http.view.history.HistoryView;
import dev.regent.controller.http.view.text.Words;
import dev.regent.protocol.NodeId;
import java.util.Optional;

/** The description of a ledger event. Its components are those of a {@link HistoryView} entry. */
public record EventText(
    String event, Optional<NodeId> node, Optional<String> reason, String why, String details) {

  public static EventText about(String event, NodeId node, String why, String details) {
    return new EventText(event, Optional.of(node), Optional.empty(), why, details);
  }

  public static EventText general(String event, String why, String details) {
    return new EventText(event, Optional.empty(), Optional.empty(), why, details);
  }

  public EventText concerning(Optional<NodeId> whom) {
    return new EventText(event, whom, reason, why, details);
  }

  public EventText because(Enum<?> constant) {
    return new EventText(event, node, Optional.of(Words.of(constant)), why, details);
  }
}
