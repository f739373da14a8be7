package dev.regent.controller.serialization;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;

/**
 * Configures the only mapper that converts Regent's records to and from CBOR.
 *
 * <p>The mapper follows these rules:
 *
 * <ol>
 *   <li>Only a record's components are written, and never helper methods such as {@code isFree()}
 *       or {@code getX()}.
 *   <li>The cases of a sealed type are written under their names in {@code @JsonSubTypes}, and
 *       never under class names, so that a class can be renamed.
 *   <li>A missing or null component is refused on reading, unless it is an {@code Optional}. A
 *       later release can therefore add an {@code Optional} component, which is empty in older
 *       records.
 *   <li>An unknown component is ignored, so that an older node can read what a newer one sends.
 *   <li>No text makes writing fail or a message too large. A text is shortened to the size that its
 *       component's {@link dev.regent.protocol.text.Limit} annotation allows, and an unpaired
 *       surrogate becomes U+FFFD.
 * </ol>
 */
public final class CborMapper {
  private CborMapper() {}

  /** Creates a mapper. It is thread-safe and expensive, so keep it. */
  public static ObjectMapper create() {
    return CBORMapper.builder()
        .addModule(new Jdk8Module())
        .addModule(new JavaTimeModule())
        .addModule(new SimpleModule("limits").setSerializerModifier(new LimitEnforcer()))
        .enable(CBORGenerator.Feature.LENIENT_UTF_ENCODING)
        .visibility(PropertyAccessor.ALL, Visibility.NONE)
        .visibility(PropertyAccessor.FIELD, Visibility.ANY)
        .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
        .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
        .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
        .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
        .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
        .build();
  }
}
