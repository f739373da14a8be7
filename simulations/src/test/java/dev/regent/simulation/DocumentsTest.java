package dev.regent.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the manual's links, and the documents that the code names, exist. */
class DocumentsTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern LINK = Pattern.compile("]\\(([^)#\\s]*)(?:#([^)\\s]+))?\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
  private static final Pattern CITED = Pattern.compile("\\bdocs/[\\w/-]+\\.(?:md|json|svg)\\b");

  @Test
  void everyLinkLeadsSomewhere() throws IOException {
    List<String> dead = new ArrayList<>();
    for (Path document : documents()) {
      for (MatchResult link : matches(LINK, document)) {
        Path target =
            link.group(1).isEmpty() ? document : document.resolveSibling(link.group(1)).normalize();
        boolean elsewhere = link.group(1).startsWith("https:");
        if (!elsewhere && !leadsTo(target, link.group(2))) {
          dead.add(ROOT.relativize(document) + ": " + link.group());
        }
      }
    }
    assertThat(dead).isEmpty();
  }

  @Test
  void everyDocumentIsInTheIndex() throws IOException {
    Path index = ROOT.resolve("docs/README.md");
    List<Path> listed =
        matches(LINK, index).stream()
            .map(link -> index.resolveSibling(link.group(1)).normalize())
            .toList();
    assertThat(documents()).filteredOn(document -> !document.equals(index)).isSubsetOf(listed);
  }

  @Test
  void everyDocumentThatFilesNameIsThere() throws IOException {
    List<String> missing = new ArrayList<>();
    for (Path file : sources()) {
      for (MatchResult cited : matches(CITED, file)) {
        if (!Files.exists(ROOT.resolve(cited.group()))) {
          missing.add(ROOT.relativize(file) + ": " + cited.group());
        }
      }
    }
    assertThat(missing).isEmpty();
  }

  private static boolean leadsTo(Path target, String anchor) throws IOException {
    return Files.exists(target)
        && (anchor == null
            || matches(HEADING, target).stream()
                .anyMatch(heading -> anchor(heading.group(1)).equals(anchor)));
  }

  /** Returns the anchor that GitHub generates for a heading. */
  private static String anchor(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
  }

  private static List<Path> documents() throws IOException {
    try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
      return Stream.concat(
              Stream.of(ROOT.resolve("README.md"), ROOT.resolve("CHANGELOG.md")),
              docs.filter(path -> path.toString().endsWith(".md")))
          .toList();
    }
  }

  private static List<Path> sources() throws IOException {
    List<Path> sources = new ArrayList<>(documents());
    sources.add(ROOT.resolve("regent"));
    for (String module :
        List.of("protocol", "config", "controller", "node-agent", "simulations", ".ci")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module))) {
        files
            .filter(path -> !ROOT.relativize(path).toString().startsWith(module + "/target"))
            .filter(
                path -> Files.isRegularFile(path) && !path.toString().matches(".*\\.(cbor|woff2)"))
            .forEach(sources::add);
      }
    }
    return sources;
  }

  private static List<MatchResult> matches(Pattern pattern, Path file) throws IOException {
    return pattern.matcher(Files.readString(file)).results().toList();
  }
}
