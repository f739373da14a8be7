package dev.regent.controller;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ports for servers that a test starts later. They lie below those that the kernel gives out: one
 * of these may be given twice, or to a client's connection before the server has it.
 */
public final class TestPorts {
  private static final int FIRST = 12_000;
  private static final int COUNT = 8_000;

  /** Two runs of the tests on one machine begin at different ones. */
  private static final AtomicInteger NEXT =
      new AtomicInteger((int) (ProcessHandle.current().pid() * 101 % COUNT));

  private TestPorts() {}

  /** One that nobody listens on, on any address, and that no other test gets. */
  public static int free() {
    while (true) {
      try (ServerSocket socket = new ServerSocket(FIRST + NEXT.getAndIncrement() % COUNT)) {
        return socket.getLocalPort();
      } catch (BindException taken) {
        // Somebody else's: the next one.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
