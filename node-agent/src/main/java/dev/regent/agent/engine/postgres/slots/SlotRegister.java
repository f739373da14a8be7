package dev.regent.agent.engine.postgres.slots;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.NodeId;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of the primary's logical slots, kept as the comment on Regent's own role. The comment
 * is replicated through the WAL, so a new primary has it even if its daemon never saw the old
 * primary.
 *
 * @param writer the primary that wrote the register
 * @param slots the users' logical slots, including invalidated ones
 * @param lost the slots that role changes have lost, until the operator dismisses them
 */
record SlotRegister(String writer, List<String> slots, List<String> lost) {
  private static final Pattern TEXT =
      Pattern.compile(
          "Logical slots on (\\S+): \\[([a-z0-9_, ]*)]; lost slots: \\[([a-z0-9_, ]*)]");

  static Optional<SlotRegister> read(SqlSession session) throws JobFailed {
    String comment =
        session.value(
            "SELECT shobj_description(?::regrole, 'pg_authid')", RolePasswords.SUPERUSER_ROLE);
    Matcher found = TEXT.matcher(comment);
    return found.matches()
        ? Optional.of(
            new SlotRegister(found.group(1), names(found.group(2)), names(found.group(3))))
        : Optional.empty();
  }

  private static List<String> names(String list) {
    return Arrays.stream(list.split("[, ]+")).filter(name -> !name.isEmpty()).toList();
  }

  /**
   * Writes the primary's current and lost slots to the register, if they have changed. The commit
   * does not wait for a standby.
   */
  static void update(SqlSession primary, NodeId self, Collection<String> lost) throws JobFailed {
    List<String> slots =
        primary
            .rows(
                "SELECT slot_name FROM pg_replication_slots WHERE ? AND slot_type = 'logical'"
                    + " AND confirmed_flush_lsn IS NOT NULL ORDER BY 1",
                UserSlot.OF_USERS)
            .stream()
            .map(List::getFirst)
            .toList();
    List<String> valid = lost.stream().filter(name -> name.matches("[a-z0-9_]+")).sorted().toList();
    Optional<SlotRegister> wanted =
        Optional.of(new SlotRegister(self.name(), slots, valid))
            .filter(_ -> !slots.isEmpty() || !valid.isEmpty());
    if (!wanted.equals(read(primary))) {
      primary.run(
          "COMMENT ON ROLE ? IS ?",
          Sql.identifier(RolePasswords.SUPERUSER_ROLE),
          wanted.map(SlotRegister::text).orElse(""));
    }
  }

  private String text() {
    return "Logical slots on %s: [%s]; lost slots: [%s]"
        .formatted(writer, String.join(", ", slots), String.join(", ", lost));
  }
}
