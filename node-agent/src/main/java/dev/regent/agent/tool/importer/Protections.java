package dev.regent.agent.tool.importer;

import dev.regent.config.postgres.StandbyNames;
import dev.regent.config.settings.parameters.ServerParameters;
import dev.regent.protocol.ProtectionMode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Refuses the keys that protect the data under Patroni, and that Regent's files cannot express. */
final class Protections {
  private static final String ROLE_PARAMETERS = "postgresql.parameters_";

  private Protections() {}

  static void requireKept(PatroniMember member) throws Unreadable {
    PatroniFile file = member.file();
    if (file.text(PatroniMember.PRE_PROMOTE).isPresent()
        && member.program(PatroniMember.PRE_PROMOTE).isEmpty()) {
      throw file.problem(
          file.source(PatroniMember.PRE_PROMOTE),
          "guards every promotion, but Regent calls only an absolute path without arguments; wrap"
              + " the command in a script, and name the script here");
    }
    for (String role : List.of("primary", "replica")) {
      for (String key : file.get(ROLE_PARAMETERS + role).entries().keySet()) {
        String name = key.toLowerCase(Locale.ROOT);
        if (ServerParameters.protectsData(name)) {
          throw file.problem(
              file.source(ROLE_PARAMETERS + role) + "." + name,
              "protects the data, and Regent has no settings that depend on the role; move it to"
                  + " postgresql.parameters");
        }
      }
    }
  }

  /**
   * Returns the strictest {@code synchronous_standby_names} among the members' parameters. Patroni
   * passes it on to PostgreSQL while {@code synchronous_mode} is off.
   */
  static int requiredByParameters(List<PatroniMember> members) {
    return members.stream()
        .flatMap(member ->
            names(member.file().get(PatroniParameters.LOCAL))
                .or(() -> names(member.file().get(PatroniParameters.DYNAMIC)))
                .stream())
        .mapToInt(value -> StandbyNames.of(value).required())
        .max()
        .orElse(0);
  }

  private static Optional<String> names(YamlValue parameters) {
    return parameters.entries().entrySet().stream()
        .filter(entry -> entry.getKey().equalsIgnoreCase(PatroniReplication.NAMES))
        .map(Map.Entry::getValue)
        .findFirst()
        .map(value -> value.text().orElse(""));
  }

  /**
   * Refuses a cluster whose commits would reach fewer standbys. Patroni lets a member that cannot
   * be promoted be synchronous, and Regent does not (S2).
   */
  static void requireStandbys(PatroniReplication replication, List<PatroniMember> members)
      throws Unreadable {
    List<PatroniMember> able =
        members.stream().filter(member -> !member.tags().isNeverSynchronous()).toList();
    List<PatroniMember> excluded =
        able.stream().filter(member -> !member.restrictions().mayConfirm()).toList();
    if (replication.mode().isSynchronous()
        && !excluded.isEmpty()
        && able.size() - excluded.size() - 1 < replication.confirmations()) {
      throw new Unreadable(
          ("%s: commits wait for %d synchronous standbys, but Regent does not count a member with"
                  + " nofailover or a delay, and too few others remain; remove that key, or add a"
                  + " standby")
              .formatted(excluded.getFirst().file().file(), replication.confirmations()));
    }
  }

  /** Refuses a promise about other sites that Regent's zones do not make (Z2, Z3). */
  static void requireSites(PatroniReplication replication, PatroniFile file) throws Unreadable {
    boolean isRemoteOnly =
        file.text(PatroniReplication.CROSS_SITE)
            .filter("remote_only"::equalsIgnoreCase)
            .isPresent();
    boolean isStricter =
        replication.mode() == ProtectionMode.PROTECTION || replication.confirmations() > 1;
    if (isRemoteOnly && replication.mode().isSynchronous() && isStricter) {
      throw file.problem(
          PatroniReplication.CROSS_SITE,
          "is remote_only. Regent keeps each commit on one standby in another zone, and only while"
              + " such a standby is available; if that is enough, change the key to prefer_remote");
    }
  }
}
