package dev.regent.agent.cli.command.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Cli;
import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.command.Prompt;
import dev.regent.agent.tool.setup.MachineService;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the errors for wrong answers, which come before setup changes anything. */
class SetupCommandTest {
  private static final String NOT_HERE = "--host=203.0.113.77";

  @TempDir Path directory;

  private Cli.Run run(String input, String... words) {
    return Cli.run(
        new SetupCommand(new Prompt(new BufferedReader(new StringReader(input))), directory),
        directory,
        Stream.concat(Stream.of("--config=node.conf"), Stream.of(words)).toArray(String[]::new));
  }

  private void assertRefused(String why, String input, String... words) {
    Cli.Run run = run(input, words);
    assertThat(run.err()).contains(why);
    assertThat(run.code()).isEqualTo(ExitCodes.USAGE);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void anUnansweredQuestionNamesItsOption() {
    assertRefused("--database NAME is required", "", "--name=a");
    assertRefused("--vip ADDRESS is required", "orders\n", "--name=a");
  }

  @Test
  void aWrongAnswerIsRefusedWithWhatIsExpected() {
    assertRefused("database name", "my orders!\n", "--name=a");
    assertRefused("as 10.0.0.100/24, or none; got: 10.0.0.100", "orders\n10.0.0.100\n", "--name=a");
    assertRefused("or none; got: 10.0.0.300/24", "orders\n10.0.0.300/24\n", "--name=a", NOT_HERE);
    assertRefused("203.0.113.77 is not an address of this", "orders\nnone\n", "--name=a", NOT_HERE);
    assertRefused("the join token is invalid", "4f2k\n", "--name=b", "--join=127.0.0.1");
  }

  @Test
  void anAddressForThePoolerIsCheckedBeforeAnythingIsDone() {
    Map.of(
            "10.0.0.101", "must be a unicast address with its prefix length",
            "10.0.0.100/24", "must differ from the VIP",
            "127.0.0.1/8", "is an address of this machine",
            "203.0.113.77/24", "no network device is in the subnet of 203.0.113.77/24")
        .forEach((address, why) ->
            assertRefused(
                why,
                "orders\n10.0.0.100/24\n",
                "--name=a",
                "--host=127.0.0.1",
                "--pooler-address=" + address));
  }

  @Test
  void optionsForABackupAreCheckedFirst() {
    String from = "--from-backup";
    String place = "--repository=/mnt/backups";
    assertRefused("--clone needs --from-backup", "", "--clone");
    assertRefused("needs --repository", "", from, "--clone");
    assertRefused("either --original-gone", "", from, place);
    assertRefused("either --original-gone", "", from, place, "--clone", "--original-gone");
    assertRefused("a time with its zone", "", from, place, "--clone", "--to=2027-01-31T14:04");
    assertRefused("is for the first machine", "", from, "--join=127.0.0.1");
  }

  @Test
  void withoutSystemdTheServiceIsLeftToThePerson() throws IOException {
    assertThat(new MachineService(directory).restart()).isFalse();
  }

  @Test
  void aHostsNameThatCannotBeANodesAsksForAnother() {
    Cli.Run run = run("", "--name=1st", "--database=orders");
    assertThat(run.code()).isEqualTo(ExitCodes.FAILED);
    assertThat(run.err()).contains("1st", "--name");
  }

  @Test
  void theMachinesOwnPostgresKeepsRunningIfSetupFails() throws IOException {
    Path units = directory.resolve("etc/systemd/system/multi-user.target.wants");
    Files.createFile(Files.createDirectories(units).resolve("postgresql.service"));
    Path cluster = Files.createDirectories(directory.resolve("etc/postgresql/0/test"));
    Files.writeString(cluster.resolve("postgresql.conf"), "port = 5432");
    Path start = Files.writeString(cluster.resolve("start.conf"), "auto");
    String[] words = {"--name=a", "--host=127.0.0.1", "--data-directory=" + cluster};

    assertThat(run("orders\nnone\nperhaps\n", words).err()).contains("nothing was changed");
    assertThat(run("orders\nnone\ny\n", words).err()).contains("test is not empty");
    assertThat(start).hasContent("auto");
  }
}
