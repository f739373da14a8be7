package dev.regent.config.load;

import com.typesafe.config.ConfigObject;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.SettingsHash;
import dev.regent.config.settings.local.LocalRules;
import dev.regent.config.settings.local.LocalSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Reads a node's configuration file. Every key is described in reference.conf.
 *
 * <p><b>Failure modes.</b> Never throws for what is in the file, or when there is none: all
 * problems come back at once, except that a file that is not HOCON has only one. Nothing but the
 * files and the environment variables that they name is looked at; whether directories exist is for
 * those who use them.
 */
public final class ConfigLoader {
  private ConfigLoader() {}

  /** Reads the file and what it includes: files beside it, wherever this process stands. */
  public static LoadResult load(Path file) {
    return load(file, root -> root);
  }

  /**
   * The same as if the cell were open: for whoever makes a key that its security section is to name
   * and cannot yet.
   */
  public static LoadResult loadWithoutSecurity(Path file) {
    return load(file, root -> root.toConfig().withoutPath("regent.cell.security").root());
  }

  private static LoadResult load(Path file, UnaryOperator<ConfigObject> part) {
    Path whole = file.toAbsolutePath();
    return switch (HoconFile.read(whole)) {
      case HoconFile.Content.Parsed parsed ->
          read(
              part.apply(parsed.root()), new SourceLine(whole.toString(), 1), parsed.usesOldName());
      case HoconFile.Content.Unreadable unreadable ->
          new LoadResult.Invalid(List.of(unreadable.problem()));
    };
  }

  private static LoadResult read(ConfigObject root, SourceLine start, boolean usesOldName) {
    Findings findings = new Findings(start);
    Defaults defaults = Defaults.fromReference();
    Section regent = Section.file(root, start, findings).section("regent", defaults.regent());
    Section cellSection = regent.section("cell", Defaults.none(Schema.CELL));

    ClusterReader.Draft cell =
        new ClusterReader(defaults, findings)
            .read(cellSection, regent.value("profile", Forms.PROFILE));
    LocalSettings local = new LocalReader(defaults).read(regent);
    findings.refuseAll(LocalRules.violations(cell.forLocalRules(), local));

    List<ConfigProblem> problems =
        findings.problems().stream()
            .map(problem -> usesOldName ? problem : problem.withClusterKeys())
            .toList();
    return problems.isEmpty() ? loaded(cell.settings(), local) : new LoadResult.Invalid(problems);
  }

  private static LoadResult loaded(ClusterSettings cell, LocalSettings local) {
    return new LoadResult.Loaded(cell, local, SettingsHash.of(cell));
  }
}
