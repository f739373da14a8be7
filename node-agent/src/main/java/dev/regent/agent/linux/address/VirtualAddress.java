package dev.regent.agent.linux.address;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * An IP address that moves between nodes, such as the VIP, as seen on this machine. Before adding
 * it, the caller must check with {@link DuplicateAddressProbe} that it is free.
 *
 * <p>Each method that adds or removes the address returns a description of the problem if it fails.
 * If a removal fails and the address was added with a limited lifetime, the kernel still removes it
 * at the end of that lifetime (P1).
 */
public final class VirtualAddress {
  /** Resetting connections only helps clients, so it must not delay the removal for long. */
  private static final Duration RESET_LIMIT = Duration.ofMillis(300);

  /**
   * How long new connections are refused after a removal. A client repeats an unanswered attempt to
   * connect after this time.
   */
  private static final Duration REFUSAL_TIME = Duration.ofSeconds(1);

  private final String address;
  private final String device;
  private final String name;
  private volatile long refusesUntil = System.nanoTime();

  /**
   * Describes a VIP on a device.
   *
   * @param address the address with its prefix length, such as {@code 10.0.0.5/24}. Without one,
   *     the prefix covers the whole address.
   * @param device the network interface
   */
  public VirtualAddress(String address, String device) {
    this(address, device, "the VIP");
  }

  /** Creates an address that messages call by another name than "the VIP". */
  public VirtualAddress(String address, String device, String name) {
    this.address = address;
    this.device = device;
    this.name = name;
  }

  /** Returns the name and the address, for messages. */
  String text() {
    return name + " " + address;
  }

  /** Returns whether the device has the address, and the kernel will remove it within the limit. */
  public boolean expiresWithin(Duration limit) throws IOException {
    return onDevice().expiresWithin(limit);
  }

  /**
   * Loads the classes that {@link #remove} needs. They could not be loaded once an upgrade of
   * Regent has replaced their files.
   *
   * @throws IOException with the reason why a removal could not reset the clients' connections
   */
  public static void rehearse() throws IOException {
    TcpReset.rehearse();
  }

  /**
   * Returns whether this machine has the address. If that cannot be determined, it returns false,
   * so that the caller probes for the address again.
   */
  public boolean isHere() {
    try {
      return isOnDevice();
    } catch (IOException unknown) {
      return false;
    }
  }

  /** Returns whether the device exists, is up, and has a carrier. */
  public boolean hasLink() {
    try {
      return card().isUp();
    } catch (IOException missing) {
      return false;
    }
  }

  /**
   * Adds the address or changes its lifetime, and announces it to the neighbors.
   *
   * @param lifetime whole seconds after which the kernel removes the address, or zero for no limit
   */
  public Optional<String> add(Duration lifetime) {
    return renew(lifetime).or(this::announce);
  }

  /** Does the same as {@link #add} without telling the neighbors. */
  public Optional<String> renew(Duration lifetime) {
    try {
      put(lifetime);
      return Optional.empty();
    } catch (IOException refused) {
      return Optional.of(
          "%s cannot be added to %s: %s".formatted(text(), device, refused.getMessage()));
    }
  }

  // This is synchronized with remove, because an overlapping removal would cut off clients that
  // have just connected.
  private synchronized void put(Duration lifetime) throws IOException {
    refusesUntil = System.nanoTime();
    onDevice().put(lifetime);
  }

  /**
   * Removes the address, if this machine has it.
   *
   * <p>Nothing can be sent from an address after its removal, so a client would wait for an answer
   * until its own timeout, possibly forever. The machine therefore first stops accepting packets
   * for the address, then resets its connections, and only then removes it. Without the first step,
   * a client that connects after the reset would be left waiting.
   *
   * @param untold receives the reason if clients could not be notified
   * @param background runs the task that refuses new connections for a second; the removal does not
   *     wait for that task
   */
  public synchronized Optional<String> remove(Consumer<String> untold, Executor background) {
    try {
      if (isOnDevice()) {
        DeviceAddress here = onDevice();
        refusesUntil = System.nanoTime() + REFUSAL_TIME.toNanos();
        refuseConnections(untold, background);
        courtesy(here::refuse, untold);
        courtesy(() -> TcpReset.all(host(), RESET_LIMIT), untold);
        here.delete();
      }
      return Optional.empty();
    } catch (IOException problem) {
      return Optional.of(
          "%s cannot be removed from %s: %s".formatted(text(), device, problem.getMessage()));
    }
  }

  /**
   * Starts a task that answers attempts to connect to the address with a TCP reset, until a second
   * after the last removal began. If no removal is that recent, the task ends at once. The guard
   * makes such a call when it starts, to load the task's classes before a removal needs them.
   */
  public void refuseConnections(Consumer<String> untold, Executor background) {
    BooleanSupplier isWanted = () -> System.nanoTime() - refusesUntil < 0;
    courtesy(
        () ->
            ConnectionRefuser.open(card(), host())
                .ifPresent(refuser ->
                    background.execute(() -> courtesy(() -> refuser.run(isWanted), untold))),
        untold);
  }

  private static void courtesy(Step step, Consumer<String> untold) {
    try {
      step.run();
    } catch (IOException problem) {
      untold.accept(String.valueOf(problem.getMessage()));
    }
  }

  private boolean isOnDevice() throws IOException {
    InetAddress host = host();
    NetworkInterface card = NetworkInterface.getByName(device);
    return card != null && card.inetAddresses().anyMatch(host::equals);
  }

  private Optional<String> announce() {
    try {
      Optional<Neighbours> neighbours = neighbours();
      if (neighbours.isPresent()) {
        neighbours.get().announce();
      }
      return Optional.empty();
    } catch (IOException unheard) {
      return Optional.of(name + " is here but was not announced: " + unheard.getMessage());
    }
  }

  /** Returns the neighbors to probe and notify, or nothing if the device has none. */
  Optional<Neighbours> neighbours() throws IOException {
    return Neighbours.of(card(), host());
  }

  private NetworkInterface card() throws IOException {
    NetworkInterface card = NetworkInterface.getByName(device);
    if (card == null) {
      throw new IOException("there is no network device " + device);
    }
    return card;
  }

  private DeviceAddress onDevice() throws IOException {
    String[] words = address.split("/", -1);
    InetAddress host = host();
    int bits = host.getAddress().length * Byte.SIZE;
    int prefix = words.length > 1 ? Integer.parseInt(words[1]) : bits;
    return DeviceAddress.on(card(), host, prefix);
  }

  private InetAddress host() throws IOException {
    return InetAddress.getByName(address.split("/", -1)[0]);
  }

  private interface Step {
    void run() throws IOException;
  }
}
