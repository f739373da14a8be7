package dev.regent.agent.linux.address;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Arrays;

/** Listens for ARP packets, as another machine on the network would. */
public final class Neighbour implements AutoCloseable {
  private static final int SENDER = 14;
  private static final int TARGET = 24;

  private final RawSocket socket;

  /** Listens on a device from now on. */
  public Neighbour(String device) throws IOException {
    socket = RawSocket.open(NetworkInterface.getByName(device).getIndex(), RawSocket.ARP);
  }

  /** Returns whether a host has announced this IPv4 address as its own. */
  public boolean wasToldOf(String address) throws IOException {
    byte[] wanted = InetAddress.getByName(address).getAddress();
    byte[] heard = new byte[64];
    while (socket.receive(heard) > 0) {
      if (Arrays.equals(heard, SENDER, SENDER + 4, wanted, 0, 4)
          && Arrays.equals(heard, TARGET, TARGET + 4, wanted, 0, 4)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void close() {
    socket.close();
  }
}
