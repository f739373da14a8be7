package dev.regent.agent.engine.postgres;

import dev.regent.agent.linux.files.TestFiles;
import dev.regent.agent.linux.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Moves the parts of a stopped server to other volumes, as an administrator would. */
public final class VolumeLayouts {
  private VolumeLayouts() {}

  /** Moves the contents of a directory or of a link's target, and leaves a link in its place. */
  public static void relocate(Path part, Path to) throws IOException {
    Path from = part.toRealPath();
    var _ = Commands.output(List.of("cp", "-aT", "" + from, "" + to), TestNode.LIMIT);
    TestFiles.deleteTree(from);
    Files.deleteIfExists(part);
    Files.createSymbolicLink(part, to);
  }

  /** Returns the link to the only tablespace of a data directory. */
  public static Path tablespace(Path data) throws IOException {
    return TestFiles.OWN.list(data.resolve("pg_tblspc")).getFirst();
  }
}
