package dev.regent.agent.tool.importer;

import static dev.regent.agent.tool.importer.KeyMapping.Kind.IGNORED;
import static dev.regent.agent.tool.importer.KeyMapping.Kind.IMPORTED;
import static dev.regent.agent.tool.importer.KeyMapping.Kind.MANUAL;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Lists what became of every key of one Patroni member, in the order of the file.
 *
 * <p>A mistyped password can turn into a key: {@code {password: ab,cd}} has the key {@code cd}, and
 * YAML reads {@code {password:abcd}} as one key without a value. Keys without a value are therefore
 * left out, and keys that do not look like names are not shown.
 */
final class MemberReport {
  private static final Pattern NAME = Pattern.compile("[\\w-]{1,60}");

  /** Patroni's deepest keys are those of {@code bootstrap.dcs.postgresql.recovery_conf}. */
  private static final int MAX_DEPTH = 5;

  private final PatroniMember member;
  private final Map<String, KeyMapping> byValue = new HashMap<>();
  private final List<KeyMapping> lines = new ArrayList<>();

  private MemberReport(PatroniMember member) {
    this.member = member;
  }

  static List<KeyMapping> of(PatroniMember member, PatroniReplication replication)
      throws Unreadable {
    MemberReport report = new MemberReport(member);
    replication.fates().forEach(report::note);
    member.tags().fates().forEach(report::note);
    member.recovery().fates().forEach(report::note);
    report.noteRewind();
    report.noteHook(PatroniMember.ON_ROLE_CHANGE, "on-role-change");
    report.noteHook(PatroniMember.PRE_PROMOTE, "pre-promote");
    report.noteDirectory("postgresql.data_dir", "data-directory");
    report.noteDirectory("postgresql.bin_dir", "bin-directory");
    report.noteAddresses();
    member.file().root().entries().forEach((key, value) -> report.list("", key, value, 1));
    return report.lines;
  }

  private void note(KeyMapping fate) {
    byValue.put(fate.path(), fate);
  }

  private void noteHook(String path, String key) throws Unreadable {
    String source = noteOverridden(path);
    if (member.program(path).isEmpty()) {
      String text = "Regent calls an absolute path without arguments. Wrap it in a script and set ";
      note(new KeyMapping(source, MANUAL, text + "regent.node." + key));
    }
  }

  private void noteRewind() {
    for (String path :
        List.of("postgresql.use_pg_rewind", PatroniFile.DCS + ".postgresql.use_pg_rewind")) {
      if (!member.file().get(path).isTruthy()) {
        String text = "Regent rewinds an old primary by itself, and keeps its diverged WAL.";
        note(new KeyMapping(path, KeyMapping.Kind.UNSUPPORTED, text));
      }
    }
  }

  private void noteDirectory(String path, String key) throws Unreadable {
    String source = noteOverridden(path);
    if (member.file().text(path).filter(directory -> !directory.startsWith("/")).isPresent()) {
      note(
          new KeyMapping(source, MANUAL, "The path is relative. Make %s absolute.".formatted(key)));
    }
  }

  /**
   * Returns the key that supplies the value of a path. That is either the member's own key, or the
   * same key under {@code bootstrap.dcs}, Patroni's cluster-wide configuration. In the first case,
   * the cluster-wide key is noted as ignored.
   */
  private String noteOverridden(String path) {
    String source = member.file().source(path);
    if (source.equals(path)) {
      note(new KeyMapping(PatroniFile.DCS + "." + path, IGNORED, "The member's own section wins."));
    }
    return source;
  }

  private void noteAddresses() throws Unreadable {
    if (member.file().text("restapi.connect_address").isEmpty()) {
      note(new KeyMapping("restapi.listen", IMPORTED, "http-port"));
    }
    if (member.file().text("postgresql.connect_address").isEmpty()) {
      String text =
          "There is no connect_address. Check that the other nodes reach %s at %s:%d."
              .formatted(member.name(), member.host(), member.port());
      note(new KeyMapping("postgresql.listen", MANUAL, text));
    }
  }

  private void list(String prefix, String key, YamlValue value, int depth) {
    String path = prefix + (NAME.matcher(key).matches() ? key : "(key not shown)");
    if (List.of(PatroniParameters.LOCAL, PatroniParameters.DYNAMIC).contains(path)) {
      member.parameters().fates().stream()
          .filter(fate -> fate.path().startsWith(path))
          .forEach(lines::add);
    } else if (!value.entries().isEmpty() && depth < MAX_DEPTH) {
      value.entries().forEach((inner, child) -> list(path + ".", inner, child, depth + 1));
    } else if (value.isTruthy() || value.text().filter(text -> !text.isEmpty()).isPresent()) {
      lines.add(byValue.getOrDefault(path, KeyMappings.of(path)));
    }
  }
}
