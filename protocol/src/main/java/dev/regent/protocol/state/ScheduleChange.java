package dev.regent.protocol.state;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.Revision;
import dev.regent.protocol.event.LedgerEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Applies the events that change the list of commands that are scheduled for a later time. They
 * change no other part of the state.
 */
final class ScheduleChange {
  private ScheduleChange() {}

  static DatabaseState changed(
      DatabaseState state, Revision revision, LedgerEvent.OfSchedule event) {
    List<Scheduled> next = new ArrayList<>(state.scheduled());
    switch (event) {
      case LedgerEvent.CommandScheduled(var command, var at) ->
          next.add(new Scheduled(revision, command, at, state.lastPromoted().map(Promotion::node)));
      case LedgerEvent.ScheduleEnded ended ->
          Invariants.require(
              next.removeIf(one -> one.operation().equals(ended.operation())),
              "only what is scheduled ends");
    }
    next.sort(Comparator.comparing(Scheduled::at));
    return state.withSchedule(next);
  }
}
