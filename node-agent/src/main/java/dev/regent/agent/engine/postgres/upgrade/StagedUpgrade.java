package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The upgrade for which an administrator has prepared this node. It is stored beside the data
 * directory.
 *
 * @param binaries the directory of the new version's binaries
 */
record StagedUpgrade(UpgradePlan plan, Path binaries, Progress progress) {
  private static final Pattern TEXT =
      Pattern.compile("(\\d{1,3}) (\\d{1,3}) (\\d{1,20}) (PREPARED|STARTED|LINKED)\n(/\\P{Cc}+)\n");

  /** How far the node has come. */
  enum Progress {
    /** No step of the upgrade has begun, so another preparation may replace this one. */
    PREPARED,
    /** The node has begun its part. */
    STARTED,
    /** The new data directory is complete and on disk. */
    LINKED
  }

  static Optional<StagedUpgrade> read(Layout layout) throws IOException {
    return layout
        .files()
        .read(file(layout))
        .map(TEXT::matcher)
        .filter(Matcher::matches)
        .map(text ->
            new StagedUpgrade(
                new UpgradePlan(
                    Integer.parseInt(text.group(1)),
                    Integer.parseInt(text.group(2)),
                    new SystemId(text.group(3))),
                Path.of(text.group(5)),
                Progress.valueOf(text.group(4))));
  }

  void write(Layout layout) throws IOException {
    layout
        .files()
        .write(
            file(layout),
            "%d %d %s %s\n%s\n"
                .formatted(plan.from(), plan.to(), plan.systemId(), progress, binaries));
  }

  static Path file(Layout layout) {
    return Layout.beside(layout.data(), "upgrade_plan");
  }

  StagedUpgrade at(Progress next) {
    return new StagedUpgrade(plan, binaries, next);
  }
}
