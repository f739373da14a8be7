package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.upgrade.lists.LineReader;
import dev.regent.agent.linux.files.ArchiveWriter;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SystemId;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;

/**
 * Tells a node how to build the new data directory from its own files and those of the bundle, the
 * ZIP file with the upgraded catalogs. The list of the linked relations is not kept in memory.
 *
 * @param checkpoint the old version's last checkpoint, which every node must have reached (U2)
 * @param checksums the old control file's checksum version
 * @param files how many files the bundle has
 * @param bytes their total size, or {@link Long#MAX_VALUE} if the bundle is from an earlier release
 *     that did not state it
 * @param tablespaces the OID of each tablespace in the old cluster, by its OID in the new cluster
 */
record Manifest(
    SystemId systemId,
    Lsn checkpoint,
    String checksums,
    int files,
    long bytes,
    List<String> directories,
    Map<String, String> tablespaces) {
  static final String CHECKSUMS = "Data page checksum version";
  private static final int MAX_BYTES = 128 << 20;
  private static final int MAX_KEPT_BYTES = 8 << 20;
  private static final int BYTES_OF_A_STRING = 48;
  private static final String END = "end";
  private static final Pattern RELATION = Pattern.compile("relation ([\\w/]+) ([\\w/]+)");

  /** Receives the old and the new path of a linked relation. */
  interface Links {
    void add(String old, String next) throws IOException;
  }

  /**
   * Begins the bundle with this manifest, including the new and the old path of each linked
   * relation.
   */
  void write(ArchiveWriter bundle, Relations relations) throws JobFailed, IOException {
    try (Writer text = new OutputStreamWriter(bundle.begin(), StandardCharsets.UTF_8)) {
      text.write(
          "%s %s %s %d\nbytes %d\n".formatted(systemId, checkpoint, checksums, files, bytes));
      for (String name : directories) {
        text.write("directory " + name + "\n");
      }
      for (var oids : tablespaces.entrySet()) {
        text.write("tablespace " + oids.getKey() + " " + oids.getValue() + "\n");
      }
      relations.forEach(batch -> {
        for (Relations.Relation next : batch) {
          // Unlogged relations are not linked, because a standby has only their initialization
          // fork.
          if (next.link().isPresent() && !next.hasFork("_init")) {
            text.write("relation " + next.path() + " " + next.link().get() + "\n");
          }
        }
      });
      text.write(END);
    }
  }

  static Manifest read(PostgresFiles access, Path bundle) throws IOException {
    return read(access, bundle, (_, _) -> {});
  }

  static Manifest read(PostgresFiles access, Path bundle, Links links) throws IOException {
    List<String> others = new ArrayList<>();
    try (var zip = new ZipInputStream(Channels.newInputStream(access.open(bundle)))) {
      zip.getNextEntry();
      LineReader lines = new LineReader(bundle, zip, MAX_BYTES);
      int kept = 0;
      for (String line = lines.next(); !line.equals(END); line = lines.next()) {
        Matcher relation = RELATION.matcher(line);
        if (relation.matches()) {
          links.add(relation.group(2), relation.group(1));
        } else if (line.isEmpty() || line.startsWith("relation") || kept > MAX_KEPT_BYTES) {
          throw incomplete(bundle);
        } else {
          others.add(line);
          kept += line.length() + BYTES_OF_A_STRING;
        }
      }
    }
    return parse(others).orElseThrow(() -> incomplete(bundle));
  }

  private static IOException incomplete(Path bundle) {
    return new IOException(bundle + " has no complete list of its files");
  }

  private static Optional<Manifest> parse(List<String> lines) {
    Map<String, String> tablespaces = new TreeMap<>();
    words(lines, "tablespace", 3).forEach(line -> tablespaces.put(line[1], line[2]));
    return lines.stream()
        .findFirst()
        .filter(line -> line.matches("\\d{1,20} \\p{XDigit}{1,8}/\\p{XDigit}{1,8} \\d \\d{1,9}"))
        .map(line -> line.split(" ", -1))
        .map(head ->
            new Manifest(
                new SystemId(head[0]),
                Lsn.parse(head[1]),
                head[2],
                Integer.parseInt(head[3]),
                words(lines, "bytes", 2)
                    .map(line -> line[1])
                    .filter(size -> size.matches("\\d{1,18}"))
                    .map(Long::valueOf)
                    .findFirst()
                    .orElse(Long.MAX_VALUE),
                words(lines, "directory", 2).map(line -> line[1]).toList(),
                tablespaces));
  }

  private static Stream<String[]> words(List<String> lines, String kind, int count) {
    return lines.stream()
        .map(line -> line.split(" ", count))
        .filter(line -> line.length == count && line[0].equals(kind));
  }
}
