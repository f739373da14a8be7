package dev.regent.simulation.search.model;

import dev.regent.protocol.Round;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import java.time.Duration;

/** Formats the steps of a trace briefly, without the full state that many messages carry. */
public final class TraceFormat {
  private TraceFormat() {}

  static String of(Message message) {
    return switch (message) {
      case Message.Accept accept -> "Accept " + of(accept.entry());
      case Message.Promise promise ->
          "Promise term=%s having accepted %s"
              .formatted(
                  promise.term(),
                  promise.accepted().map(entry -> entry.revision().toString()).orElse("nothing"));
      case Message.Accepted accepted -> "Accepted " + accepted.revision();
      case Message.LeaseRequest request ->
          "LeaseRequest token=%s round=%s".formatted(request.token(), of(request.round()));
      case Message.LeaseAck ack ->
          "LeaseAck token=%s round=%s".formatted(ack.token(), of(ack.round()));
      case Message.Release release ->
          "Release token=%s round=%s".formatted(release.token(), of(release.round()));
      case Instruction instruction -> instruction.revision() + " " + instruction.desired();
      case Message other -> other.toString();
    };
  }

  /**
   * Formats the ID of a round of lease requests, which is the time at which the holder sent them
   * (V5).
   */
  private static String of(Round round) {
    return Duration.ofNanos(round.bootTimeNanos()).toString();
  }

  public static String of(Entry entry) {
    return entry.revision() + " " + entry.event().getClass().getSimpleName();
  }
}
