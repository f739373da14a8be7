package dev.regent.agent.linux.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The package's unit, as systemd's own tool reads it. */
class SystemdUnitTest {
  private static final Path ANALYZE = Path.of("/usr/bin/systemd-analyze");
  private static final Path UNIT = Path.of("src/package/regent.service");
  private static final Path STRICT = Path.of("../config/examples/systemd/strict.conf");
  private static final Pattern EXPOSURE = Pattern.compile("Overall exposure level .*: ([0-9.]+)");

  @TempDir private Path directory;

  @BeforeEach
  void copyTheUnit() throws IOException {
    assumeTrue(Files.isExecutable(ANALYZE), "systemd-analyze is not installed");
    // Verification requires a program that exists.
    Files.writeString(
        directory.resolve("regent.service"),
        Files.readString(UNIT).replace("/usr/lib/regent/current/bin/regent", "/bin/true"));
  }

  @Test
  void theUnitIsValidAndHardened() throws IOException, InterruptedException {
    assertThat(analyze("verify", "--man=no")).isEmpty();
    assertThat(exposure()).isLessThanOrEqualTo(7.2);
  }

  @Test
  void theStrictExampleIsValidAndHardensItFurther() throws IOException, InterruptedException {
    Path dropIns = Files.createDirectory(directory.resolve("regent.service.d"));
    Files.copy(STRICT, dropIns.resolve("strict.conf"));

    assertThat(analyze("verify", "--man=no")).isEmpty();
    assertThat(exposure()).isLessThanOrEqualTo(5.0);
  }

  @Test
  void theUnitLeavesRoomForHooksContainersAndTheWatchdog()
      throws IOException, InterruptedException {
    assertThat(analyze("security", "--offline=true").lines())
        .filteredOn(line -> line.startsWith("✗"))
        .map(line -> line.split(" +", -1)[1])
        .contains(
            "NoNewPrivileges=",
            "ProtectHome=",
            "ProtectSystem=",
            "PrivateTmp=",
            "PrivateMounts=",
            "DeviceAllow=",
            "RestrictNamespaces=~mnt",
            "RestrictAddressFamilies=~AF_PACKET",
            "SystemCallFilter=~@privileged");
  }

  @Test
  void theNodeStopsInOrderBeforeItsNetworkAndItsContainers() throws IOException {
    assertThat(Files.readAllLines(UNIT))
        .contains("Environment=REGENT_ORDERLY_STOP=yes", "Environment=REGENT_UNIT=%n")
        .anySatisfy(line ->
            assertThat(line)
                .startsWith("After=")
                .contains("network-online.target", "docker.service", "remote-fs.target"));
  }

  @Test
  void needrestartDoesNotRestartTheService() throws IOException, InterruptedException {
    String excluded =
        "do './src/package/needrestart'; my %rules = %{$nrconf{override_rc}};"
            + " exit !grep { 'regent.service' =~ /$_/ && $rules{$_} == 0 } keys %rules";

    assertThat(new ProcessBuilder("perl", "-e", excluded).start().waitFor()).isZero();
  }

  private double exposure() throws IOException, InterruptedException {
    Matcher rating = EXPOSURE.matcher(analyze("security", "--offline=true"));
    assertThat(rating.find()).isTrue();
    return Double.parseDouble(rating.group(1));
  }

  private String analyze(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(ANALYZE.toString()));
    command.addAll(List.of(arguments));
    command.add(directory.resolve("regent.service").toString());
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("SYSTEMD_UTF8", "1");
    builder.environment().put("LC_ALL", "C.UTF-8");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
