package dev.regent.agent.cli.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A JSON object that a node sent. A field that is null, missing or of another type reads as empty,
 * because whatever an older node does not report is unknown. As an exception, a number or a boolean
 * can also be read as text.
 *
 * <p>Only Jackson's streaming parser is used, because data binding would double the startup time.
 */
public record JsonObject(Map<String, Object> fields) {
  private static final JsonFactory FACTORY = new JsonFactory();
  private static final int MAX_DEPTH = 32;
  private static final int MAX_TOKENS = 100_000;

  /** Parses one JSON object. The result is empty for any other text. */
  public static Optional<JsonObject> parse(String text) {
    try (JsonParser parser = FACTORY.createParser(text)) {
      if (!isOneSmallObject(text)) {
        return Optional.empty();
      }
      parser.nextToken();
      return Optional.of(object(parser));
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }

  /** Checks the limits before anything is built, so that no response exhausts the heap or stack. */
  private static boolean isOneSmallObject(String text) throws IOException {
    try (JsonParser parser = FACTORY.createParser(text)) {
      int depth = parser.nextToken() == JsonToken.START_OBJECT ? 1 : MAX_DEPTH;
      for (int tokens = 0; depth > 0 && depth < MAX_DEPTH && tokens < MAX_TOKENS; tokens++) {
        JsonToken token = parser.nextToken();
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
      }
      return depth == 0 && parser.nextToken() == null;
    }
  }

  private static JsonObject object(JsonParser parser) throws IOException {
    Map<String, Object> fields = new LinkedHashMap<>();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      parser.nextToken();
      value(parser).ifPresent(value -> fields.put(name, value));
    }
    return new JsonObject(fields);
  }

  private static Optional<Object> value(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case START_OBJECT -> Optional.of(object(parser));
      case START_ARRAY -> Optional.of(array(parser));
      case VALUE_NUMBER_INT -> Optional.of(parser.getLongValue());
      case VALUE_TRUE, VALUE_FALSE -> Optional.of(parser.getBooleanValue());
      case VALUE_NULL -> Optional.empty();
      case VALUE_STRING, VALUE_NUMBER_FLOAT, VALUE_EMBEDDED_OBJECT -> Optional.of(parser.getText());
      case FIELD_NAME, END_ARRAY, END_OBJECT, NOT_AVAILABLE -> Optional.empty();
    };
  }

  private static List<Object> array(JsonParser parser) throws IOException {
    List<Object> values = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      value(parser).ifPresent(values::add);
    }
    return values;
  }

  public Optional<String> text(String name) {
    return Optional.ofNullable(fields.get(name)).filter(JsonObject::isScalar).map(Object::toString);
  }

  /** Returns a field's text, or a dash if it has none. */
  public String shown(String name) {
    return text(name).orElse("-");
  }

  public Optional<Long> number(String name) {
    return fields.get(name) instanceof Long number ? Optional.of(number) : Optional.empty();
  }

  public boolean is(String name) {
    return fields.get(name) instanceof Boolean flag && flag;
  }

  public Optional<JsonObject> object(String name) {
    return fields.get(name) instanceof JsonObject object ? Optional.of(object) : Optional.empty();
  }

  public List<JsonObject> objects(String name) {
    return list(name).stream()
        .filter(JsonObject.class::isInstance)
        .map(JsonObject.class::cast)
        .toList();
  }

  public List<String> texts(String name) {
    return list(name).stream().filter(JsonObject::isScalar).map(Object::toString).toList();
  }

  private static boolean isScalar(Object value) {
    return !(value instanceof JsonObject || value instanceof List);
  }

  private List<?> list(String name) {
    return fields.get(name) instanceof List<?> list ? list : List.of();
  }
}
