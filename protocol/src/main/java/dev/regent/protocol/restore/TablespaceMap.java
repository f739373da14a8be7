package dev.regent.protocol.restore;

import dev.regent.protocol.text.Limit;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The directories in which a restore is to put tablespaces.
 *
 * @param lines one {@code NAME=DIRECTORY} on each line. A single string is used so that the size
 *     limit applies to the total.
 */
public record TablespaceMap(@Limit(bytes = Limit.MESSAGE_BYTES) String lines) {
  /** Maps no tablespace. */
  public static final TablespaceMap NONE = new TablespaceMap("");

  /** Describes the accepted form for an error message. */
  public static final String ALLOWED =
      "NAME=DIRECTORY with an absolute path, once for each tablespace, and under %d bytes in all"
          .formatted(Limit.MESSAGE_BYTES);

  private static final Pattern LINE =
      Pattern.compile("([^\\p{Cc}\\p{Cs}]+?)=(/[^\\p{Cc}\\p{Cs}]*)");

  /** Returns the map, or nothing unless the texts have the accepted form. */
  public static Optional<TablespaceMap> parse(List<String> texts) {
    return Optional.of(new TablespaceMap(String.join("\n", texts)))
        .filter(map -> map.lines.getBytes(StandardCharsets.UTF_8).length < Limit.MESSAGE_BYTES)
        .filter(_ -> texts.stream().allMatch(LINE.asMatchPredicate()))
        .filter(map -> map.directories().size() == texts.size());
  }

  /** Returns the directories by the names of their tablespaces. */
  public SortedMap<String, String> directories() {
    SortedMap<String, String> directories = new TreeMap<>();
    LINE.matcher(lines).results().forEach(line -> directories.put(line.group(1), line.group(2)));
    return directories;
  }
}
