package dev.regent.simulation.mutants;

import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.command.SimulateSyntax;
import java.util.List;

/**
 * What the command line asks for.
 *
 * @param only these mutants by id; all where none is named
 * @param root the root of the repository
 * @param why also print what is wrong with each mutant, and what failed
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
