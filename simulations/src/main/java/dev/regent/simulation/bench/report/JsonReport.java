package dev.regent.simulation.bench.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import java.io.IOException;
import java.nio.file.Path;

/** Reads and writes results as JSON. */
public final class JsonReport {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .addModule(new Jdk8Module())
          .enable(SerializationFeature.INDENT_OUTPUT)
          .build();

  private JsonReport() {}

  /** Serializes a record that consists of numbers, strings and other such records. */
  public static String of(Record results) {
    try {
      return MAPPER.writeValueAsString(results) + "\n";
    } catch (JsonProcessingException impossible) {
      throw new IllegalStateException("records of numbers and texts", impossible);
    }
  }

  /**
   * Reads the results of an earlier run.
   *
   * @throws IOException if the file cannot be read, or holds another kind of results
   */
  public static <T extends Record> T read(Path file, Class<T> kind) throws IOException {
    return MAPPER.readValue(file.toFile(), kind);
  }
}
