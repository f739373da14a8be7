package dev.regent.simulation.bench.contender;

import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.os.DrillFailed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the versions and settings of the measured programs for a report. */
public final class ProgramVersions {
  private ProgramVersions() {}

  /**
   * Returns the versions of PostgreSQL and of these products' components.
   *
   * @param programs the directory of PostgreSQL's binaries
   */
  public static SortedMap<String, String> of(Collection<Product> products, Path programs) {
    SortedMap<String, String> versions = new TreeMap<>();
    versions.put("postgresql", first(programs.resolve("postgres").toString(), "--version"));
    for (Product product : products) {
      switch (product) {
        case REGENT -> versions.put("regent", "this tree");
        case PATRONI -> {
          versions.put("patroni", first("/usr/bin/patroni", "--version"));
          versions.put("etcd", first("/usr/bin/etcd", "--version"));
        }
        case PG_AUTO_FAILOVER ->
            versions.put("pg_auto_failover", first(AutoFailoverFiles.AUTOCTL, "--version"));
      }
    }
    return versions;
  }

  /** Returns the versions of HAProxy and keepalived. */
  public static SortedMap<String, String> ofFrontends() {
    SortedMap<String, String> versions = new TreeMap<>();
    versions.put("haproxy", first("/usr/sbin/haproxy", "-v"));
    versions.put("keepalived", first("/usr/sbin/keepalived", "--version"));
    return versions;
  }

  /** Describes a system's timing settings for the report. */
  public static String settings(ComparedSystem entry) {
    return switch (entry.product()) {
      case REGENT -> "profile %s, secured".formatted(entry.level().id());
      case PATRONI -> PatroniFiles.Timers.of(entry.level()).toString();
      case PG_AUTO_FAILOVER ->
          switch (entry.level()) {
            case DEFAULT -> "as shipped";
            case FAST, LAN -> AutoFailoverFiles.fastest().toString();
          };
    };
  }

  /** Describes the settings that all servers share. */
  public static String servers() {
    return LabHosts.serverSettings().toString();
  }

  private static String first(String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return List.of(said.strip().split("\n", -1)).getFirst();
    } catch (IOException failed) {
      throw new DrillFailed("%s cannot be run".formatted(command[0]), failed);
    }
  }
}
