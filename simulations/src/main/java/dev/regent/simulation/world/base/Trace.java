package dev.regent.simulation.world.base;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** The most recent events, which are kept as values and only formatted after a failure. */
public final class Trace {
  private static final int EVENTS_KEPT = 3_000;
  private static final int NEWS_KEPT = 400;

  private final Agenda agenda;
  private final Deque<Line> events = new ArrayDeque<>();
  private final Deque<Line> news = new ArrayDeque<>();
  private Consumer<String> listener = line -> {};
  private boolean told;
  private boolean loud;

  private record Line(long at, Object who, String verb, Object what) {
    @Override
    public String toString() {
      return Nanos.text(at) + " " + who + " " + verb + " " + what;
    }
  }

  public Trace(Agenda agenda) {
    this.agenda = agenda;
  }

  /** Prints important events as they happen, for debugging a single run. */
  public void loud() {
    loud = true;
  }

  /** Passes every line to the consumer as it happens, so that whole runs can be compared. */
  public void tell(Consumer<String> each) {
    listener = each;
    told = true;
  }

  /** Records a routine event. */
  public void event(Object who, String verb, Object what) {
    addEvent(new Line(agenda.now(), who, verb, what));
  }

  /** Records an important event, which helps to find the cause of a failure. */
  public void news(Object who, String verb, Object what) {
    Line line = new Line(agenda.now(), who, verb, what);
    add(news, NEWS_KEPT, line);
    addEvent(line);
    if (loud) {
      System.out.println(line);
    }
  }

  private void addEvent(Line line) {
    add(events, EVENTS_KEPT, line);
    if (told) {
      listener.accept(line.toString());
    }
  }

  private static void add(Deque<Line> lines, int most, Line line) {
    lines.addLast(line);
    if (lines.size() > most) {
      lines.removeFirst();
    }
  }

  /** Formats the important events, followed by the last {@code count} events of any kind. */
  public String text(int count) {
    StringBuilder text = new StringBuilder("news:\n");
    news.forEach(line -> text.append("  ").append(line).append('\n'));
    text.append("last events:\n");
    events.stream()
        .skip(Math.max(0, events.size() - count))
        .forEach(line -> text.append("  ").append(line).append('\n'));
    return text.toString();
  }
}
