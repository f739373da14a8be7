package dev.regent.agent.daemon.security;

import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.engine.postgres.layout.Authorities;
import dev.regent.agent.engine.postgres.layout.Passwords;
import dev.regent.agent.engine.postgres.layout.PgBouncerAccess;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.service.trust.secrets.RotationFile;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.settings.local.PgBouncer;
import dev.regent.config.settings.local.SecretFiles;
import dev.regent.controller.tls.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the node's secrets. Passwords must match on all data nodes, so none is generated here. */
public final class SecretStore {
  private SecretStore() {}

  /**
   * Reads the passwords of Regent's three roles.
   *
   * @throws Refused naming every file that is missing or empty, and how to create it
   */
  public static RolePasswords read(SecretFiles files) throws Refused {
    List<String> missing = new ArrayList<>();
    List<String> values = new ArrayList<>();
    Stream.of(
            files.agentPasswordFile(), files.replicationPasswordFile(), files.rewindPasswordFile())
        .forEach(file -> readOne(file, values, missing));
    if (!missing.isEmpty()) {
      throw new Refused(
          "password files are missing or empty: %s; create them once (for example with: umask 077;"
                  .formatted(String.join(", ", missing))
              + " head -c 24 /dev/urandom | base64 > FILE) and copy them, the same on all data"
              + " nodes");
    }
    return new RolePasswords(values.get(0), values.get(1), values.get(2));
  }

  /**
   * Reads the password with which Regent logs in to these PgBouncers. If the password is missing,
   * the node still runs, but neither pauses nor notifies them.
   */
  public static PgBouncerAccess pgbouncer(List<PgBouncer> all, SecretFiles files) {
    List<String> missing = new ArrayList<>();
    List<String> values = new ArrayList<>();
    readOne(files.pgbouncerPasswordFile(), values, missing);
    if (missing.isEmpty()) {
      return new PgBouncerAccess(all, values.getFirst());
    }
    String problem =
        ("Regent does not pause or notify PgBouncer, because its password file is missing or empty:"
                + " %s; write the password of the user regent_pgbouncer to it, and restart the"
                + " daemon")
            .formatted(missing.getFirst());
    return new PgBouncerAccess(List.of(), "", Optional.of(problem));
  }

  /**
   * Reads the cluster's certificate authority. Returns nothing on a witness, or if the cluster has
   * none.
   *
   * @throws Refused if a data node lacks it
   */
  public static Optional<Authority> authority(LoadResult.Loaded settings) throws Refused {
    if (settings.local().postgres().isEmpty()
        || settings.cluster().security().filter(ClusterSecurity::hasAuthority).isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(Authority.read(Path.of(settings.local().secrets().directory())));
    } catch (IOException unusable) {
      throw new Refused(String.valueOf(unusable.getMessage()), unusable);
    }
  }

  /**
   * Reads the current passwords, together with the previous or upcoming ones of a password
   * rotation.
   */
  public static Passwords passwords(SecretFiles files) throws Refused {
    Passwords passwords = new Passwords(read(files));
    try {
      passwords.use(passwords.current(), new RotationFile(files).otherPasswords());
    } catch (IOException unusable) {
      throw new Refused(Failure.describe(unusable), unusable);
    }
    return passwords;
  }

  /**
   * Reads the current {@link #authority}, together with the second certificate authority that
   * exists during a rotation.
   */
  public static Optional<Authorities> authorities(LoadResult.Loaded settings) throws Refused {
    Optional<Authority> current = authority(settings);
    try {
      return current.isEmpty()
          ? Optional.empty()
          : Optional.of(new RotationFile(settings.local().secrets()).authorities(current.get()));
    } catch (IOException unusable) {
      throw new Refused(Failure.describe(unusable), unusable);
    }
  }

  private static void readOne(String file, List<String> values, List<String> missing) {
    try {
      String value = Files.readString(Path.of(file)).strip();
      if (value.isEmpty()) {
        missing.add(file);
      }
      values.add(value);
    } catch (IOException unreadable) {
      missing.add(file);
    }
  }
}
