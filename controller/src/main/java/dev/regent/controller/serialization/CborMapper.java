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
 * The one way in which Regent's records become CBOR.
 *
 * <p><b>Invariants.</b>
 *
 * <ol>
 *   <li>A record's components are written and nothing else: helpers such as {@code isFree()} or
 *       {@code getX()} never are.
 *   <li>Sealed families are written with the names of their {@code @JsonSubTypes}, never with class
 *       names, so that a class may be renamed.
 *   <li>A component that is missing or null is refused on reading, unless it is an {@code
 *       Optional}: it may be added later and is then empty in what was stored before.
 *   <li>A component that is unknown is ignored: an older node reads what a newer one sends.
 *   <li>No text makes writing fail or a message too large. It is shortened to its {@link
 *       dev.regent.protocol.text.Limit}, and an unpaired surrogate becomes U+FFFD.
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
