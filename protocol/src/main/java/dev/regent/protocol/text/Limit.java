package dev.regent.protocol.text;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * How much of a record's component is sent to another node or stored in the journal. The serializer
 * enforces the limit, so that no message can exceed the transport's frame size. A text without this
 * annotation is limited to {@link #NAME_BYTES}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Limit {
  /** Enough for any name or digest. */
  int NAME_BYTES = 512;

  /** For an identifier that programs compare, such as the code of a problem. */
  int CODE_BYTES = 64;

  /** For an explanation, which may quote the end of a log. */
  int MESSAGE_BYTES = 2000;

  /**
   * For a value that must never be shortened. The code that accepts such a value must check its
   * size.
   */
  int NONE = Integer.MAX_VALUE;

  /** The limit of the text, or of each text in the list, in UTF-8. */
  int bytes() default NAME_BYTES;

  /** The limit of the list. Later items are left out. */
  int items() default NONE;
}
