package dev.regent.controller.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** The version of this build: the package's, or else the one that Maven writes into the jar. */
public final class BuildVersion {
  /**
   * The system property in which an installed package gives its version, which distinguishes builds
   * that have the same Maven version.
   */
  private static final String OF_PACKAGE = "regent.version";

  private static final String RESOURCE = "/META-INF/maven/dev.regent/controller/pom.properties";

  private BuildVersion() {}

  /** Returns a version such as {@code 0.1.0}, or "development" outside a jar. */
  public static String text() {
    String ofPackage = System.getProperty(OF_PACKAGE, "");
    return ofPackage.isEmpty() ? ofJar() : ofPackage;
  }

  private static String ofJar() {
    try (InputStream resource = BuildVersion.class.getResourceAsStream(RESOURCE)) {
      if (resource == null) {
        return "development";
      }
      Properties properties = new Properties();
      properties.load(resource);
      return properties.getProperty("version", "development");
    } catch (IOException unreadable) {
      throw new UncheckedIOException("cannot read " + RESOURCE, unreadable);
    }
  }
}
