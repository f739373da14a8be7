package dev.regent.simulation.mutants;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import dev.regent.protocol.Invariants;
import java.util.ArrayList;
import java.util.List;

/** Reads the mutants from the resources {@code mutants/*.conf}. */
public final class MutantList {
  private static final List<String> LAYERS =
      List.of(
          "ledger",
          "outlook",
          "voters",
          "lease",
          "holder",
          "guard",
          "keeper",
          "roles",
          "sync",
          "zones",
          "witness",
          "members",
          "drain",
          "postgres",
          "tampering",
          "restore",
          "upgrade",
          "sites",
          "address",
          "pooler",
          "trust",
          "health",
          "advice");

  private MutantList() {}

  /**
   * Returns every mutant, in the order of the files in {@code LAYERS}.
   *
   * @throws com.typesafe.config.ConfigException if a file or a mutant's field is missing
   */
  public static List<Mutant> all() {
    List<Mutant> all = new ArrayList<>();
    for (String layer : LAYERS) {
      ConfigFactory.parseResources(
              MutantList.class.getClassLoader(),
              "mutants/" + layer + ".conf",
              ConfigParseOptions.defaults().setAllowMissing(false))
          .getConfigList("mutants")
          .forEach(one -> all.add(mutant(one)));
    }
    long different = all.stream().map(Mutant::id).distinct().count();
    Invariants.require(different == all.size(), "every mutant has an id of its own");
    return List.copyOf(all);
  }

  private static Mutant mutant(Config one) {
    return new Mutant(
        one.getString("id"),
        one.getString("rule"),
        one.getString("why"),
        one.getString("file"),
        one.getString("before"),
        one.getString("after"),
        one.hasPath("scene")
            ? new Finder.Scene(one.getString("scene"))
            : seeds(one.getConfig("seeds")));
  }

  private static Finder seeds(Config seeds) {
    return new Finder.Seeds(
        seeds.getLong("first"),
        seeds.getInt("count"),
        seeds.getInt("seconds"),
        seeds.hasPath("trouble") ? seeds.getStringList("trouble") : List.of());
  }
}
