package dev.regent.controller.http.ui;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file of the live page, which shows the cluster's status in a browser. It is read from the jar.
 *
 * @param content must not be modified
 */
@SuppressWarnings("ArrayRecordComponent") // It is only passed on, and never compared.
public record PageFile(ContentType type, byte[] content) {
  private static final String INDEX = "index.html";

  /** The content types by file extension. No other file of this package is served. */
  private static final Map<String, ContentType> TYPES =
      Map.of(
          "html", ContentTypes.TEXT_HTML_UTF8,
          "css", ContentTypes.parse("text/css; charset=UTF-8"),
          "js", ContentTypes.parse("text/javascript; charset=UTF-8"),
          "svg", ContentTypes.parse("image/svg+xml"),
          "woff2", ContentTypes.parse("font/woff2"),
          "txt", ContentTypes.TEXT_PLAIN_UTF8);

  private static final Pattern NAME = Pattern.compile("[a-z0-9-]+\\.([a-z0-9]+)");
  private static final Map<String, PageFile> READ = new ConcurrentHashMap<>();

  /** Returns the file with this name. The empty name stands for the page itself. */
  public static Optional<PageFile> of(String name) {
    String file = name.isEmpty() ? INDEX : name;
    Matcher parts = NAME.matcher(file);
    return parts.matches()
        ? Optional.ofNullable(TYPES.get(parts.group(1))).flatMap(type -> kept(file, type))
        : Optional.empty();
  }

  /** Caches only files that exist, so that requests for other names cannot fill the memory. */
  private static Optional<PageFile> kept(String file, ContentType type) {
    PageFile known = READ.get(file);
    Optional<PageFile> found =
        known == null ? read(file).map(content -> new PageFile(type, content)) : Optional.of(known);
    found.ifPresent(one -> READ.put(file, one));
    return found;
  }

  private static Optional<byte[]> read(String name) {
    try (InputStream file = PageFile.class.getResourceAsStream(name)) {
      return file == null ? Optional.empty() : Optional.of(file.readAllBytes());
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
