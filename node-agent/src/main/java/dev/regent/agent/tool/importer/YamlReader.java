package dev.regent.agent.tool.importer;

import dev.regent.config.load.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads a file as PyYAML does: as YAML 1.1, in which {@code on} is true, {@code 010} is 8 and the
 * last of two equal keys counts.
 *
 * <p>Errors give a position and never the parser's own words, because those quote the file: the
 * unquoted password {@code *abc} is reported as "undefined alias abc".
 */
final class YamlReader {
  private static final int MAX_DEPTH = 32;
  private static final int MAX_VALUES = 20_000;
  private static final int MAX_CHARACTERS = 4 << 20;
  private static final int MAX_DIGITS = 100;
  private static final String TOO_DEEP =
      "values are nested more than " + MAX_DEPTH + " levels deep, which is the limit";
  private static final Set<Tag> STRINGS = Set.of(Tag.STR, Tag.TIMESTAMP, Tag.MERGE);

  private final Path file;
  private final Set<Node> open = Collections.newSetFromMap(new IdentityHashMap<>());
  private int values;
  private long characters;

  private YamlReader(Path file) {
    this.file = file;
  }

  static YamlValue read(Path file) throws Unreadable {
    LoaderOptions options = new LoaderOptions();
    options.setMaxAliasesForCollections(Integer.MAX_VALUE); // MAX_VALUES bounds their expansion
    options.setNestingDepthLimit(MAX_DEPTH);
    YamlReader reader = new YamlReader(file);
    try {
      Node root = new Yaml(options).compose(new StringReader(text(file)));
      return root == null ? new YamlValue.Null() : reader.value(root);
    } catch (MarkedYAMLException wrong) {
      throw reader.problem(
          Optional.ofNullable(wrong.getProblemMark()),
          "this is not valid YAML; check the indentation, use spaces instead of tabs, and quote"
              + " values that contain special characters");
    } catch (YAMLException wrong) {
      boolean tooDeep = String.valueOf(wrong.getMessage()).startsWith("Nesting Depth");
      throw reader.problem(
          Optional.empty(),
          tooDeep ? TOO_DEEP : "the file has characters that YAML does not allow");
    } catch (NumberFormatException wrong) {
      throw reader.problem(Optional.empty(), "a number or an escape sequence is not valid");
    } catch (IOException failed) {
      throw new Unreadable("%s cannot be read: %s".formatted(file, TextFile.reason(failed)));
    }
  }

  /**
   * Reads the file. If it is not valid UTF-8, the characters that YAML treats as controls or line
   * breaks are replaced, because bytes of another encoding can form them by chance.
   */
  private static String text(Path file) throws IOException {
    String text = TextFile.read(file);
    return text.indexOf(TextFile.UNDECODABLE) < 0
        ? text
        : text.replaceAll(
            "[\\x{80}-\\x{9f}\\x{2028}\\x{2029}\\x{fffe}\\x{ffff}]", "" + TextFile.UNDECODABLE);
  }

  private YamlValue value(Node node) throws Unreadable {
    if (!open.add(node)) {
      throw problem(node, "an alias refers to the value that contains it, which forms a loop");
    }
    characters += node instanceof ScalarNode scalar ? scalar.getValue().length() : 0;
    if (++values > MAX_VALUES || characters > MAX_CHARACTERS) {
      throw problem(
          node,
          "with its aliases expanded, the file exceeds the limit of %d values or 4 MB"
              .formatted(MAX_VALUES));
    }
    if (open.size() > MAX_DEPTH) {
      throw problem(node, TOO_DEEP);
    }
    YamlValue value =
        node instanceof MappingNode mapping
            ? mapping(mapping)
            : node instanceof SequenceNode list ? sequence(list) : scalar((ScalarNode) node);
    open.remove(node);
    return value;
  }

  /**
   * Converts a map. Its own keys override those that {@code <<} merges in, and in a list of merged
   * maps the earlier ones override the later.
   */
  private YamlValue mapping(MappingNode node) throws Unreadable {
    Map<String, YamlValue> map = new LinkedHashMap<>();
    Map<String, YamlValue> own = new LinkedHashMap<>();
    for (NodeTuple entry : node.getValue()) {
      YamlValue value = value(entry.getValueNode());
      if (!entry.getKeyNode().getTag().equals(Tag.MERGE)) {
        own.put(value(entry.getKeyNode()).text().orElse(""), value);
      } else if (value instanceof YamlValue.Sequence(List<YamlValue> maps)) {
        maps.reversed().forEach(merged -> map.putAll(merged.entries()));
      } else {
        map.putAll(value.entries());
      }
    }
    map.putAll(own);
    return new YamlValue.Mapping(map);
  }

  private YamlValue sequence(SequenceNode node) throws Unreadable {
    List<YamlValue> items = new ArrayList<>();
    for (Node item : node.getValue()) {
      items.add(value(item));
    }
    return new YamlValue.Sequence(items);
  }

  private YamlValue scalar(ScalarNode node) throws Unreadable {
    Tag tag = node.getTag();
    String text = node.getValue();
    if (tag.equals(Tag.NULL)) {
      return new YamlValue.Null();
    }
    if (tag.equals(Tag.BOOL)) {
      return new YamlValue.Bool(text.matches("(?i)on|yes|true"));
    }
    if (tag.equals(Tag.INT) || tag.equals(Tag.FLOAT)) {
      String digits = text.replace("_", "");
      boolean convert = tag.equals(Tag.INT) && digits.length() <= MAX_DIGITS;
      return new YamlValue.Numeric(convert ? integer(digits).toString() : digits);
    }
    if (STRINGS.contains(tag)) {
      return new YamlValue.Text(text);
    }
    throw problem(node, "a value starts with a YAML tag (!) that Patroni does not know; quote it");
  }

  private static BigInteger integer(String text) {
    if (text.startsWith("-") || text.startsWith("+")) {
      return text.startsWith("-")
          ? integer(text.substring(1)).negate()
          : integer(text.substring(1));
    }
    if (text.startsWith("0b") || text.startsWith("0x")) {
      return new BigInteger(text.substring(2), text.startsWith("0b") ? 2 : 16);
    }
    if (text.startsWith("0")) {
      return new BigInteger(text, 8);
    }
    BigInteger base60 = BigInteger.ZERO;
    for (String part : text.split(":", -1)) {
      base60 = base60.multiply(BigInteger.valueOf(60)).add(new BigInteger(part));
    }
    return base60;
  }

  private Unreadable problem(Node node, String what) {
    return problem(Optional.ofNullable(node.getStartMark()), what);
  }

  private Unreadable problem(Optional<Mark> mark, String what) {
    return new Unreadable(
        "%s%s: %s".formatted(file, mark.map(at -> ":" + (at.getLine() + 1)).orElse(""), what));
  }
}
