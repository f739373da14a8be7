package dev.regent.controller.http;

import akka.util.ByteString;
import dev.regent.controller.http.view.SettingsView;
import java.util.Optional;

/**
 * The JSON of the settings and {@code pg_hba.conf} rules, which can be hundreds of kilobytes. It is
 * rendered once for each change, and all responses share the bytes.
 */
final class SettingsBody {
  private Optional<Version> version = Optional.empty();
  private ByteString json = ByteString.emptyByteString();

  private record Version(Optional<String> revision, boolean quorum) {}

  synchronized ByteString of(SettingsView view) {
    Optional<Version> wanted = Optional.of(new Version(view.revision(), view.quorum()));
    if (!wanted.equals(version)) {
      json = Reply.bytes(view);
      version = wanted;
    }
    return json;
  }
}
