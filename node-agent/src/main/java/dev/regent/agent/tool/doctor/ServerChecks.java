package dev.regent.agent.tool.doctor;

import dev.regent.agent.daemon.LocalServer;
import dev.regent.agent.daemon.security.SecretStore;
import dev.regent.agent.daemon.startup.PostgresPrograms;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.engine.container.Container;
import dev.regent.agent.engine.postgres.layout.Release;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.config.settings.VipSettings;
import dev.regent.config.settings.local.EngineKind;
import dev.regent.config.settings.local.LocalPostgres;
import dev.regent.config.settings.local.LocalSettings;
import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the prerequisites of a PostgreSQL server that Regent starts. */
final class ServerChecks {
  private static final List<String> PROGRAMS =
      List.of("initdb", "pg_basebackup", "pg_controldata", "pg_ctl", "pg_rewind", "postgres");

  private ServerChecks() {}

  static Diagnosis programs(LocalPostgres postgres) {
    String about = "postgresql";
    try {
      Path directory = PostgresPrograms.find(postgres);
      if (postgres.engine() == EngineKind.OPENGAUSS) {
        return Diagnosis.look(
            "opengauss", "in %s; Regent was tested with a stand-in only".formatted(directory));
      }
      List<String> missing =
          PROGRAMS.stream()
              .filter(program -> !Files.isExecutable(directory.resolve(program)))
              .toList();

      if (!missing.isEmpty()) {
        return Diagnosis.bad(
            about,
            "%s lacks %s; install the complete server package".formatted(directory, missing));
      }
      String version = PostgresPrograms.version(directory, postgres.osUser());
      boolean known =
          PostgresPrograms.major(version)
              .filter(major -> major >= Versions.OLDEST && major <= Versions.NEWEST)
              .isPresent();
      String found = "%s in %s".formatted(version, directory);
      return known
          ? Release.in(version)
              .flatMap(Release::warning)
              .map(warning -> Diagnosis.look(about, found + ": " + warning))
              .orElse(Diagnosis.ok(about, found))
          : Diagnosis.bad(
              about,
              "%s; Regent supports %d to %d: install one of those, and set bin-directory"
                      .formatted(found, Versions.OLDEST, Versions.NEWEST)
                  + ", or run regent upgrade-postgres if there is data");
    } catch (Refused | IOException refused) {
      return Diagnosis.bad(about, String.valueOf(refused.getMessage()));
    }
  }

  static Diagnosis container(Container container) {
    try {
      return container.look().isPresent()
          ? Diagnosis.ok(
              "container", container.name() + " is running, and meets Regent's requirements")
          : Diagnosis.look("container", container.name() + " is stopped; the daemon starts it");
    } catch (IOException unfit) {
      return Diagnosis.bad("container", String.valueOf(unfit.getMessage()));
    }
  }

  static Optional<Diagnosis> exposure(LocalServer server) {
    try {
      return server.exposure().map(warning -> Diagnosis.look("ownership", warning));
    } catch (IOException unknown) {
      return Optional.of(Diagnosis.look("ownership", "not checked: " + unknown.getMessage()));
    }
  }

  static Diagnosis passwords(LocalSettings local) {
    try {
      SecretStore.read(local.secrets());
      return Diagnosis.ok("passwords", "all three exist; they must be the same on all data nodes");
    } catch (Refused refused) {
      return Diagnosis.bad("passwords", String.valueOf(refused.getMessage()));
    }
  }

  /** Checks whether another program uses the server's port, or will after the next boot. */
  static List<Diagnosis> port(int port, Path root, boolean running) {
    List<Diagnosis> findings = new ArrayList<>();
    if (!running) {
      PortChecks.refusal("0.0.0.0", port)
          .map(why ->
              Diagnosis.look(
                  "postgresql's port",
                  "%d is taken: %s. Unless Regent left that server running, stop it;"
                          .formatted(port, why)
                      + " ss -ltnp shows the process"))
          .ifPresent(findings::add);
    }
    DistributionCluster.startedOn(port, root).stream()
        .map(cluster ->
            Diagnosis.bad(
                "postgresql's port",
                "the distribution starts its own cluster %s on port %d, too; switch it off:"
                        .formatted(cluster.configuration(), port)
                    + " systemctl disable --now "
                    + cluster.service()))
        .forEach(findings::add);
    return findings.isEmpty()
        ? List.of(Diagnosis.ok("postgresql's port", port + " is this server's alone"))
        : findings;
  }

  static Diagnosis vip(VipSettings vip) {
    try {
      Optional<NetworkInterface> device =
          Optional.ofNullable(NetworkInterface.getByName(vip.device()));
      boolean up = device.isPresent() && device.get().isUp();
      return up
          ? Diagnosis.ok("vip", "%s has its device %s".formatted(vip.text(), vip.device()))
          : Diagnosis.bad(
              "vip",
              "there is no network device %s that is up, so this node cannot hold the VIP %s; name"
                      .formatted(vip.device(), vip.text())
                  + " another in vip.device: see ip address");
    } catch (SocketException unknown) {
      return Diagnosis.bad(
          "vip", "%s cannot be checked: %s".formatted(vip.device(), unknown.getMessage()));
    }
  }
}
