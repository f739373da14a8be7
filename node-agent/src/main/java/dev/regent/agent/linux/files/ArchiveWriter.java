package dev.regent.agent.linux.files;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Writes an archive for {@link FileTrees#unpack}: a header, followed by files. The archive consists
 * of ZIP entries. It has no central directory, because writing one would require the writer to
 * remember every entry.
 */
public record ArchiveWriter(PostgresFiles files, Path archive) {
  private static final int BUFFER_BYTES = 1 << 16;

  /** Begins the archive. The caller writes the header to the stream, and closes it. */
  public OutputStream begin() throws IOException {
    files.createIfMissing(archive);
    ZipOutputStream zip = open(StandardOpenOption.TRUNCATE_EXISTING);
    zip.putNextEntry(new ZipEntry("header"));
    return zip;
  }

  /** Appends files from below a root. */
  public void add(Path root, List<String> names) throws IOException {
    try (ZipOutputStream zip = open(StandardOpenOption.APPEND)) {
      files.asUser(
          root,
          at -> {
            for (String name : names) {
              zip.putNextEntry(new ZipEntry(name));
              Files.copy(FileTrees.below(at, name), zip);
            }
            return at;
          });
    }
  }

  private ZipOutputStream open(StandardOpenOption mode) throws IOException {
    OutputStream file =
        Channels.newOutputStream(files.open(archive, StandardOpenOption.WRITE, mode));
    ZipOutputStream zip =
        new ZipOutputStream(new BufferedOutputStream(file, BUFFER_BYTES)) {
          @Override
          public void finish() throws IOException {
            closeEntry();
          }
        };
    zip.setLevel(Deflater.BEST_SPEED);
    return zip;
  }
}
