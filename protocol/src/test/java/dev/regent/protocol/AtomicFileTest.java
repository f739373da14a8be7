package dev.regent.protocol;

import static dev.regent.files.Durability.DURABLE;
import static dev.regent.files.Durability.UNSYNCED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.files.AtomicFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {
  @TempDir Path directory;

  @Test
  void onlyADurableWriteSyncsTheNewDirectoriesTheContentAndTheName() throws IOException {
    Path events = directory.resolve("events.jfr");
    Path file = directory.resolve("etc/regent/node.conf");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      AtomicFile.of(file).write("first", DURABLE);
      AtomicFile.of(file).write("second", UNSYNCED);
      recording.stop();
      recording.dump(events);
    }
    assertThat(file).hasContent("second");
    assertThat(synced(events))
        .containsExactly("etc", "", "etc/regent", "etc", "etc/regent/.node.conf", "etc/regent");
  }

  private List<String> synced(Path events) throws IOException {
    return RecordingFile.readAllEvents(events).stream()
        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
        .map(event -> Path.of(event.getString("path")))
        .filter(path -> path.startsWith(directory))
        .map(path -> directory.relativize(path).toString().replaceFirst("\\.\\p{XDigit}+$", ""))
        .toList();
  }

  @Test
  void theModeIsTheRequestedOneOrThatOfTheModel() throws IOException {
    Path file = directory.resolve("file");
    AtomicFile.readable(file).write("public", UNSYNCED);
    assertThat(mode(file)).isEqualTo("rw-r--r--");
    AtomicFile.secret(file).write("secret", UNSYNCED);
    assertThat(mode(file)).isEqualTo("rw-------");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw----"));
    AtomicFile.like(file, file).write("edited", UNSYNCED);
    assertThat(mode(file)).isEqualTo("rw-rw----");
  }

  @Test
  void aLinkIsReplacedAndNotFollowed() throws IOException {
    Path target = Files.writeString(directory.resolve("target"), "old");
    Path link = Files.createSymbolicLink(directory.resolve("link"), target);
    AtomicFile.secret(link).write("new", DURABLE);
    assertThat(target).hasContent("old");
    assertThat(link).hasContent("new");
  }

  @Test
  void creatingAnExistingFileChangesNothingAndLeavesNoDraft() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "old");
    assertThatThrownBy(() -> AtomicFile.secret(file).create("new", DURABLE))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(file).hasContent("old");
    assertThat(directory).isDirectoryNotContaining(entry -> !entry.equals(file));
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}
