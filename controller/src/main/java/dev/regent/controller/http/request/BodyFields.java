package dev.regent.controller.http.request;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.regent.controller.http.view.text.DelayText;
import dev.regent.controller.http.view.text.TimeText;
import dev.regent.controller.http.view.text.Words;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProfileName;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Revision;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Reads the fields of a request body, and collects all their problems, not only the first. */
public final class BodyFields {
  /**
   * Stands in for a node name that is missing or invalid, so that the other fields can still be
   * checked.
   */
  private static final NodeId NOBODY = new NodeId("nobody");

  private static final Pattern NODE = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,39}");
  private static final Pattern PROFILE = Pattern.compile("lan|fast|default|relaxed");
  private static final Pattern MODE = Pattern.compile("performance|availability|protection");
  private static final Pattern BY = Pattern.compile("[^\\p{Cc}\\p{Zl}\\p{Zp}]{1,100}");

  private final ObjectNode body;
  private final Caller caller;
  private final TreeSet<String> known = new TreeSet<>();
  private final List<String> problems = new ArrayList<>();

  public BodyFields(ObjectNode body, Caller caller) {
    this.body = body;
    this.caller = caller;
  }

  Optional<NodeId> optionalNode(String name) {
    return text(name, NODE, "a node name").map(NodeId::new);
  }

  NodeId node(String name) {
    if (field(name).isEmpty()) {
      problems.add("field %s is missing: the node's name".formatted(name));
    }
    return optionalNode(name).orElse(NOBODY);
  }

  boolean flag(String name) {
    Optional<JsonNode> value = field(name);
    if (value.isPresent() && !value.get().isBoolean()) {
      refuse(name, "true or false", value.get());
    }
    return value.map(JsonNode::booleanValue).orElse(false);
  }

  /** Reads a flag whose absence means that the current value stays. */
  Optional<Boolean> optionalFlag(String name) {
    return field(name).isPresent() ? Optional.of(flag(name)) : Optional.empty();
  }

  /** Reads an object of strings. A number or a boolean is taken as its text. */
  SortedMap<String, String> texts(String name) {
    TreeMap<String, String> texts = new TreeMap<>();
    Optional<JsonNode> value = field(name);
    if (value.filter(found -> !found.isObject()).isPresent()) {
      refuse(name, "an object", value.get());
      return texts;
    }
    value.ifPresent(object ->
        object
            .properties()
            .forEach(entry -> {
              if (entry.getValue().isValueNode() && !entry.getValue().isNull()) {
                texts.put(entry.getKey(), entry.getValue().asText());
              } else {
                problems.add(
                    "%s in %s must be a string".formatted(Words.excerpt(entry.getKey()), name));
              }
            }));
    return texts;
  }

  /** Reads a list of strings. */
  List<String> names(String name) {
    List<String> names = new ArrayList<>();
    field(name)
        .ifPresent(value -> {
          boolean good = value.isArray();
          for (JsonNode one : value) {
            good &= one.isTextual();
            names.add(one.asText());
          }
          if (!good) {
            refuse(name, "a list of strings", value);
          }
        });
    return List.copyOf(names);
  }

  /** Reads a required text of several lines. An explicit {@code null} means no text. */
  Optional<String> lines(String name) {
    known.add(name);
    JsonNode value = body.get(name);
    if (value == null || !(value.isTextual() || value.isNull())) {
      problems.add("field %s must be one string with all lines, or null for none".formatted(name));
      return Optional.empty();
    }
    return value.isNull() ? Optional.empty() : Optional.of(value.textValue().strip());
  }

  Optional<ProtectionMode> mode(String name) {
    return text(name, MODE, "performance, availability or protection")
        .map(word -> ProtectionMode.valueOf(word.toUpperCase(Locale.ROOT)));
  }

  /**
   * Reads one of an enum's constants, spelled as in the API's responses: in lowercase, with hyphens
   * for underscores.
   */
  <E extends Enum<E>> Optional<E> word(String name, Class<E> type) {
    List<E> all = List.of(type.getEnumConstants());
    return parsed(
        name,
        text -> all.stream().filter(one -> Words.of(one).equals(text)).findFirst(),
        "one of " + Words.list(all.stream().map(Words::of).toList()));
  }

  String required(String name, Pattern allowed, String expected) {
    if (field(name).isEmpty()) {
      problems.add("field %s is missing: %s".formatted(name, expected));
    }
    return text(name, allowed, expected).orElse("");
  }

  ProfileName profile(String name) {
    String allowed = "lan, fast, default or relaxed";
    Optional<String> word = text(name, PROFILE, allowed);
    if (field(name).isEmpty()) {
      problems.add("field %s is missing: %s".formatted(name, allowed));
    }
    return word.map(one -> ProfileName.valueOf(one.toUpperCase(Locale.ROOT)))
        .orElse(ProfileName.DEFAULT);
  }

  Optional<Integer> number(String name) {
    Optional<JsonNode> value = field(name);
    Optional<JsonNode> whole =
        value.filter(one -> one.canConvertToExactIntegral() && one.canConvertToInt());
    if (value.isPresent() && whole.isEmpty()) {
      refuse(name, "a whole number", value.get());
    }
    return whole.map(JsonNode::intValue);
  }

  /** Reads a duration from zero to {@code longest}. */
  Optional<Duration> time(String name, Duration longest) {
    Optional<JsonNode> value = field(name);
    Optional<Duration> time =
        value
            .map(JsonNode::asText)
            .flatMap(DelayText::parse)
            .filter(one -> one.compareTo(longest) <= 0);
    if (value.isPresent() && time.isEmpty()) {
      refuse(
          name, "%s, at most %s".formatted(DelayText.ALLOWED, DelayText.of(longest)), value.get());
    }
    return time;
  }

  Optional<Instant> instant(String name) {
    return parsed(name, TimeText::parse, TimeText.ALLOWED);
  }

  Revision revision(String name) {
    if (field(name).isEmpty()) {
      problems.add("field %s is missing".formatted(name));
    }
    return parsed(name, Revision::parse, "a revision as a string, such as 3.18")
        .orElse(Revision.NONE);
  }

  /**
   * Returns the author of the command, which the ledger stores permanently: the name in the field
   * {@code by} or a default, followed by what authenticated the caller, if anything did.
   */
  public String by() {
    return caller.signed(
        text("by", BY, "a name of 1 to 100 characters on one line").orElse("an HTTP client"));
  }

  /** Returns all problems, including unknown fields. Call it after all fields have been read. */
  public List<String> problems() {
    List<String> all = new ArrayList<>(problems);
    body.fieldNames()
        .forEachRemaining(name -> {
          if (!known.contains(name)) {
            all.add(
                "field %s is not known here; known: %s"
                    .formatted(Words.excerpt(name), String.join(", ", known)));
          }
        });
    return List.copyOf(all);
  }

  Optional<String> text(String name, Pattern allowed, String expected) {
    return parsed(name, text -> Optional.of(text).filter(allowed.asMatchPredicate()), expected);
  }

  /** Returns whether every non-null field of the body has one of these names. */
  boolean hasOnly(String... names) {
    return body.properties().stream()
        .allMatch(field -> field.getValue().isNull() || List.of(names).contains(field.getKey()));
  }

  void require(boolean holds, String problem) {
    if (!holds) {
      problems.add(problem);
    }
  }

  <T> Optional<T> parsed(String name, Function<String, Optional<T>> parser, String expected) {
    Optional<JsonNode> value = field(name);
    Optional<T> parsed = value.filter(JsonNode::isTextual).map(JsonNode::textValue).flatMap(parser);
    if (value.isPresent() && parsed.isEmpty()) {
      refuse(name, expected, value.get());
    }
    return parsed;
  }

  private void refuse(String name, String expected, JsonNode value) {
    problems.add(
        "field %s must be %s, got: %s".formatted(name, expected, Words.excerpt(value.toString())));
  }

  private Optional<JsonNode> field(String name) {
    known.add(name);
    return Optional.ofNullable(body.get(name)).filter(value -> !value.isNull());
  }
}
