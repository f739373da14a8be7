package dev.regent.agent.service.pooler;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** Finds out whether a PgBouncer lacks security fixes that matter to Regent's pooler. */
public final class PgBouncerFixes {
  private static final int MOST_CHANGELOG_BYTES = 1 << 20;

  /**
   * The fixes by the release that brought them, except those of features that Regent leaves off.
   */
  private static final Map<String, List<String>> FIXES =
      Map.of(
          "1.26.0",
          List.of("CVE-2026-6668", "CVE-2026-19888"),
          "1.26.1",
          List.of("CVE-2026-107350"),
          "1.26.2",
          List.of(
              "CVE-2026-145678",
              "CVE-2026-145680",
              "CVE-2026-145681",
              "CVE-2026-145682",
              "CVE-2026-145683",
              "CVE-2026-145684",
              "CVE-2026-145685",
              "CVE-2026-145686",
              "CVE-2026-145687"));

  private PgBouncerFixes() {}

  /** Returns every fix that a package must have to count as current. */
  public static List<String> all() {
    return FIXES.values().stream().flatMap(List::stream).sorted().toList();
  }

  /** Returns what is wrong with the installed PgBouncer, and what to do. */
  public static Optional<String> missing() {
    return PgBouncerProgram.release(PgBouncerProgram.version())
        .flatMap(release -> missing(release, PgBouncerFixes::changelog));
  }

  /** Distributions add fixes without changing the version, and list them in their changelog. */
  static Optional<String> missing(String release, Supplier<String> changelog) {
    List<String> lacked =
        FIXES.entrySet().stream()
            .filter(fixes -> PgBouncerProgram.isOlder(release, fixes.getKey()))
            .flatMap(fixes -> fixes.getValue().stream())
            .sorted()
            .toList();
    String listed = lacked.isEmpty() ? "" : changelog.get();
    return lacked.stream()
        .filter(fix -> !Pattern.compile(fix + "\\b").matcher(listed).find())
        .findFirst()
        .map(fix ->
            ("PgBouncer %s has known security faults, such as %s; install 1.26.2 or later, or"
                    + " a package whose changelog lists the fixes")
                .formatted(release, fix));
  }

  /** Returns why a new pooler is refused, unless the operator accepts that. */
  public static Optional<String> refusal() {
    return missing().map(problem -> problem + ". To run it anyway, add --accept-outdated");
  }

  /** Returns the changelog of the Debian or RPM package, which is empty if there is none. */
  private static String changelog() {
    try {
      Path program = Path.of(PgBouncerProgram.path()).toRealPath();
      Path debian = program.resolveSibling("../share/doc/pgbouncer/changelog.Debian.gz");
      if (!Files.exists(debian)) {
        return PgBouncerProgram.output(
            "rpm", "--query", "--changelog", "--file", program.toString());
      }
      try (InputStream text = new GZIPInputStream(Files.newInputStream(debian))) {
        return new String(text.readNBytes(MOST_CHANGELOG_BYTES), StandardCharsets.UTF_8);
      }
    } catch (IOException notPackaged) {
      return "";
    }
  }
}
