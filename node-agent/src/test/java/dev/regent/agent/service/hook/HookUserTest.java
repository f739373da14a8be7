package dev.regent.agent.service.hook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a script that writes down who it is. */
class HookUserTest {
  @TempDir private Path root;
  private Path script;

  @BeforeEach
  void writeScript() throws IOException {
    assumeThat(Account.isRoot()).as("only root can run a hook as another user").isTrue();
    TestFiles.chmod(root, "rwxr-xr-x");
    TestFiles.chmod(Files.createFile(root.resolve("who")), "rw-rw-rw-");
    Path directory = TestFiles.chmod(Files.createDirectory(root.resolve("bin")), "rwxr-xr-x");
    script = directory.resolve("hook");
    Files.writeString(script, "#!/bin/sh\nid -un >" + root.resolve("who") + "\n");
    TestFiles.chmod(script, "rwxr-xr-x");
  }

  @Test
  void runsAsRootIfRootAloneCanChangeIt() throws Exception {
    assertThat(runsAs(script, Optional.empty())).isEqualTo("root");
  }

  @Test
  void runsAsItsOwner() throws Exception {
    TestFiles.give(script);
    assertThat(runsAs(script, Optional.empty())).isEqualTo("postgres");
    assertThat(runsAs(script, Optional.of("root"))).isEqualTo("postgres");
  }

  @Test
  void runsAsTheOwnerOfItsDirectoryWhoCouldReplaceIt() throws Exception {
    TestFiles.give(root.resolve("bin"));
    assertThat(runsAs(script, Optional.empty())).isEqualTo("postgres");
  }

  @Test
  void followsLinksToFindWhoCanChangeIt() throws Exception {
    Path home = TestFiles.makeDirectory(root.resolve("home"));
    Path through = Files.createSymbolicLink(home.resolve("link"), Path.of("../bin/hook"));
    Path rootsLink = Files.createSymbolicLink(root.resolve("link"), through);
    assertThat(runsAs(rootsLink, Optional.empty())).isEqualTo("postgres");
  }

  @Test
  void runsWithoutRightsIfEveryoneCanChangeIt() throws Exception {
    TestFiles.chmod(script, "rwxrwxrwx");
    assertThat(runsAs(script, Optional.empty())).isEqualTo("nobody");
    assertThat(HookUser.of(script, Optional.empty()).warning().orElseThrow())
        .contains("several users can change " + script, "hook-user");
  }

  @Test
  void runsAsTheConfiguredUser() throws Exception {
    assertThat(runsAs(script, Optional.of("postgres"))).isEqualTo("postgres");
  }

  private String runsAs(Path file, Optional<String> user) throws Exception {
    HookProgram hook =
        new HookProgram(
            "pre-promote",
            file,
            user,
            Duration.ofMinutes(1),
            new NodeId("a"),
            new DatabaseName("orders"));
    assertThat(hook.run(List.of(), Map.of()).succeeded()).isTrue();
    return Files.readString(root.resolve("who")).strip();
  }
}
