package dev.regent.simulation.history;

import dev.regent.protocol.MonotonicTime;
import java.util.List;

/**
 * A client's request to read a list or to append a value to it, and the result. No two appends have
 * the same value.
 *
 * @param key identifies the list
 * @param invoked the time just before the request was sent
 * @param ended the time at which the response had arrived, or the client gave up
 */
public record Operation(
    int client, int key, Kind kind, MonotonicTime invoked, MonotonicTime ended, Result result) {

  /** The kind of request. */
  public sealed interface Kind {}

  /** Appends one value to the key's list. */
  public record Append(int value) implements Kind {}

  /** Reads the whole list atomically. */
  public record Read() implements Kind {}

  /** The result that the client received. */
  public sealed interface Result {}

  /**
   * The operation succeeded.
   *
   * @param list the key's list after the operation
   */
  public record Done(List<Integer> list) implements Result {
    public Done {
      list = List.copyOf(list);
    }
  }

  /** The operation certainly did not take effect. */
  public record Refused() implements Result {}

  /** The result is unknown. The operation may have taken effect, or may still do so. */
  public record Unknown() implements Result {}
}
