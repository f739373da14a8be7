package dev.regent.simulation.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.simulation.Typed;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the command's arguments without building a lab. */
class LabCommandTest {
  private final Typed terminal = new Typed();

  @Test
  void wrongArgumentsAreReported() {
    refuses(
        "specify up, down, shell, run, table, torture, soak, change, sites, upgrade or list", "");
    refuses("sites takes no --profile", "sites", "--profile", "fast");
    refuses("unknown option --ids (did you mean --id?); see regent help lab", "up", "--ids", "x");
    refuses(
        "--id must be 1 to 12 lowercase letters and digits, got: My-Lab", "up", "--id", "My-Lab");
    refuses("--profile must be lan, fast, default or relaxed", "up", "--profile", "slow");
    refuses("--data-nodes must be 2 or 3", "up", "--data-nodes", "9");
    refuses("--spares must be 0 to 3, got: 4", "up", "--spares", "4");
    refuses("there is no scenario, fault or file P-nothing", "run", "P-nothing");
    refuses("specify scenarios, or --all", "run");
    refuses("--continue needs --json FILE", "run", "--all", "--continue");
    refuses("specify the files that regent lab run --json wrote", "table");
    refuses("there is no file gone.json", "table", "gone.json");
    refuses("x.deb is not a package; ./regent package deb makes one", "up", "--package", "x.deb");
    refuses("--debian must be one of 12, 13, got: 11", "up", "--debian", "11");
    refuses("specify the new package, and the old one with --package", "upgrade", "x.deb");
    refuses("--minutes must be a number, got: long", "torture", "--minutes", "long");
  }

  @Test
  void theListSaysWhatCannotBeRunHere() {
    assertThat(run("list")).isEqualTo(ExitCodes.OK);
    assertThat(terminal.said())
        .contains("faults: cable-pulled")
        .containsPattern("P-primary-alone +runs")
        .containsPattern("members-machines-replaced +runs")
        .containsPattern("P-delay-1s +skipped: .*netem");
  }

  private void refuses(String message, String... words) {
    terminal.forget();
    assertThat(run(words)).as(message).isEqualTo(ExitCodes.USAGE);
    assertThat(terminal.complained()).contains(message);
  }

  private int run(String... words) {
    return new LabCommand().run(List.of(words), terminal.in(Path.of("/nowhere")));
  }
}
