package dev.regent.protocol.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.Revision;
import dev.regent.protocol.report.NodeReport;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MessageTextTest {
  private static final List<String> WITH_SECRETS =
      List.of(
          "DETAIL:  The failed archive command was: upload -k hunter2 pg_wal/0001",
          "LOG:  parameter \"archive_command\" changed to \"upload -k hunter2 %p\"",
          "LOG:  invalid value for parameter \"app.signing\": \"hunter2\"",
          "FATAL:  recovery_end_command \"notify hunter2\": child process exited with exit code 1",
          "restore_command = 'fetch ''a b'' hunter2 %f'",
          "STATEMENT:  ALTER ROLE app\n\tWITH LOGIN\n\tENCRYPTED hunter2",
          "LOG:  duration: 1.5 ms  statement: SELECT login('hunter2')",
          "CONTEXT:  SQL statement \"SELECT login('hunter2')\"",
          "ALTER ROLE app PASSWORD 'it''s hunter2'",
          "alter role app password $x$hunter2$x$",
          "could not connect: host=db1 password=hunter2 user=app",
          "host=db1 password = 'a \\' hunter2' sslpassword=hunter2",
          "FATAL:  invalid connection string syntax: missing \"=\" after \"hunter2\"",
          "postgresql://app:p@hunter2@db1/orders",
          "host all all all ldap ldapbindpasswd=\"a hunter2\" radiussecrets=hunter2",
          "DETAIL:  Connection matched file \"/data/pg_hba.conf\" line 7: \"host x hunter2\"",
          "authentication option not in name=value format: hunter2",
          "sh: AWS_SECRET_ACCESS_KEY=hunter2 PGPASSWORD=hunter2 KEY=hunter2: not found",
          "backup: unknown option in --password hunter2 --repo1-cipher-pass=hunter2");

  @Test
  void warningsAndProblemsShowNoSecret() {
    assertThat(WITH_SECRETS)
        .allSatisfy(line -> {
          String text = "PostgreSQL did not start: " + line + "\nFATAL:  out of memory";
          String shown = new NodeReport.Warning("slow-start", text).message();
          assertThat(shown)
              .doesNotContain("hunter2")
              .startsWith("PostgreSQL did not start: ")
              .endsWith("\nFATAL:  out of memory");
          assertThat(new NodeReport.Problem(Revision.NONE, "failed", text, true).message())
              .isEqualTo(shown);
          assertThat(MessageText.forReaders(shown)).as("on the next node").isEqualTo(shown);
        });
  }

  @Test
  void ordinaryMessagesStayAsTheyAre() {
    assertThat(
            List.of(
                "FATAL:  password authentication failed for user \"regent_replication\"",
                "LOG:  archive command failed with exit code 1; see the log",
                "the guard refused token=2.4",
                "primary_conninfo = *** (postgresql.auto.conf, line 3): Regent sets it",
                "invalid value for parameter \"work_mem\": \"lots\"",
                "https://db1:7481/ui does not answer ann@example.org"))
        .allSatisfy(text -> assertThat(MessageText.forReaders(text)).isEqualTo(text));
  }

  @Test
  void aLongTextKeepsItsStartAndItsEndAndWholeCharacters() {
    for (String filler : List.of("x", "\u00fc", "\u20ac", "\ud83d\ude00", "password='", "://a:")) {
      String shown = MessageText.forReaders("start " + filler.repeat(50_000) + "\nend");
      assertThat(shown).startsWith("start ").endsWith("end");
      assertThat(MessageText.isWellFormed(shown)).isTrue();
      assertThat(shown.getBytes(StandardCharsets.UTF_8).length)
          .isLessThanOrEqualTo(Limit.MESSAGE_BYTES);
    }
  }

  @Test
  void durationsHaveOrdinaryUnits() {
    assertThat(
            LongStream.of(0, 250, 3400, 90_000, 300_000, 305_000, 9_000_000)
                .mapToObj(millis -> DurationFormat.of(Duration.ofMillis(millis))))
        .containsExactly("0 ms", "250 ms", "3.4 s", "90 s", "5 min", "5 min 5 s", "2 h 30 min");
  }

  @Test
  void aLongListNamesAFewAndCountsTheRest() {
    List<String> roles = IntStream.range(0, 2000).mapToObj(i -> "r" + i).toList();
    assertThat(MessageText.few(roles, ", ")).isEqualTo("r0, r1, r2, r3, r4, and 1995 more");
    assertThat(MessageText.few(roles.subList(0, 5), ", ")).isEqualTo("r0, r1, r2, r3, r4");
  }
}
