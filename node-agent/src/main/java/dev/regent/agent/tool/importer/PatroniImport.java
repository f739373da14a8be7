package dev.regent.agent.tool.importer;

import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.check.ValueFormats;
import dev.regent.files.AtomicFile;
import dev.regent.files.Directories;
import dev.regent.files.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Converts the {@code patroni.yml} files of a cluster's members to Regent's configuration.
 *
 * <p>Nothing is written until every file has been read and Regent accepts the result, and no
 * existing file is changed. Patroni's credentials are not copied. PostgreSQL settings may hold
 * secrets, so they are never printed, and a file that has any is readable by its owner only.
 */
public final class PatroniImport {
  private final List<Output> outputs;
  private final List<KeyMapping> fates;

  private PatroniImport(List<Output> outputs, List<KeyMapping> fates) {
    this.outputs = outputs;
    this.fates = fates;
  }

  private record Output(String name, String text, boolean isPrivate) {}

  /**
   * Reads the members' files.
   *
   * @param witnesses additional nodes that only vote, as {@code NAME=HOST}
   */
  public static PatroniImport of(List<Path> paths, List<String> witnesses) throws Unreadable {
    List<PatroniFile> files = new ArrayList<>();
    for (Path path : paths) {
      files.add(PatroniFile.read(path));
    }
    List<YamlValue> dynamic =
        files.stream().map(file -> file.get(PatroniFile.DCS)).filter(YamlValue::isTruthy).toList();
    YamlValue dcs = dynamic.isEmpty() ? new YamlValue.Null() : dynamic.getFirst();
    List<PatroniMember> members = new ArrayList<>();
    for (PatroniFile file : files) {
      members.add(PatroniMember.of(file.withDynamicConfiguration(dcs)));
      Protections.requireKept(members.getLast());
    }
    PatroniReplication replication = replication(dcs, members);
    Set<KeyMapping> fates = new LinkedHashSet<>();
    for (PatroniMember member : members) {
      fates.addAll(MemberReport.of(member, replication));
    }
    if (dynamic.stream().anyMatch(other -> !other.equals(dcs))) {
      String text = "The files differ here. The first was used; check patronictl show-config.";
      fates.add(new KeyMapping(PatroniFile.DCS, KeyMapping.Kind.MANUAL, text));
    }
    return new PatroniImport(
        outputs(new ConfigurationText(scope(files), replication, members, witnesses(witnesses))),
        List.copyOf(fates));
  }

  private static PatroniReplication replication(YamlValue dcs, List<PatroniMember> members)
      throws Unreadable {
    long able = members.stream().filter(member -> !member.tags().isNeverSynchronous()).count();
    PatroniReplication replication =
        PatroniReplication.of(dcs, (int) able, Protections.requiredByParameters(members));
    Protections.requireStandbys(replication, members);
    Protections.requireSites(replication, members.getFirst().file());
    boolean hasStandby =
        members.stream().filter(member -> member.restrictions().mayConfirm()).count() > 1;
    return hasStandby ? replication.orDefault(dcs) : replication;
  }

  private static String scope(List<PatroniFile> files) throws Unreadable {
    PatroniFile first = files.getFirst();
    for (PatroniFile file : files) {
      if (!file.text("scope").equals(first.text("scope"))) {
        throw file.problem(
            "scope",
            "differs from that of %s; import one cluster at a time".formatted(first.file()));
      }
    }
    return PatroniMember.name(first.text("scope").orElse("cell"));
  }

  private static List<ConfigurationText.Witness> witnesses(List<String> options) throws Unreadable {
    List<ConfigurationText.Witness> witnesses = new ArrayList<>();
    for (String option : options) {
      String[] parts = option.split("=", 2);
      if (parts.length != 2
          || !PatroniMember.name(parts[0]).equals(parts[0])
          || !ValueFormats.isHost(parts[1])) {
        throw new Unreadable("--witness needs a node name and a host, such as w=10.0.0.9");
      }
      witnesses.add(new ConfigurationText.Witness(parts[0], parts[1]));
    }
    return witnesses;
  }

  private static List<Output> outputs(ConfigurationText text) throws Unreadable {
    List<Output> outputs = new ArrayList<>();
    outputs.add(new Output(ConfigurationText.SHARED_FILE, text.shared(), false));
    for (PatroniMember member : text.members()) {
      boolean hasSettings = !member.settings().isEmpty();
      outputs.add(new Output(fileOf(member.name()), text.dataNode(member), hasSettings));
    }
    for (ConfigurationText.Witness witness : text.witnesses()) {
      outputs.add(new Output(fileOf(witness.name()), ConfigurationText.witness(witness), false));
    }
    Set<String> names = new HashSet<>();
    for (Output output : outputs) {
      if (!names.add(output.name())) {
        throw new Unreadable(
            "two nodes would share %s; every node needs its own name".formatted(output.name()));
      }
    }
    return outputs;
  }

  /**
   * Returns the name of a node's configuration file. A node named "cell" or "cluster" gets a longer
   * suffix, because cell.conf and cluster.conf are the two possible names of the file that all
   * nodes share.
   */
  private static String fileOf(String node) {
    return node + (List.of("cell", "cluster").contains(node) ? ".node.conf" : ".conf");
  }

  /**
   * Returns what became of each key of Patroni's configuration, file by file. An outcome that is
   * the same for several files appears once.
   */
  public List<KeyMapping> fates() {
    return fates;
  }

  /**
   * Writes the shared file and one file per node, and returns their paths.
   *
   * @throws Unreadable if a file exists already, or if Regent would refuse the result
   */
  public List<Path> write(Path directory) throws Unreadable, IOException {
    for (Output output : outputs) {
      Path file = directory.resolve(output.name());
      if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
        throw new Unreadable(file + " already exists; choose another directory with --out");
      }
    }
    Directories.create(directory);
    Path draft = Files.createTempDirectory(directory, ".import");
    try {
      for (Output output : outputs) {
        Path file = draft.resolve(output.name());
        (output.isPrivate() ? AtomicFile.secret(file) : AtomicFile.of(file))
            .create(output.text(), Durability.DURABLE);
      }
      for (Output node : outputs.subList(1, outputs.size())) {
        requireValid(draft, node.name());
      }
      List<Path> written = new ArrayList<>();
      for (Output output : outputs) {
        written.add(Files.move(draft.resolve(output.name()), directory.resolve(output.name())));
      }
      Directories.syncParentOf(written.getFirst());
      return written;
    } finally {
      delete(draft);
    }
  }

  private static void requireValid(Path draft, String name) throws Unreadable {
    if (ConfigLoader.load(draft.resolve(name)) instanceof LoadResult.Invalid invalid) {
      throw new Unreadable(
          "nothing was written, because Regent would refuse the resulting configuration:\n"
              + invalid.message().replace(draft.toAbsolutePath() + "/", ""));
    }
  }

  private static void delete(Path draft) throws IOException {
    try (Stream<Path> left = Files.list(draft)) {
      for (Path file : left.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(draft);
  }
}
