package dev.regent.agent.engine.postgres.layout;

import dev.regent.config.settings.PostgresTls;
import dev.regent.controller.tls.Authority;
import dev.regent.files.AtomicFile;
import dev.regent.files.Directories;
import dev.regent.files.Durability;
import dev.regent.protocol.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The security settings of a server in a cluster with a certificate authority.
 *
 * @param state a directory that survives a reboot, and that PostgreSQL's user cannot write
 * @param names the node's host and the VIPs, which its certificate lists besides the client names
 * @param isDataNode tests whether an endpoint is a data node. It uses this node's configuration and
 *     not the ledger, because a compromised witness could have written to the ledger.
 */
public record ServerSecurity(
    PostgresTls tls,
    Authorities authorities,
    Path state,
    List<String> names,
    Predicate<Endpoint> isDataNode) {
  private static final Logger LOG = LoggerFactory.getLogger(ServerSecurity.class);
  private static final String CERTIFICATE = "server.pem";
  private static final String CLIENT_NAMES = "client-names";

  /**
   * Returns the server's key and certificate in PEM, after issuing them if necessary. If issuing
   * fails, it returns the previous ones.
   */
  public String issueCertificate() throws IOException {
    writeRootCertificate();
    Path kept = state.resolve(CERTIFICATE);
    try {
      requireCurrentCertificate();
    } catch (IOException failed) {
      if (!Files.exists(kept)) {
        throw failed;
      }
      LOG.warn("PostgreSQL keeps its last certificate: {}", failed.getMessage());
    }
    return Files.readString(kept);
  }

  /**
   * Issues the server's certificate, unless the current certificate authority has already issued
   * one for the same names.
   */
  public void requireCurrentCertificate() throws IOException {
    authority().issueForEver(state.resolve(CERTIFICATE), allNames());
  }

  /**
   * Stores the client names for certificates that are issued later, and returns whether they have
   * changed. They are kept on disk, because a starting daemon needs them before it has read the
   * ledger.
   */
  public boolean keepClientNames(List<String> clientNames) throws IOException {
    boolean hasChanged = !clientNames.equals(clientNames());
    if (hasChanged) {
      AtomicFile.of(Directories.create(state).resolve(CLIENT_NAMES))
          .write(String.join("\n", clientNames), Durability.DURABLE);
    }
    return hasChanged;
  }

  private List<String> clientNames() throws IOException {
    Path kept = state.resolve(CLIENT_NAMES);
    return Files.exists(kept) ? Files.readAllLines(kept) : List.of();
  }

  private List<String> allNames() throws IOException {
    return Stream.concat(names.stream(), clientNames().stream().filter(one -> !names.contains(one)))
        .toList();
  }

  /**
   * Returns the file with the authorities' certificates for the daemon's own connections.
   * PostgreSQL's user cannot replace this file.
   */
  public Path rootCertificate() {
    return state.resolve("authority.crt");
  }

  public void writeRootCertificate() throws IOException {
    Directories.create(state);
    AtomicFile.of(rootCertificate()).write(authorities.certificates(), Durability.DURABLE);
  }

  /**
   * Issues a new certificate if the present one is valid from a date before 1970, which some
   * clients reject. Returns whether it did.
   */
  public boolean correctCertificate() {
    try {
      return authority().correctIssued(state.resolve(CERTIFICATE), allNames());
    } catch (IOException failed) {
      LOG.warn("PostgreSQL keeps its last certificate: {}", failed.getMessage());
      return false;
    }
  }

  /** The key and certificate in PEM with which this node's pooler logs in to PostgreSQL. */
  public String poolerCertificate() throws IOException {
    Path kept = state.resolve("pooler.pem");
    authority().issueToClient(kept, RolePasswords.POOLER_ROLE);
    return Files.readString(kept);
  }

  /** The server's key and certificate as they were last issued. */
  public Optional<String> lastCertificate() throws IOException {
    Path kept = state.resolve(CERTIFICATE);
    return Files.exists(kept) ? Optional.of(Files.readString(kept)) : Optional.empty();
  }

  /**
   * Returns the certificate authority that signs new certificates. During a rotation, a second one
   * is trusted too.
   */
  public Authority authority() {
    return authorities.current();
  }
}
