package dev.regent.controller.http.request;

import java.util.Optional;

/** A request for what a node keeps, which may name one item to delete. */
public record KeptFilesBody(Optional<String> delete, String by) {
  public static KeptFilesBody of(BodyFields fields) {
    return new KeptFilesBody(
        fields.parsed("delete", Optional::of, "the name of an item"), fields.by());
  }
}
