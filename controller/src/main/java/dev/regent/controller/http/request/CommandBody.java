package dev.regent.controller.http.request;

import dev.regent.config.settings.check.IpAddresses;
import dev.regent.config.settings.check.ValueFormats;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.Zone;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.DrainCommand;
import dev.regent.protocol.command.MajorUpgradeCommand;
import dev.regent.protocol.pooler.PoolerPlan;
import dev.regent.protocol.witness.WitnessPlan;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Parses the body of a command. An unknown field is refused, not ignored. */
public final class CommandBody {
  private CommandBody() {}

  /** A command, or everything that is wrong with the body. */
  public sealed interface Parsed {
    /** The command is well formed. The leader decides whether it can be carried out. */
    record Good(Command command) implements Parsed {}

    /** One sentence for each problem. */
    record Bad(List<String> problems) implements Parsed {}
  }

  /** The commands, each with its path. */
  public enum Verb {
    SWITCHOVER("switchover"),
    FAILOVER("failover"),
    PAUSE("pause"),
    RESUME("resume"),
    CONFIRM_FENCED("confirm-fenced"),
    CONFIRM_VOTER_GONE("confirm-voter-gone"),
    SET_MODE("set-mode"),
    SET_PROFILE("set-profile"),
    ENABLE_POOLER("enable-pooler"),
    DISABLE_POOLER("disable-pooler"),
    ENABLE_WITNESS_WAL("enable-witness-wal"),
    DISABLE_WITNESS_WAL("disable-witness-wal"),
    ADD_NODE("add-node"),
    REMOVE_NODE("remove-node"),
    GIVE_VOTE("give-vote"),
    TAKE_VOTE("take-vote"),
    SET_NODE("set-node"),
    DRAIN("drain"),
    UNDRAIN("undrain"),
    RESTART("restart"),
    REINIT("reinit"),
    RELOAD("reload"),
    SETTINGS("settings"),
    ACCESS_RULES("access-rules"),
    BACKUP("backup"),
    BACKUP_SETUP("backup-setup"),
    RESTORE_TEST("restore-test"),
    RESTORE("restore"),
    ACCEPT_RESTORE("accept-restore"),
    DISCARD_RESTORE("discard-restore"),
    UPGRADE_POSTGRES("upgrade-postgres"),
    ABORT_UPGRADE("abort-upgrade"),
    SWITCH_UPGRADE("switch-upgrade"),
    FINISH_UPGRADE("finish-upgrade"),
    ADD_WEBHOOK("add-webhook"),
    REMOVE_WEBHOOK("remove-webhook"),
    CANCEL("cancel");

    private final String path;

    Verb(String path) {
      this.path = path;
    }

    public static Optional<Verb> of(String path) {
      return Arrays.stream(values()).filter(verb -> verb.path.equals(path)).findFirst();
    }
  }

  /** Parses a body. The command records the caller's name and how the caller was authenticated. */
  public static Parsed parse(Verb verb, byte[] body, Caller caller) {
    return switch (JsonBody.parse(body)) {
      case JsonBody.Valid(var fields) -> read(verb, new BodyFields(fields, caller));
      case JsonBody.Invalid(var problem) -> new Parsed.Bad(List.of(problem));
    };
  }

  private static Parsed read(Verb verb, BodyFields fields) {
    Command now = command(verb, fields);
    Command wanted =
        fields.instant("at").<Command>map(at -> new Command.Schedule(now, at)).orElse(now);
    Command command = fields.flag("dryRun") ? new Command.Try(wanted) : wanted;
    List<String> problems = fields.problems();
    return problems.isEmpty() ? new Parsed.Good(command) : new Parsed.Bad(problems);
  }

  private static Command command(Verb verb, BodyFields fields) {
    return switch (verb) {
      case SWITCHOVER -> switchover(fields);
      case FAILOVER -> failover(fields);
      case PAUSE -> new Command.Pause(fields.by());
      case CANCEL -> new Command.Cancel(fields.revision("operation"), fields.by());
      case RESUME -> resume(fields);
      case CONFIRM_FENCED -> new Command.ConfirmFenced(fields.node("node"), fields.by());
      case CONFIRM_VOTER_GONE -> new Command.ConfirmVoterGone(fields.node("node"), fields.by());
      case RESTORE -> RestoreBody.start(fields, Instant.now());
      case ACCEPT_RESTORE -> RestoreBody.accept(fields);
      case DISCARD_RESTORE -> new Command.DiscardRestore(fields.by());
      case UPGRADE_POSTGRES -> UpgradeBodies.start(fields);
      case ABORT_UPGRADE -> new MajorUpgradeCommand.AbortUpgrade(fields.by());
      case SWITCH_UPGRADE -> UpgradeBodies.startSwitch(fields);
      case FINISH_UPGRADE -> new MajorUpgradeCommand.KeepUpgrade(fields.by());
      case BACKUP -> BackupBodies.start(fields);
      case BACKUP_SETUP -> BackupBodies.setup(fields);
      case RESTORE_TEST -> BackupBodies.test(fields);
      case ADD_WEBHOOK -> WebhookBodies.add(fields);
      case REMOVE_WEBHOOK -> WebhookBodies.remove(fields);
      case SET_NODE -> setNode(fields);
      case DRAIN, UNDRAIN -> drain(verb, fields);
      case RESTART -> restart(fields);
      case REINIT -> reinit(fields);
      case RELOAD -> reload(fields);
      case SETTINGS -> settings(fields);
      case ACCESS_RULES -> new Command.SetAccessRules(fields.lines("rules"), fields.by());
      case SET_MODE -> mode(fields);
      case SET_PROFILE -> new Command.SetProfile(fields.profile("profile"), fields.by());
      case ENABLE_POOLER -> enablePooler(fields);
      case DISABLE_POOLER -> new Command.SetPooler(Optional.empty(), fields.by());
      case ENABLE_WITNESS_WAL -> enableWitnessWal(fields);
      case DISABLE_WITNESS_WAL -> new Command.SetWitnessWal(Optional.empty(), fields.by());
      case ADD_NODE -> addNode(fields);
      case REMOVE_NODE -> new Command.RemoveNode(fields.node("node"), fields.by());
      case GIVE_VOTE -> new Command.SetVote(fields.node("node"), true, fields.by());
      case TAKE_VOTE -> new Command.SetVote(fields.node("node"), false, fields.by());
    };
  }

  private static Command resume(BodyFields fields) {
    return new Command.Resume(
        fields.by(), Optional.of(fields.flag("acceptDataLoss")).filter(is -> is));
  }

  private static Command switchover(BodyFields fields) {
    Optional<NodeId> target = fields.optionalNode("target");
    Optional<Zone> zone = fields.parsed("zone", Zone::parse, Zone.ALLOWED);
    fields.require(target.isEmpty() || zone.isEmpty(), "name a target or a zone, but not both");
    return new Command.Switchover(target, fields.flag("immediate"), fields.by(), zone);
  }

  private static Command drain(Verb verb, BodyFields fields) {
    Optional<NodeId> node = fields.optionalNode("node");
    Optional<Zone> zone = fields.parsed("zone", Zone::parse, Zone.ALLOWED);
    fields.require(node.isPresent() != zone.isPresent(), "name either a node or a zone");
    return verb == Verb.DRAIN
        ? new DrainCommand.Drain(node, zone, fields.by())
        : new DrainCommand.Undrain(node, zone, fields.by());
  }

  private static Command failover(BodyFields fields) {
    return new Command.Failover(
        fields.optionalNode("target"), fields.flag("acceptDataLoss"), fields.by());
  }

  private static Command reload(BodyFields fields) {
    return new Command.RunTask(
        fields.optionalNode("node"), NodeTask.Kind.RELOAD, Optional.empty(), fields.by());
  }

  private static Command settings(BodyFields fields) {
    return new Command.SetParameters(fields.texts("set"), fields.names("reset"), fields.by());
  }

  private static Command mode(BodyFields fields) {
    return new Command.SetMode(fields.mode("mode"), fields.number("confirmations"), fields.by());
  }

  private static Command enablePooler(BodyFields fields) {
    int port = fields.number("port").orElse(PoolerPlan.DEFAULT_PORT);
    Optional<String> address =
        fields.parsed(
            "address",
            text -> text.equals("none") ? Optional.of(text) : IpAddresses.withPrefix(text),
            ValueFormats.VIP_ALLOWED + ", or none");
    Optional<Boolean> removes = address.filter("none"::equals).map(_ -> true);
    var plan =
        new PoolerPlan(port, fields.number("poolSize"), address.filter(_ -> removes.isEmpty()));
    return new Command.SetPooler(
        Optional.of(plan),
        removes,
        fields.by(),
        Optional.of(fields.flag("acceptOutdated")).filter(is -> is));
  }

  private static Command enableWitnessWal(BodyFields fields) {
    var plan =
        new WitnessPlan(
            fields.node("node"),
            fields.number("port").orElse(WitnessPlan.DEFAULT_PORT),
            fields
                .number("maxMegabytes")
                .map(megabytes -> (long) megabytes << 20)
                .orElse(WitnessPlan.LARGEST_BYTES));
    return new Command.SetWitnessWal(Optional.of(plan), fields.by());
  }

  private static Command reinit(BodyFields fields) {
    return new Command.RunTask(
        Optional.of(fields.node("node")),
        fields.flag("inPlace") ? NodeTask.Kind.COPY_IN_PLACE : NodeTask.Kind.COPY,
        fields.optionalNode("from"),
        fields.by());
  }

  private static Command restart(BodyFields fields) {
    return new Command.RunTask(
        Optional.of(fields.node("node")), NodeTask.Kind.RESTART, Optional.empty(), fields.by());
  }

  private static Command addNode(BodyFields fields) {
    return new Command.AddNode(
        fields.node("node"),
        fields.flag("vote"),
        fields.by(),
        fields.parsed("zone", Zone::parse, Zone.ALLOWED));
  }

  private static Command setNode(BodyFields fields) {
    Command.SetNode tags = tags(fields);
    Optional<String> zone =
        fields.parsed(
            "zone",
            text -> text.equals(Zone.NONE) ? Optional.of(text) : Zone.parse(text).map(Zone::name),
            Zone.ALLOWED);
    if (zone.isEmpty()) {
      return tags;
    }
    fields.require(
        fields.hasOnly("node", "zone", "by", "at", "dryRun"),
        "field zone cannot be combined with other options of the node; use two commands");
    return new Command.SetZone(tags.node(), zone.flatMap(Zone::parse), tags.by());
  }

  private static Command.SetNode tags(BodyFields fields) {
    return new Command.SetNode(
        fields.node("node"),
        fields.number("priority"),
        fields.optionalFlag("neverPrimary"),
        fields.optionalFlag("neverSynchronous"),
        fields.optionalFlag("noReaders"),
        fields.optionalFlag("maintenance"),
        fields.optionalNode("follows"),
        fields.time("delay", NodeTags.LONGEST_DELAY),
        fields.by());
  }
}
