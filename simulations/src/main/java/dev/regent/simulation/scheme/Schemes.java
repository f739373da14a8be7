package dev.regent.simulation.scheme;

import dev.regent.simulation.scenario.Recording;
import dev.regent.simulation.scenario.Scenario;
import dev.regent.simulation.scenario.SchemeSettings;
import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.scheme.cluster.SchemeRecorder;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Runs scenarios on the models of other deployments, such as Patroni or keepalived. Such a model is
 * called a scheme. A scenario always gives the same recording.
 */
public final class Schemes {
  private Schemes() {}

  private enum Model {
    REPMGR(
        "keepalived-repmgr", new Common.Usual("crash", "down", true), KeepalivedRepmgrModel::new),
    LECTURE(
        "keepalived-notify", new Common.Usual("crash", "up", false), KeepalivedNotifyModel::new),
    OPENGAUSS(
        "keepalived-opengauss",
        new Common.Usual("crash", "up", false),
        KeepalivedOpenGaussModel::new),
    CHECK_PG(
        "keepalived-check-pg",
        new Common.Usual("crash", "up", false),
        KeepalivedCheckScriptModel::new),
    PATRONI("patroni", new Common.Usual("stop", "up", false), PatroniModel::new);

    private final String text;
    private final Common.Usual usual;
    private final BiFunction<Common, ModelSettings, Scheme> create;

    Model(String text, Common.Usual usual, BiFunction<Common, ModelSettings, Scheme> create) {
      this.text = text;
      this.usual = usual;
      this.create = create;
    }

    static Model of(String text) {
      return Stream.of(values())
          .filter(model -> model.text.equals(text))
          .findFirst()
          .orElseThrow(() ->
              new IllegalArgumentException(
                  "no scheme %s; allowed: %s".formatted(text, String.join(", ", names()))));
    }
  }

  /** Returns the names of the models. */
  public static List<String> names() {
    return Stream.of(Model.values()).map(model -> model.text).toList();
  }

  /**
   * Runs a scenario under the scheme that it names.
   *
   * @throws IllegalArgumentException if the scenario has no scheme, or has an unknown model,
   *     setting or step; the message says what is allowed
   */
  public static Recording run(Scenario scenario) {
    SchemeSettings settings =
        scenario
            .scheme()
            .orElseThrow(
                () -> new IllegalArgumentException(scenario.id() + " has no documented scheme"));
    Model model = Model.of(settings.model());
    ModelSettings knobs = new ModelSettings(model.text, settings.settings());
    Common common = Common.of(scenario.settings(), knobs, model.usual);
    Scheme scheme = model.create.apply(common, knobs);
    knobs.refuseOthers();
    scheme.begin();
    SortedMap<String, String> cast = cast(common.cluster());
    Steps steps = new Steps(common, scheme, cast);
    scenario.steps().forEach(steps::schedule);
    return new SchemeRecorder(common.cluster(), scheme::leads)
        .run(scenario.length().toNanos(), cast);
  }

  private static SortedMap<String, String> cast(SchemeCluster cluster) {
    SortedMap<String, String> cast = new TreeMap<>();
    cast.put("primary", cluster.primary().toString());
    cast.put("leader", cluster.primary().toString());
    put(cast, "standby", cluster.standbys());
    put(cast, "standby2", cluster.standbys().stream().skip(1).toList());
    put(cast, "witness", cluster.witnesses());
    return cast;
  }

  private static void put(SortedMap<String, String> cast, String word, List<SchemeHost> hosts) {
    hosts.stream().findFirst().ifPresent(host -> cast.put(word, host.toString()));
  }
}
