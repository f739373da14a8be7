package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.regent.simulation.command.CommandWords;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DemoOptionsTest {
  @Test
  void theDefaultModeIsShow() throws CommandWords.Wrong {
    DemoOptions options = good();
    assertThat(options.mode()).isEqualTo(DemoOptions.Mode.SHOW);
    assertThat(options.profile()).isEqualTo("default");
    assertThat(options.runs()).isEqualTo(1);
  }

  @Test
  void takesValuesInBothForms() throws CommandWords.Wrong {
    DemoOptions options =
        good("--drill", "--only=node-killed,switchover", "--runs", "5", "--json", "out.json");
    assertThat(options.mode()).isEqualTo(DemoOptions.Mode.DRILL);
    assertThat(options.only()).containsExactly("node-killed", "switchover");
    assertThat(options.runs()).isEqualTo(5);
    assertThat(options.json()).isEqualTo(Optional.of("out.json"));
    assertThat(options.load()).isEqualTo("none");
    assertThat(good("--drill", "--load=bulk").load()).isEqualTo("bulk");
  }

  @Test
  void saysWhatIsWrong() {
    assertThat(bad("--dril")).contains("unknown option --dril (did you mean --drill?)");
    assertThat(bad("--drill", "--only", "node-kiled"))
        .contains("no fault 'node-kiled'", "node-killed");
    assertThat(bad("--drill", "--runs", "0")).contains("--runs must be 1 to 9999");
    assertThat(bad("--profile", "quick")).contains("default, fast", "quick");
    assertThat(bad("--dir")).contains("--dir needs a value");
    assertThat(bad("--json", "x")).contains("need --drill");
    assertThat(bad("--load", "bulk")).contains("need --drill");
    assertThat(bad("--drill", "--load", "heavy")).contains("clients, bulk", "heavy");
  }

  private static DemoOptions good(String... arguments) throws CommandWords.Wrong {
    return DemoOptions.parse(List.of(arguments));
  }

  private static String bad(String... arguments) {
    return String.valueOf(
        assertThrows(CommandWords.Wrong.class, () -> good(arguments)).getMessage());
  }
}
