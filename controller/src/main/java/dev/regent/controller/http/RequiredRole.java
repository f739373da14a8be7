package dev.regent.controller.http;

import akka.http.javadsl.model.HttpRequest;
import dev.regent.config.settings.AccessRole;
import dev.regent.controller.http.patroni.Probe;
import dev.regent.controller.http.security.NodeAction;
import dev.regent.controller.http.view.SettingsView;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.command.BackupCommand;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.MajorUpgradeCommand;
import dev.regent.protocol.command.OrderCommand;
import dev.regent.protocol.state.Scheduled;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Defines the role that each route and each command requires.
 *
 * <ol>
 *   <li>Health checks and metrics need no role, because load balancers and monitoring systems have
 *       no credentials. The static files of the status page for browsers need none either, because
 *       they say nothing about the cluster.
 *   <li>Settings, {@code pg_hba.conf} rules and backup repositories may hold secrets, so they need
 *       {@link AccessRole#ADMIN}. The upgrade check, test notifications, and the list of the old
 *       data directories and unarchived WAL that a node retains need that role too.
 *   <li>For the paths below {@code /api/v1/node}, each {@link NodeAction} names its own role.
 *   <li>A command needs {@link AccessRole#OPERATOR} before its body is read, and then the role that
 *       this class gives for that command.
 *   <li>Every other read, including that of an unknown path, needs {@link AccessRole#READER}.
 * </ol>
 */
final class RequiredRole {
  private static final List<String> READING = List.of("GET", "HEAD", "OPTIONS");
  private static final String METRICS = "metrics";

  private RequiredRole() {}

  /** Returns the segments of the path, ignoring repeated slashes. */
  static List<String> segments(HttpRequest request) {
    return Arrays.stream(request.getUri().path().split("/", -1))
        .filter(segment -> !segment.isEmpty())
        .toList();
  }

  static Optional<AccessRole> by(HttpRequest request) {
    Optional<NodeAction> action = NodeAction.of(segments(request));
    if (action.isPresent()) {
      return action.get().role();
    }
    if (!READING.contains(request.method().name())) {
      boolean isCheck =
          segments(request).stream()
              .anyMatch(
                  List.of(BackupRoutes.CHECK, UpgradeRoute.PATH, NodeRoutes.KEPT, NodeRoutes.TEST)
                      ::contains);
      return Optional.of(isCheck ? AccessRole.ADMIN : AccessRole.OPERATOR);
    }
    List<String> segments = segments(request);
    String path = String.join("/", segments);
    boolean isPage = !segments.isEmpty() && segments.getFirst().equals(PageRoutes.UI);
    if (Probe.of(path).isPresent() || path.equals(METRICS) || isPage) {
      return Optional.empty();
    }
    return Optional.of(
        SettingsView.PATHS.contains(segments.getLast()) ? AccessRole.ADMIN : AccessRole.READER);
  }

  /**
   * Returns the role that a command requires. Routine commands, such as a switchover, a pause or a
   * backup, need an operator. Those that can lose writes, grant access, or change the cluster's
   * members or settings need an admin. Cancelling a scheduled command needs the same role as that
   * command, or an admin if this node does not know the command.
   *
   * @param scheduled the scheduled commands that this node knows of
   */
  static AccessRole by(Command command, List<Scheduled> scheduled) {
    return switch (command) {
      case Command.Try(var wanted) -> by(wanted, scheduled);
      case Command.Once once -> by(once.command(), scheduled);
      case Command.Schedule later -> by(later.command(), scheduled);
      case Command.Cancel cancel -> toCancel(cancel, scheduled);
      case Command _ when mayLoseCommits(command) -> AccessRole.ADMIN;
      case Command.Switchover _, Command.Failover _, Command.OfDrain _ -> AccessRole.OPERATOR;
      case Command.Pause _,
          Command.Resume _,
          Command.SetNode _,
          Command.SetZone _,
          BackupCommand.StartBackup _,
          BackupCommand.StartRestoreTest _,
          Command.RunTask _ ->
          AccessRole.OPERATOR;
      case Command.ConfirmFenced _,
          Command.ConfirmVoterGone _,
          Command.RecordFence _,
          Command.RecordHook _,
          Command.OfRestore _,
          MajorUpgradeCommand _,
          BackupCommand _,
          Command.SetMode _,
          Command.SetProfile _,
          Command.SetPooler _,
          Command.SetWitnessWal _,
          Command.Notify _,
          Command.AddNode _,
          Command.RemoveNode _,
          Command.SetVote _,
          Command.SetParameters _,
          Command.Signed _,
          OrderCommand _,
          Command.RecordSite _,
          Command.SetAccessRules _ ->
          AccessRole.ADMIN;
    };
  }

  private static boolean mayLoseCommits(Command command) {
    return (command instanceof Command.Failover failover && failover.acceptDataLoss())
        || (command instanceof Command.Resume resume && resume.acceptDataLoss().isPresent())
        || (command instanceof Command.RunTask task && task.kind() == NodeTask.Kind.COPY_IN_PLACE);
  }

  private static AccessRole toCancel(Command.Cancel cancel, List<Scheduled> scheduled) {
    return scheduled.stream()
        .filter(one -> one.operation().equals(cancel.operation()))
        .findFirst()
        .map(one -> by(one.command(), scheduled))
        .orElse(AccessRole.ADMIN);
  }
}
