package dev.regent.agent.postgres.upgrade;

import dev.regent.agent.os.FileTrees;
import dev.regent.agent.os.PostgresFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SystemId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Tells a node how to build the new data directory from the files of a bundle and its own.
 *
 * @param checkpoint the old version's last checkpoint, which every node must have reached (U2)
 * @param checksums the old control file's checksum version
 * @param files how many files the bundle has
 * @param bytes their total size, or no limit if an earlier release has not stated it
 * @param tablespaces the old OID for each new one
 * @param relations the old path for each new one
 */
record Manifest(
    SystemId systemId,
    Lsn checkpoint,
    String checksums,
    int files,
    long bytes,
    List<String> directories,
    Map<String, String> tablespaces,
    Map<String, String> relations) {
  static final String CHECKSUMS = "Data page checksum version";
  private static final int MAX_BYTES = 128 << 20;
  private static final String END = "end";

  byte[] encoded() {
    StringBuilder text =
        new StringBuilder(
            "%s %s %s %d\nbytes %d\n".formatted(systemId, checkpoint, checksums, files, bytes));
    directories.forEach(name -> text.append("directory " + name + "\n"));
    tablespaces.forEach((next, old) -> text.append("tablespace " + next + " " + old + "\n"));
    relations.forEach((next, old) -> text.append("relation " + next + " " + old + "\n"));
    return text.append(END).toString().getBytes(StandardCharsets.UTF_8);
  }

  static Manifest read(PostgresFiles access, Path bundle) throws IOException {
    List<String> lines =
        new String(new FileTrees(access).header(bundle, MAX_BYTES), StandardCharsets.UTF_8)
            .lines()
            .toList();
    if (lines.size() < 2
        || !lines.getFirst().matches("\\d{1,20} \\p{XDigit}{1,8}/\\p{XDigit}{1,8} \\d \\d{1,9}")
        || !lines.getLast().equals(END)) {
      throw new IOException(bundle + " has no complete list of its files");
    }
    String[] head = lines.getFirst().split(" ", -1);
    return new Manifest(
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
        pairs(lines, "tablespace"),
        pairs(lines, "relation"));
  }

  private static Map<String, String> pairs(List<String> lines, String kind) {
    Map<String, String> pairs = new TreeMap<>();
    words(lines, kind, 3).forEach(line -> pairs.put(line[1], line[2]));
    return pairs;
  }

  private static Stream<String[]> words(List<String> lines, String kind, int count) {
    return lines.stream()
        .map(line -> line.split(" ", count))
        .filter(line -> line.length == count && line[0].equals(kind));
  }
}
