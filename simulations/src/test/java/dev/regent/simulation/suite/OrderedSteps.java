package dev.regent.simulation.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Host;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.opentest4j.TestAbortedException;

/**
 * Tests that share machines and run in order, each with the state that the previous one left.
 *
 * <p>A failure prints the machines' logs. After a failed assertion the other tests still run. After
 * any other failure, such as a command that failed, they are skipped.
 */
@Tag("process")
@ResourceLock("real nodes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(OrderedSteps.Progress.class)
public abstract class OrderedSteps {
  /** The repository's root. */
  public static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  /** Whether the machine is idle, so that limits on elapsed time apply and figures are wanted. */
  public static final boolean BENCHMARK = Boolean.getBoolean("regent.benchmark");

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private Optional<String> skipReason = Optional.empty();

  /** Starts what the tests share. */
  protected abstract void start(Path directory) throws Exception;

  @BeforeAll
  final void startAll(@TempDir Path directory) throws Exception {
    try {
      assumeTrue(PostgresBinaries.isRoot(), "these tests need root");
      start(directory);
    } catch (TestAbortedException missing) {
      skipReason = Optional.of(missing.getMessage());
    } catch (DrillFailed | AssertionError failed) {
      printLogs();
      throw failed;
    }
  }

  @BeforeEach
  final void skipIfImpossible() {
    skipReason.ifPresent(reason -> abort(reason));
  }

  @AfterAll
  final void closeAll() throws Exception {
    if (!resources.isEmpty()) {
      try {
        resources.pop().close();
      } finally {
        closeAll();
      }
    }
  }

  /** Closes a resource after the last test. */
  protected final <T extends AutoCloseable> T closeLater(T resource) {
    resources.push(resource);
    return resource;
  }

  /** Skips the tests unless this machine has a program. */
  protected static void require(String program, String debianPackage) {
    assumeTrue(
        Shell.has(program),
        "these tests need %s, from the Debian package %s".formatted(program, debianPackage));
  }

  /** Checks that a command has failed, and that its output has a match of the pattern. */
  protected static void assertRefused(Shell.Result result, String pattern) {
    assertThat(result.output()).containsPattern(pattern);
    assertThat(result.code()).as("the exit code of: %s", result.output()).isNotZero();
  }

  private void printLogs() {
    for (AutoCloseable resource : resources) {
      if (resource instanceof Launcher hosts) {
        for (Host host : hosts.network().topology().nodes()) {
          NodeId node = new NodeId(host.name());
          if (hosts.init(node).isPresent()) {
            System.out.printf("--- the logs of %s%n%s%n", node, hosts.recentLogs(node));
          }
        }
      }
    }
  }

  /** Prints each result at once, because the tests take minutes. */
  static final class Progress implements TestWatcher {
    @Override
    public void testSuccessful(ExtensionContext context) {
      System.out.println("passed: " + context.getDisplayName());
    }

    @Override
    public void testFailed(ExtensionContext context, Throwable cause) {
      System.out.printf("FAILED: %s: %s%n", context.getDisplayName(), cause);
      OrderedSteps steps = (OrderedSteps) context.getRequiredTestInstance();
      if (!(cause instanceof AssertionError)) {
        steps.skipReason = Optional.of(context.getDisplayName() + " has failed");
      }
      steps.printLogs();
    }
  }
}
