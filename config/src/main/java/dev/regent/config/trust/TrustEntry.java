package dev.regent.config.trust;

import dev.regent.config.settings.AccessRole;
import dev.regent.config.settings.AccessToken;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.config.settings.NodeRole;
import dev.regent.config.settings.NodeSettings;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One fact in a {@link TrustList}. Of two entries with the same {@link #id}, the later one counts,
 * except that a {@link Rotation} never goes back to an earlier number or stage.
 */
public sealed interface TrustEntry {
  /** Returns the stored form: the kind, the subject and the values. No word contains a space. */
  List<String> words();

  default String id() {
    return String.join(" ", words().subList(0, 2));
  }

  /**
   * A machine that {@code regent invite} has added, or has put in the place of another.
   *
   * @param server its PostgreSQL server, if it is a data node
   * @param formerHosts the hosts of the earlier machines that had this node's name. If a
   *     configuration file gives the node one of these hosts, the file is out of date and this
   *     entry applies. If the file gives the node any other host, the file overrides this entry.
   */
  record Machine(
      NodeSettings node,
      DatabaseName database,
      Optional<DataNodeSettings> server,
      boolean votes,
      List<String> formerHosts)
      implements TrustEntry {
    @Override
    public List<String> words() {
      return text(
          "machine",
          node.id(),
          node.role(),
          node.host(),
          node.clusterPort(),
          node.httpPort(),
          node.httpsPort(),
          database,
          server.map(one -> one.endpoint().host()).orElse(""),
          server.map(one -> one.endpoint().port()).orElse(0),
          server.map(DataNodeSettings::priority).orElse(0),
          votes,
          String.join(",", formerHosts));
    }
  }

  /**
   * The key of a node.
   *
   * @param next a second valid key, which takes over when the first is revoked
   * @param rotation the number of the latest {@link Rotation} at the time when the newer of the
   *     keys was created
   */
  record Keys(NodeId node, KeyDigest current, Optional<KeyDigest> next, long rotation)
      implements TrustEntry {
    @Override
    public List<String> words() {
      return text("keys", node, current, next.map(KeyDigest::hex).orElse(""), rotation);
    }
  }

  /** Whether a node has been removed. The keys of a removed node are refused. */
  record Removal(NodeId node, boolean removed) implements TrustEntry {
    @Override
    public List<String> words() {
      return text("removal", node, removed);
    }
  }

  /** A key, token or client certificate that is refused for ever, even if a file lists it. */
  record Revocation(KeyDigest digest) implements TrustEntry {
    @Override
    public List<String> words() {
      return text("revocation", digest);
    }
  }

  /** An API token or a client certificate. */
  record Credential(String name, AccessToken token, boolean certificate) implements TrustEntry {
    /** The form of a credential's name. */
    public static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,39}");

    public Credential {
      Invariants.require(
          NAME.matcher(name).matches(),
          "a token's name is a letter followed by up to 39 letters, digits, _ or -");
    }

    @Override
    public List<String> words() {
      return text(
          "credential",
          name,
          token.role(),
          token.digest(),
          token.expires().map(Instant::toString).orElse(""),
          certificate);
    }
  }

  /**
   * A data node's signature of a new key of a data node, which proves that the signer has admitted
   * that key. With these endorsements, a node that was down can verify a list that is signed with a
   * key that it has never seen.
   *
   * @param signer the public key that made the signature, in base64
   */
  record Endorsement(KeyDigest key, String signer, String signature) implements TrustEntry {
    @Override
    public List<String> words() {
      return text("endorsement", key, signer, signature);
    }
  }

  /**
   * The latest order to replace the cluster's secrets.
   *
   * @param number identifies the rotation, and rises from one to the next
   * @param secrets identifies the new passwords and authority; empty until they have been made
   * @param graceEnds the time until which servers present certificates of the old authority
   */
  record Rotation(long number, RotationStage stage, String secrets, Instant graceEnds)
      implements TrustEntry {
    public Rotation at(RotationStage next) {
      return new Rotation(number, next, secrets, graceEnds);
    }

    @Override
    public List<String> words() {
      return text("rotation", "latest", number, stage, secrets, graceEnds);
    }
  }

  /**
   * A name or address by which clients reach a database cluster.
   *
   * @param database empty if the name has been removed
   */
  record ClientName(String name, Optional<DatabaseName> database) implements TrustEntry {
    @Override
    public List<String> words() {
      return text("client-name", name, database.map(DatabaseName::name).orElse(""));
    }
  }

  /**
   * An entry of a kind that only a newer release of Regent knows. It is kept and passed on, and has
   * no effect.
   */
  record Unknown(List<String> words) implements TrustEntry {}

  private static List<String> text(Object... values) {
    return Stream.of(values).map(Object::toString).toList();
  }

  /**
   * Reads what {@link #words} returned. Malformed words can cause a runtime exception, which {@link
   * TrustList#parse} takes as a sign of a damaged list.
   */
  static TrustEntry of(List<String> words) {
    String subject = words.get(1);
    return switch (words.getFirst()) {
      case "machine" -> machine(new NodeId(subject), words.listIterator(2));
      case "keys" ->
          new Keys(
              new NodeId(subject),
              new KeyDigest(words.get(2)),
              optional(words.get(3)).map(KeyDigest::new),
              Long.parseLong(words.get(4)));
      case "removal" -> new Removal(new NodeId(subject), Boolean.parseBoolean(words.get(2)));
      case "revocation" -> new Revocation(new KeyDigest(subject));
      case "credential" ->
          new Credential(
              subject,
              new AccessToken(
                  AccessRole.valueOf(words.get(2)),
                  words.get(3),
                  optional(words.get(4)).map(Instant::parse)),
              Boolean.parseBoolean(words.get(5)));
      case "endorsement" -> new Endorsement(new KeyDigest(subject), words.get(2), words.get(3));
      case "rotation" ->
          new Rotation(
              Long.parseLong(words.get(2)),
              RotationStage.valueOf(words.get(3)),
              words.get(4),
              Instant.parse(words.get(5)));
      case "client-name" -> new ClientName(subject, optional(words.get(2)).map(DatabaseName::new));
      default -> new Unknown(List.copyOf(words));
    };
  }

  private static Machine machine(NodeId name, Iterator<String> words) {
    IntSupplier number = () -> Integer.parseInt(words.next());
    var node =
        new NodeSettings(
            name,
            NodeRole.valueOf(words.next()),
            words.next(),
            number.getAsInt(),
            number.getAsInt(),
            number.getAsInt(),
            Optional.empty());
    DatabaseName database = new DatabaseName(words.next());
    Optional<String> host = optional(words.next());
    int port = number.getAsInt();
    int priority = number.getAsInt();
    return new Machine(
        node,
        database,
        host.map(one -> new DataNodeSettings(name, new Endpoint(one, port), priority)),
        Boolean.parseBoolean(words.next()),
        optional(words.next()).map(hosts -> List.of(hosts.split(",", -1))).orElse(List.of()));
  }

  private static Optional<String> optional(String word) {
    return word.isEmpty() ? Optional.empty() : Optional.of(word);
  }
}
