package dev.regent.agent.cli.command.security;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.NodeAddresses;
import dev.regent.agent.cli.command.Prompt;
import dev.regent.agent.cli.command.node.NodeCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** {@code regent support-bundle}: writes what all reachable nodes know into one archive. */
public final class SupportBundleCommand extends NodeActionCommand {
  private static final Option OUTPUT =
      Option.value(
          "--output",
          "FILE",
          "Write this file, which must not exist. The default is regent-support-TIME.zip.");

  public SupportBundleCommand() {
    super(
        new Syntax(
                "support-bundle",
                """
                Collect the status, history, configuration, the findings of regent doctor and the
                recent logs of all reachable nodes into one ZIP archive. It also has the logs
                merged by time. Known secrets are removed, but PostgreSQL's log can quote your
                data. The command needs no majority. To include the witnesses, run it as root on a
                data node.
                """,
                options(OUTPUT))
            .withExamples("regent support-bundle"),
        "Collect logs and status from all nodes");
  }

  @Override
  int perform(Arguments arguments, Terminal terminal) throws IOException, Prompt.Missing {
    String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
    Path file =
        terminal
            .directory()
            .resolve(
                arguments.value(OUTPUT.name()).orElse("regent-support-%s.zip".formatted(time)));
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException(file + " exists already; name another file with --output");
    }
    ClusterClient nodes =
        switch (NodeAddresses.of(arguments, terminal)) {
          case NodeAddresses.Found.Bad bad -> throw new Prompt.Missing(bad.message());
          case NodeAddresses.Found.Good good -> new ClusterClient(good.http(), good.nodes());
        };
    SupportBundle bundle = new SupportBundle();
    bundle.addNodes(nodes);
    if (!arguments.has(CommonOptions.URL.name()) && !arguments.has(CommonOptions.CLUSTER.name())) {
      NodeCommand.configuration(arguments, terminal).ifPresent(bundle::addThisMachine);
    }
    if (bundle.nodes().isEmpty()) {
      return noAnswer(bundle.missing(), terminal);
    }
    bundle.write(file);
    bundle.missing().forEach(gap -> terminal.err().println("Not collected: " + gap));
    terminal
        .out()
        .printf(
            "Wrote %s with the files of %s. Read it before you pass it on.%n",
            file, String.join(", ", bundle.nodes()));
    return ExitCodes.OK;
  }
}
