package dev.regent.controller.http.request;

import dev.regent.controller.http.backup.RepositoryCheck;
import dev.regent.protocol.backup.BackupPlan;
import dev.regent.protocol.backup.BackupSchedule;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.command.BackupCommand;
import dev.regent.protocol.command.Command;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the bodies of the requests about backups. */
public final class BackupBodies {
  private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");
  private static final Pattern PLACE =
      Pattern.compile("(/|(s3|azure|gc?s|sftp)://)\\p{Graph}{1,400}");
  private static final Pattern STANZA = Pattern.compile("\\w[\\w-]{0,62}");

  private BackupBodies() {}

  static Command start(BodyFields fields) {
    return new BackupCommand.StartBackup(
        fields.word("type", BackupType.class).orElse(BackupType.INCREMENTAL), fields.by());
  }

  static Command setup(BodyFields fields) {
    BackupSchedule usual = BackupSchedule.standard(Instant.now().truncatedTo(ChronoUnit.SECONDS));
    BackupSchedule schedule =
        new BackupSchedule(
            fields.time("every", BackupSchedule.LONGEST).orElse(usual.every()),
            fields.time("fullEvery", BackupSchedule.LONGEST).orElse(usual.fullEvery()),
            fields.instant("startAt").orElse(usual.anchor()),
            fields.time("retention", BackupSchedule.LONGEST).orElse(usual.retention()));
    return new BackupCommand.ConfigureBackups(
        new BackupPlan(id(fields), place(fields), stanza(fields), schedule), fields.by());
  }

  static Command test(BodyFields fields) {
    Optional<Duration> every = fields.time("every", BackupSchedule.LONGEST);
    return every.isPresent()
        ? new BackupCommand.ScheduleRestoreTests(every.get(), fields.by())
        : new BackupCommand.StartRestoreTest(fields.by());
  }

  public static RepositoryCheck check(BodyFields fields) {
    return new RepositoryCheck(
        fields.word("step", RepositoryCheck.Step.class).orElse(RepositoryCheck.Step.FIRST),
        id(fields),
        place(fields),
        stanza(fields),
        fields.lines("options").orElse(""));
  }

  private static String id(BodyFields fields) {
    return fields.required("id", ID, "32 hexadecimal digits");
  }

  private static String place(BodyFields fields) {
    return fields.required(
        "repository", PLACE, "an absolute directory or an s3, azure, gcs or sftp address");
  }

  private static String stanza(BodyFields fields) {
    return fields.required("stanza", STANZA, "1 to 63 letters, digits, underscores or hyphens");
  }
}
