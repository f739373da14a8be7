package dev.regent.agent.importer;

import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Makes Regent's configuration of the members' {@code patroni.yml}.
 *
 * <p><b>Guarantees.</b> Nothing is written before every file is understood, and nothing that Regent
 * would refuse; no file that is there is changed. No password is read into what is written or said.
 */
public final class PatroniImport {
  private final CellText text;

  private PatroniImport(CellText text) {
    this.text = text;
  }

  /**
   * Reads them.
   *
   * @param witnesses further nodes, which only vote, as {@code NAME=HOST}
   */
  public static PatroniImport of(List<Path> paths, List<String> witnesses) throws Unreadable {
    List<PatroniFile> files = new ArrayList<>();
    List<PatroniMember> members = new ArrayList<>();
    for (Path path : paths) {
      PatroniFile file = PatroniFile.read(path);
      files.add(file);
      members.add(PatroniMember.of(file));
    }
    List<CellText.Witness> only = new ArrayList<>();
    for (String witness : witnesses) {
      String[] parts = witness.split("=", 2);
      if (parts.length != 2) {
        throw new Unreadable("--witness %s: expected NAME=HOST".formatted(witness));
      }
      only.add(new CellText.Witness(parts[0], parts[1]));
    }
    requireOneCluster(files);
    return new PatroniImport(new CellText(members, only));
  }

  private static void requireOneCluster(List<PatroniFile> files) throws Unreadable {
    List<String> scopes =
        files.stream().map(file -> file.text("scope").orElse("")).distinct().toList();
    if (scopes.size() > 1) {
      throw new Unreadable("these files are of several clusters: scope is " + scopes);
    }
  }

  /** What became of each key, a file after the other; equal lines of several files come once. */
  public List<KeyFate> fates() {
    return text.members().stream().flatMap(PatroniImport::fates).distinct().toList();
  }

  private static Stream<KeyFate> fates(PatroniMember member) {
    return member.file().values().entrySet().stream()
        .map(entry ->
            KeyFates.of(member.name(), entry.getKey(), PatroniFile.text(entry.getValue())));
  }

  /**
   * Writes {@code cell.conf} and a file for each node.
   *
   * @return what was written
   * @throws Unreadable when Regent would refuse it, with its words
   */
  public List<Path> write(Path directory) throws Unreadable, IOException {
    Map<String, String> contents = contents();
    for (String name : contents.keySet()) {
      if (Files.exists(directory.resolve(name))) {
        throw new Unreadable(directory.resolve(name) + " is there already; name another --out");
      }
    }
    Files.createDirectories(directory);
    Path draft = Files.createTempDirectory(directory, ".import");
    try {
      for (Map.Entry<String, String> content : contents.entrySet()) {
        Files.writeString(draft.resolve(content.getKey()), content.getValue());
      }
      for (String name : contents.keySet()) {
        requireValid(draft, name);
      }
      List<Path> written = new ArrayList<>();
      for (String name : contents.keySet()) {
        written.add(Files.move(draft.resolve(name), directory.resolve(name)));
      }
      return written;
    } finally {
      delete(draft);
    }
  }

  private Map<String, String> contents() throws Unreadable {
    Map<String, String> contents = new LinkedHashMap<>();
    contents.put("cell.conf", text.cell());
    for (PatroniMember member : text.members()) {
      contents.put(member.name() + ".conf", text.node(member));
    }
    for (CellText.Witness witness : text.witnesses()) {
      contents.put(witness.name() + ".conf", CellText.witness(witness));
    }
    return contents;
  }

  private static void requireValid(Path draft, String name) throws Unreadable {
    boolean isNode = !name.equals("cell.conf");
    if (isNode && ConfigLoader.load(draft.resolve(name)) instanceof LoadResult.Invalid invalid) {
      throw new Unreadable(
          "Regent would refuse what comes of these files:\n"
              + invalid.message().replace(draft + "/", ""));
    }
  }

  private static void delete(Path draft) throws IOException {
    try (Stream<Path> left = Files.list(draft)) {
      for (Path file : left.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(draft);
  }
}
