package dev.regent.agent.service.hook;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.Await;
import dev.regent.agent.engine.Warnings;
import dev.regent.agent.service.Services;
import dev.regent.agent.service.pooler.TestReport;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Session;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the operator's hook for role changes. */
class RoleHookTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Session SESSION = new Session(new NodeId("a"), 1, 2);

  @TempDir Path directory;

  private final Warnings warnings = new Warnings();
  private final Services services = new Services();

  @AfterEach
  void stop() {
    services.close();
  }

  private RoleHook hook(String script, Duration limit) throws IOException {
    Path program = directory.resolve("moved");
    Files.writeString(program, "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    RoleHook hook =
        new RoleHook(
            new HookProgram(
                "on-role-change",
                program,
                Optional.empty(),
                limit,
                SESSION.node(),
                new DatabaseName("orders")),
            warnings,
            _ -> {});
    services.start(hook);
    return hook;
  }

  private static NodeReport report(PostgresStatus status, boolean open) {
    TestReport report =
        status == PostgresStatus.PRIMARY
            ? TestReport.primary(SESSION.node(), 1)
            : new TestReport(SESSION.node(), status);
    return (open ? report : report.closed()).build();
  }

  private String told() {
    try {
      Path file = directory.resolve("told");
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException unreadable) {
      throw new IllegalStateException(unreadable);
    }
  }

  @Test
  void theHookRunsOncePerRoleAndForAPrimaryOnceClientsAreAdmitted() throws Exception {
    RoleHook hook = hook("echo \"$@\" >> " + directory.resolve("told"), Duration.ofSeconds(30));
    hook.report(report(PostgresStatus.STANDBY, false));
    hook.report(report(PostgresStatus.STANDBY, true));
    Await.until(LIMIT, "the hook's call", () -> told().equals("on_role_change replica orders\n"));
    hook.report(report(PostgresStatus.STARTING, false));
    hook.report(report(PostgresStatus.PRIMARY, false));
    hook.report(report(PostgresStatus.PRIMARY, true));

    Await.until(
        LIMIT,
        "the hook's call",
        () -> told().equals("on_role_change replica orders\non_role_change primary orders\n"));
    assertThat(warnings.now()).isEmpty();
  }

  @Test
  void aProgramThatIsRunningOutlivesTheClose() throws Exception {
    RoleHook hook =
        hook(
            "cd %s; echo began >told; until [ -e closed ]; do sleep 0.1; done; echo ended >>told"
                .formatted(directory),
            Duration.ofSeconds(30));
    hook.report(report(PostgresStatus.STOPPED, true));
    Await.until(LIMIT, "the hook's call", () -> told().equals("began\n"));

    services.close();
    Files.createFile(directory.resolve("closed"));

    Await.until(LIMIT, "the hook's call", () -> told().equals("began\nended\n"));
  }

  @Test
  void aHookThatFailsOrHangsIsAWarningAndTheNextOneRuns() throws Exception {
    RoleHook hook =
        hook("case $2 in replica) exit 3;; stopped) sleep 60;; esac", Duration.ofMillis(300));
    hook.report(report(PostgresStatus.STANDBY, true));
    Await.until(
        LIMIT,
        "the hook's call",
        () ->
            warnings.now().toString().contains("moved on_role_change replica orders ended with 3"));
    hook.report(report(PostgresStatus.STOPPED, true));
    Await.until(
        LIMIT, "the hook's call", () -> warnings.now().toString().contains("did not end within"));
    hook.report(report(PostgresStatus.PRIMARY, true));
    Await.until(LIMIT, "the hook's call", () -> warnings.now().isEmpty());
  }
}
