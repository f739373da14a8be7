package dev.regent.controller.http.health;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;

/** What the HTTP API asks of the data node that it runs on. */
public interface HealthAccess {
  /** Asks for a scan of all pages. It will be dated no earlier than the returned time. */
  Instant requestScan();

  /** Deletes the named item, if any, and returns the size of each that Regent still keeps (F8). */
  SortedMap<String, Long> keptFiles(Optional<String> delete, String by) throws IOException;
}
