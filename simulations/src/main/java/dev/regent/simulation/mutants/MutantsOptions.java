package dev.regent.simulation.mutants;

import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.command.SimulateSyntax;
import java.util.List;

/**
 * The command-line options.
 *
 * @param only the ids of the mutants to test; if it is empty, all are tested
 * @param root the root of the repository
 * @param why whether to print each mutant's description and the failure that it caused
 */
public record MutantsOptions(List<String> only, String root, boolean why) {
  public MutantsOptions {
    only = List.copyOf(only);
  }

  static MutantsOptions parse(List<String> arguments) throws CommandWords.Wrong {
    CommandWords words = CommandWords.of(SimulateSyntax.MUTANTS, arguments);
    List<String> only =
        words.text("--only").map(ids -> List.of(ids.split(",", -1))).orElse(List.of());
    List<String> known = MutantList.all().stream().map(Mutant::id).toList();
    for (String id : only) {
      if (!known.contains(id)) {
        throw new CommandWords.Wrong(
            "there is no mutant %s; available: %s".formatted(id, String.join(", ", known)));
      }
    }
    return new MutantsOptions(only, words.text("--root").orElse("."), words.has("--why"));
  }

  boolean wants(String id) {
    return only.isEmpty() || only.contains(id);
  }
}
