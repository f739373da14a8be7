package dev.regent.agent.cli;

import dev.regent.agent.cli.Change.Field;
import java.util.List;
import java.util.stream.Stream;

/** All commands that change something. */
final class ChangeCommands {
  private static final Field TARGET =
      new Field(
          Option.value("--target", "NODE", "the new primary; default: the best standby"),
          "target",
          false);
  private static final Field IMMEDIATE =
      new Field(
          Option.flag(
              "--immediate",
              "if the primary does not stop in time, stop it hard instead of giving up"),
          "immediate",
          false);
  private static final Field ACCEPT_DATA_LOSS =
      new Field(
          Option.flag(
              "--accept-data-loss",
              "fail over even if acknowledged writes are lost; the history names you"),
          "acceptDataLoss",
          false);
  private static final Field REVOKED =
      new Field(
          Option.value("--node", "NODE", "the revoked primary's node, which is off"), "node", true);
  private static final Field VOTER =
      new Field(
          Option.value("--node", "NODE", "the node whose old journal is gone for good"),
          "node",
          true);

  private static final Field MODE =
      new Field(
          Option.value(
              "--mode", "MODE", "performance, availability or protection; default: as it is"),
          "mode",
          false);
  private static final Field CONFIRMATIONS =
      new Field(
          Option.value(
              "--confirmations",
              Change.NUMBER,
              "how many standbys confirm each write; default: as it is"),
          "confirmations",
          false);

  private static final Field OPERATION =
      new Field(Option.value("--operation", "ID", "as status names it"), "operation", true);
  private static final Field NEW_NODE = node("the new node, whose daemon runs");
  private static final Field OLD_NODE = node("the standby or witness that goes");
  private static final Field SOME_NODE = node("the node");
  private static final Field VOTE =
      new Field(Option.flag("--vote", "it votes, too; a witness always does"), "vote", false);

  private static final Field PRIORITY =
      new Field(
          Option.value(
              "--priority", Change.NUMBER, "of nodes that are equally far the highest takes over"),
          "priority",
          false);
  private static final Field NEVER_PRIMARY =
      tag("--never-primary", "neverPrimary", "it does not take over, and confirms no writes");
  private static final Field NEVER_SYNCHRONOUS =
      tag("--never-synchronous", "neverSynchronous", "no write waits for it");
  private static final Field NO_READERS =
      tag("--no-readers", "noReaders", "load balancers send no readers there");
  private static final Field MAINTENANCE =
      tag("--maintenance", "maintenance", "a person works on it: Regent leaves it alone");

  private static final Field FOLLOWS =
      new Field(
          Option.value(
              "--follows",
              "NODE",
              "the standby that it streams from; primary: from whoever that is"),
          "follows",
          false);
  private static final Field DELAY =
      new Field(
          Option.value(
              "--delay", "TIME", "how late it applies what it receives, as 30m or 1h; 0: at once"),
          "delay",
          false);

  private ChangeCommands() {}

  private static Field node(String help) {
    return new Field(Option.value("--node", "NODE", help), "node", true);
  }

  static List<SubCommand> all(Consent consent) {
    return Stream.of(primary(), protection(), members(), nodes(), confirmations())
        .flatMap(changes -> changes)
        .<SubCommand>map(change -> new ChangeCommand(change, consent))
        .toList();
  }

  private static Stream<Change> primary() {
    return Stream.of(
        new Change(
            "switchover",
            "hands the primary over, losing nothing",
            "Stops the primary in order and promotes a standby that has all of its WAL.",
            Goal.OTHER_PRIMARY,
            List.of(TARGET, IMMEDIATE)),
        new Change(
            "failover",
            "gives the present primary up now",
            "Revokes the primary and promotes the best standby. Refused when no standby surely\n"
                + "holds every acknowledged write, unless the loss is accepted.",
            Goal.NEW_PRIMARY,
            List.of(TARGET, ACCEPT_DATA_LOSS)),
        new Change(
            "pause",
            "no automatic role change from now on",
            "For maintenance by hand. PostgreSQL goes on, and nobody watches over it.",
            Goal.PAUSED,
            List.of()),
        new Change(
            "resume",
            "ends a pause",
            "Regent takes the running PostgreSQL over again.",
            Goal.PRIMARY,
            List.of()),
        new Change(
            "cancel",
            "takes back a command that was given with --at",
            "regent status lists the commands that wait for their time.",
            Goal.NONE,
            List.of(OPERATION)));
  }

  private static Stream<Change> protection() {
    return Stream.of(
        new Change(
            "set-mode",
            "changes what an acknowledged write is worth",
            "Changes mode and confirmations of the running database, without an outage. From then\n"
                + "on they stand in the ledger, whatever the nodes' files say.",
            Goal.MODE,
            List.of(MODE, CONFIRMATIONS)));
  }

  private static Stream<Change> members() {
    return Stream.of(
        new Change(
            "add-node",
            "adds a standby or a witness to the running database",
            "The new node's daemon runs, with a file that names this cell's nodes and itself. A\n"
                + "standby is copied from the primary. From then on the ledger says who belongs"
                + " to\n"
                + "the database, whatever the nodes' files say.",
            Goal.MEMBER,
            List.of(NEW_NODE, VOTE)),
        new Change(
            "remove-node",
            "removes a standby or a witness for good",
            "First nobody counts on it any more, then its PostgreSQL stops. Its data stay there.",
            Goal.GONE,
            List.of(OLD_NODE)),
        new Change(
            "give-vote",
            "lets a standby vote",
            "The node counts for every majority from then on.",
            Goal.NONE,
            List.of(SOME_NODE)),
        new Change(
            "take-vote",
            "lets a standby vote no more",
            "The node stays a standby that can take over.",
            Goal.NONE,
            List.of(SOME_NODE)));
  }

  private static Stream<Change> nodes() {
    return Stream.of(
        new Change(
            "set-node",
            "says what a data node may do",
            "What is not named stays as it is. In maintenance nothing is done to the node's\n"
                + "PostgreSQL, and nobody counts on it.",
            Goal.NONE,
            List.of(
                SOME_NODE,
                PRIORITY,
                NEVER_PRIMARY,
                NEVER_SYNCHRONOUS,
                NO_READERS,
                MAINTENANCE,
                FOLLOWS,
                DELAY)),
        new Change(
            "reinit",
            "copies a standby anew",
            "Its present data directory stays beside the new one until that streams.",
            Goal.TASK,
            List.of(
                node("the standby"),
                new Field(
                    Option.value("--from", "NODE", "whom to copy; default: the primary"),
                    "from",
                    false))),
        new Change(
            "reload",
            "has PostgreSQL read its configuration files",
            "Regent's own settings and pg_hba.conf need no such command.",
            Goal.NONE,
            List.of(
                new Field(
                    Option.value("--node", "NODE", "only there; default: all data nodes"),
                    "node",
                    false))));
  }

  private static Field tag(String option, String name, String help) {
    return new Field(Option.value(option, Change.YES_NO, help), name, false);
  }

  private static Stream<Change> confirmations() {
    return Stream.of(
        new Change(
            "confirm-fenced",
            "confirms that a revoked primary's machine is off",
            "Lets a failover go on without waiting for the lease of a machine that you know to be"
                + " off.\nIf it is not off, two nodes may be writable.",
            Goal.PRIMARY,
            List.of(REVOKED)),
        new Change(
            "confirm-voter-gone",
            "confirms that a voter's old journal is gone",
            "Lets a node vote again with a new journal. If the old one still runs somewhere,\n"
                + "two majorities are possible.",
            Goal.NONE,
            List.of(VOTER)));
  }
}
