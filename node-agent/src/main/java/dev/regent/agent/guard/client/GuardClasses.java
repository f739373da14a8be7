package dev.regent.agent.guard.client;

import dev.regent.agent.guard.process.GuardMain;
import dev.regent.protocol.Session;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Locates the classes that a guard needs on this daemon's class path. */
final class GuardClasses {
  private GuardClasses() {}

  /**
   * Returns the two jars or directories that the guard needs. Compared with the daemon's whole
   * class path, the guard holds fewer files open and starts faster.
   */
  static Set<Path> places() throws IOException {
    Set<Path> places = new LinkedHashSet<>();
    for (Class<?> type : List.of(GuardMain.class, Session.class)) {
      places.add(placeOf(type));
    }
    return places;
  }

  /**
   * Returns the jar or directory that contains a class. The protection domain is of no use here,
   * because a class from a class-data archive (AppCDS) that was built elsewhere has no code source.
   */
  static Path placeOf(Class<?> type) throws IOException {
    String name = "/" + type.getName().replace('.', '/') + ".class";
    URL file = type.getResource(name);
    if (file == null) {
      throw new IOException(
          "the guard cannot be launched: %s is not on the class path %s"
              .formatted(type.getName(), System.getProperty("java.class.path")));
    }
    try {
      if (file.openConnection() instanceof JarURLConnection jar) {
        return Path.of(jar.getJarFileURL().toURI());
      }
      String text = file.toURI().toString();
      return Path.of(URI.create(text.substring(0, text.length() - name.length() + 1)));
    } catch (URISyntaxException impossible) {
      throw new IOException("where " + type + " lies is no path: " + file, impossible);
    }
  }
}
