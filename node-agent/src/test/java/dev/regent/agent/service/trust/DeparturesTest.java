package dev.regent.agent.service.trust;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeparturesTest {
  @TempDir Path state;

  @Test
  void theListLeavesRoomForADatabaseNamedMembers() throws IOException {
    Path database = Files.createDirectory(state.resolve("members"));

    assertThat(Departures.fileIn(state)).doesNotExist();
    assertThat(database).isDirectory();
  }

  @Test
  void aListUnderTheFormerNameIsKept() throws IOException {
    Files.writeString(state.resolve("members"), "a key");

    assertThat(Departures.fileIn(state)).hasContent("a key");
    assertThat(Departures.fileIn(state)).hasContent("a key");
  }
}
