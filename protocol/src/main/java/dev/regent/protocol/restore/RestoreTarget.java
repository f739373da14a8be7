package dev.regent.protocol.restore;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Instant;

/** The point at which a restore stops replaying WAL. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "target")
@JsonSubTypes({
  @JsonSubTypes.Type(value = RestoreTarget.Time.class, name = "time"),
  @JsonSubTypes.Type(value = RestoreTarget.BeforeXid.class, name = "before-xid"),
  @JsonSubTypes.Type(value = RestoreTarget.Name.class, name = "name"),
  @JsonSubTypes.Type(value = RestoreTarget.End.class, name = "end")
})
public sealed interface RestoreTarget {

  /** After the last transaction that committed at or before this time. */
  record Time(Instant at) implements RestoreTarget {}

  /** Just before this transaction committed. Only the lower 32 bits of the ID count. */
  record BeforeXid(long xid) implements RestoreTarget {}

  /** At a restore point that {@code pg_create_restore_point} created. */
  record Name(String name) implements RestoreTarget {}

  /** At the end of the archive. */
  record End() implements RestoreTarget {}

  /** Describes the target so that it can follow the word "to". */
  default String text() {
    return switch (this) {
      case Time(Instant at) -> at.toString();
      case BeforeXid(long xid) -> "the moment before transaction " + xid;
      case Name(String name) -> "the restore point \"" + name + "\"";
      case End() -> "the end of the archive";
    };
  }
}
