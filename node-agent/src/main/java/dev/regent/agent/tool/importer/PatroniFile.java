package dev.regent.agent.tool.importer;

import dev.regent.config.load.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The configuration of one Patroni member: a {@code patroni.yml}, or a directory of such files. Its
 * section {@code bootstrap.dcs} holds the settings for all members, which Patroni calls the dynamic
 * configuration.
 */
record PatroniFile(Path file, YamlValue root) {
  static final String DCS = "bootstrap.dcs";

  /** The keys under {@code postgresql} that a member inherits from the dynamic configuration. */
  private static final List<String> INHERITED =
      List.of(
          "bin_dir",
          "callbacks",
          "pre_promote",
          "recovery_conf",
          "parameters_primary",
          "parameters_replica");

  static PatroniFile read(Path path) throws Unreadable {
    YamlValue root = new YamlValue.Mapping(Map.of());
    for (Path part : parts(path)) {
      YamlValue content = YamlReader.read(part);
      if (!(content instanceof YamlValue.Mapping)) {
        throw new Unreadable(part + " is not a Patroni configuration: it holds no map of keys");
      }
      root = root.patchedWith(content);
    }
    return new PatroniFile(path, root);
  }

  private static List<Path> parts(Path path) throws Unreadable {
    if (!Files.isDirectory(path)) {
      return List.of(path);
    }
    try (Stream<Path> all = Files.list(path)) {
      return all.filter(file -> file.toString().matches("(?s).*\\.ya?ml"))
          .filter(Files::isRegularFile)
          .sorted()
          .toList();
    } catch (IOException failed) {
      throw new Unreadable("%s cannot be read: %s".formatted(path, TextFile.reason(failed)));
    }
  }

  /**
   * Returns this file with the given dynamic configuration in place of its own. A Patroni cluster
   * has a single dynamic configuration, which applies to all members even if only one member's file
   * contains it.
   */
  PatroniFile withDynamicConfiguration(YamlValue dcs) {
    YamlValue without = root.patchedWith(bootstrap(new YamlValue.Null()));
    return new PatroniFile(file, without.patchedWith(bootstrap(dcs)));
  }

  private static YamlValue bootstrap(YamlValue dcs) {
    return new YamlValue.Mapping(Map.of("bootstrap", new YamlValue.Mapping(Map.of("dcs", dcs))));
  }

  YamlValue get(String path) {
    return root.get(source(path));
  }

  /** Returns where the value of a key comes from: the key itself, or the dynamic configuration. */
  String source(String path) {
    boolean inherited =
        INHERITED.stream()
            .filter(key -> path.startsWith("postgresql." + key))
            .anyMatch(key -> !root.get("postgresql").entries().containsKey(key));
    return inherited ? DCS + "." + path : path;
  }

  /** Returns a value that is present and not empty. */
  Optional<String> text(String path) throws Unreadable {
    Optional<String> text = get(path).text().filter(value -> !value.isEmpty());
    requireDecoded(path, text.orElse(""));
    return text;
  }

  String require(String path) throws Unreadable {
    return text(path).orElseThrow(() -> problem(path, "is missing"));
  }

  void requireDecoded(String path, String value) throws Unreadable {
    if (value.indexOf(TextFile.UNDECODABLE) >= 0) {
      throw problem(path, "is not valid UTF-8; save the file as UTF-8");
    }
  }

  /** Returns an error that names the key but not its value, which may be a secret. */
  Unreadable problem(String path, String what) {
    return new Unreadable("%s: %s %s".formatted(file, path, what));
  }
}
