package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The lines in the code blocks of the installation page's numbered steps, with the lab's addresses.
 * A test takes them in order, so it fails if the page gains, loses or moves a line. Blocks that are
 * marked as text show output, and are left out.
 */
final class InstallationPage {
  private static final Pattern BLOCK = Pattern.compile("(?s)```\\w*\\n(.*?)```");
  private static final Pattern ADDRESS = Pattern.compile("10\\.0\\.0\\.(\\d+)");
  private static final Map<String, String> HOSTS = Map.of("1", "11", "2", "12", "3", "31");

  private final List<String> lines = new ArrayList<>();

  InstallationPage() throws IOException {
    String page = Files.readString(Packages.ROOT.resolve("docs/installation.md"));
    String steps =
        ADDRESS
            .matcher(
                page.substring(page.indexOf("\n## 1. "), page.indexOf("\n## The Debian package")))
            .replaceAll(found -> "192.0.2." + HOSTS.getOrDefault(found.group(1), found.group(1)));
    BLOCK
        .matcher(steps)
        .results()
        .filter(block -> !block.group().startsWith("```text"))
        .flatMap(block -> block.group(1).lines())
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .forEach(lines::add);
  }

  /** Returns the next line without its prompt. The line must start with this text. */
  String next(String start) {
    String line = lines.removeFirst();
    assertThat(line).as("the next line of the installation page").startsWith(start);
    return line.replaceFirst("^(\\$|\\w*=?#) ", "");
  }

  List<String> remaining() {
    return List.copyOf(lines);
  }
}
