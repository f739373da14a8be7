package dev.regent.agent.linux.process;

import java.io.IOException;

/** A device that is open for writing. */
public interface Device extends AutoCloseable {
  /**
   * Calls an ioctl(2) that takes a pointer to an int, and may change that int.
   *
   * @return the value of the int after the call
   */
  int exchange(long request, int value) throws IOException;

  /** Writes one byte. */
  void write(byte value) throws IOException;

  /** Closes the device. It is closed even if this method throws. */
  @Override
  void close() throws IOException;
}
