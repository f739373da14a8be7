package dev.regent.agent.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.TestInstruction;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.Session;
import dev.regent.protocol.Term;
import dev.regent.protocol.message.Instruction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstructionFileTest {
  private static final NodeId A = new NodeId("a");

  @TempDir Path directory;

  @Test
  void theNextDaemonReadsWhatWasKeptLast() {
    file().keep(instruction(11));
    file().keep(instruction(12));
    assertThat(file().read()).contains(instruction(12));
  }

  @Test
  void largeSettingsAreWrittenOnlyWhenTheyChange() throws IOException {
    Path settings = directory.resolve("agent.settings");
    InstructionFile first = file();
    first.keep(instruction(11, rules(10)));
    Object written = Files.getAttribute(settings, "unix:ino");
    first.keep(instruction(12, rules(10)));

    assertThat(Files.getAttribute(settings, "unix:ino")).isEqualTo(written);
    assertThat(Files.size(directory.resolve("agent.order"))).isLessThan(1000);
    assertThat(file().read()).contains(instruction(12, rules(10)));
    first.keep(instruction(13, rules(13)));
    assertThat(file().read()).contains(instruction(13, rules(13)));
  }

  @Test
  void onlyTheDaemonsUserCanReadThem() throws IOException {
    file().keep(instruction(11, rules(10)));
    for (String name : List.of("agent.order", "agent.settings")) {
      assertThat(Files.getPosixFilePermissions(directory.resolve(name)))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
  }

  @Test
  void anInstructionWhoseSettingsAreLostIsIgnored() throws IOException {
    file().keep(instruction(11, rules(10)));
    Files.delete(directory.resolve("agent.settings"));
    assertThat(file().read()).isEmpty();
  }

  @Test
  void aMissingFileYieldsNoInstruction() {
    assertThat(file().read()).isEmpty();
  }

  @Test
  void anUnreadableFileYieldsNoInstruction() throws IOException {
    Files.write(directory.resolve("agent.order"), new byte[] {1, 2, 3});
    assertThat(file().read()).isEmpty();
  }

  @Test
  void whereNothingCanBeWrittenNothingIsKept() {
    InstructionFile nowhere =
        new InstructionFile(directory.resolve("absent"), new DatabaseName("orders"), A);
    nowhere.keep(instruction(11));
    assertThat(nowhere.read()).isEmpty();
  }

  private InstructionFile file() {
    return new InstructionFile(directory, new DatabaseName("orders"), A);
  }

  private static Optional<ServerSettings> rules(long since) {
    String rules = "host all user%d 10.0.0.0/8 scram-sha-256\n".formatted(since).repeat(2000);
    return Optional.of(
        new ServerSettings(new Revision(new Term(3), since), new TreeMap<>(), Optional.of(rules)));
  }

  private static Instruction instruction(long index) {
    return instruction(index, Optional.empty());
  }

  private static Instruction instruction(long index, Optional<ServerSettings> settings) {
    return new TestInstruction(new Session(A, 4, 44), new Revision(new Term(3), index))
        .settings(settings)
        .build();
  }
}
