package dev.regent.controller;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ports for servers that a test starts later. They lie below the kernel's ephemeral ports, which
 * could be handed out twice or taken by a client's connection before the server starts.
 */
public final class TestPorts {
  private static final int FIRST = 12_000;
  private static final int COUNT = 8_000;

  /** Two test runs on one machine begin at different ports. */
  private static final AtomicInteger NEXT =
      new AtomicInteger((int) (ProcessHandle.current().pid() * 101 % COUNT));

  private TestPorts() {}

  /** Returns a port that is free on every address and that no other test gets. */
  public static int free() {
    while (true) {
      try (ServerSocket socket = new ServerSocket(FIRST + NEXT.getAndIncrement() % COUNT)) {
        return socket.getLocalPort();
      } catch (BindException taken) {
        // The port is in use, so try the next one.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
