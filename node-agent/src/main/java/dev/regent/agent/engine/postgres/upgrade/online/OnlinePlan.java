package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The online upgrade for which this node has been prepared. It is stored beside the data directory.
 *
 * @param switches the number of the last switch between the two major versions that this node has
 *     begun to carry out
 */
record OnlinePlan(UpgradePlan plan, Path oldBinaries, Path newBinaries, int switches) {
  private static final Pattern TEXT =
      Pattern.compile("(\\d{1,3}) (\\d{1,3}) (\\d{1,20}) (\\d{1,9})\n(/\\P{Cc}+)\n(/\\P{Cc}+)\n");

  static Optional<OnlinePlan> read(Layout layout) throws IOException {
    return layout
        .files()
        .read(file(layout))
        .map(TEXT::matcher)
        .filter(Matcher::matches)
        .map(text ->
            new OnlinePlan(
                new UpgradePlan(
                    Integer.parseInt(text.group(1)),
                    Integer.parseInt(text.group(2)),
                    new SystemId(text.group(3))),
                Path.of(text.group(5)),
                Path.of(text.group(6)),
                Integer.parseInt(text.group(4))));
  }

  void write(Layout layout) throws IOException {
    layout
        .files()
        .write(
            file(layout),
            "%d %d %s %d\n%s\n%s\n"
                .formatted(
                    plan.from(), plan.to(), plan.systemId(), switches, oldBinaries, newBinaries));
  }

  static Path file(Layout layout) {
    return Layout.beside(layout.data(), "upgrade_online_plan");
  }

  OnlinePlan after(int count) {
    return new OnlinePlan(plan, oldBinaries, newBinaries, count);
  }

  Path binaries(int major) {
    return major == plan.to() ? newBinaries : oldBinaries;
  }

  /** Lets a later daemon find the binaries of either version. */
  void rememberBinaries(ServerContext live, Upgrade upgrade) throws IOException {
    live.settings()
        .binaries()
        .remember(
            live.layout(),
            Stream.of(upgrade.inactiveVersion(), upgrade.activeVersion())
                .map(major -> Map.entry(major, binaries(major)))
                .toList());
  }
}
