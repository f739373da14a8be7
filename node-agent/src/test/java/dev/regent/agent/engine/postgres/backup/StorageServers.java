package dev.regent.agent.engine.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Assumptions;

/** Microsoft's Azure emulator and OpenSSH's server, on loopback ports and with new keys. */
final class StorageServers implements AutoCloseable {
  private final Path directory;
  private final List<Process> running = new ArrayList<>();
  private final String azureKey =
      Base64.getEncoder()
          .encodeToString(UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8));

  StorageServers(Path directory) {
    this.directory = directory;
  }

  /** Finds a program on the PATH, or skips the test. */
  static String program(String name) {
    return Stream.of(System.getenv("PATH").split(":"))
        .map(place -> Path.of(place, name))
        .filter(Files::isExecutable)
        .findFirst()
        .map(Path::toString)
        .orElseGet(() -> Assumptions.abort(name + " is needed"));
  }

  /** Starts Azurite with the container "backups", and returns its port. */
  int startAzure() throws Exception {
    int port = TestCluster.free().port();
    run(
        "openssl req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out tls.crt -subj /CN=localhost"
            + " -addext subjectAltName=DNS:localhost");
    serve(
        port,
        ("env AZURITE_ACCOUNTS=test:%s %s --disableTelemetry --silent --inMemoryPersistence"
                + " --blobHost 127.0.0.1 --blobPort %d --cert tls.crt --key tls.key")
            .formatted(azureKey, program("azurite-blob"), port));
    String version = "x-ms-version:2021-06-08";
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(Base64.getDecoder().decode(azureKey), "HmacSHA256"));
    String request = "PUT" + "\n".repeat(12) + version + "\n/test/test/backups\nrestype:container";
    run(
        ("curl -fsS --noproxy '*' --cacert tls.crt -X PUT -H %s "
                + "-H 'Authorization: SharedKey test:%s'"
                + " 'https://localhost:%d/test/backups?restype=container'")
            .formatted(
                version,
                Base64.getEncoder()
                    .encodeToString(mac.doFinal(request.getBytes(StandardCharsets.UTF_8))),
                port));
    return port;
  }

  String azureOptions(int port) {
    return """
    repo1-azure-account=test
    repo1-azure-key=%s
    repo1-azure-endpoint=localhost
    repo1-azure-uri-style=path
    repo1-storage-port=%d
    repo1-storage-ca-file=%s/tls.crt
    """
        .formatted(azureKey, port, directory);
  }

  /** Starts an SSH server that admits only the test's key, and returns its port. */
  int startSsh() throws Exception {
    int port = TestCluster.free().port();
    String server = program("sshd");
    run(
        """
        for key in host client; do ssh-keygen -q -t ecdsa -m PEM -N '' -f $key; done
        echo "127.0.0.1,[127.0.0.1]:%d $(cat host.pub)" >known
        cat >ssh <<END
        #!/bin/sh
        exec ssh -F none -i $PWD/client -o UserKnownHostsFile=$PWD/known "\\$@"
        END
        chmod +x ssh
        """
            .formatted(port));
    serve(
        port,
        server
            + " -De -f /dev/null -h $PWD/host -o AuthorizedKeysFile=$PWD/client.pub -o PidFile=none"
            + " -o StrictModes=no -o AuthenticationMethods=publickey -o \"SetEnv PATH=$PATH\""
            + " -o 'Subsystem sftp internal-sftp' -o ListenAddress=127.0.0.1:"
            + port);
    return port;
  }

  String sftpOptions(int port) throws IOException {
    return """
    repo1-sftp-host-port=%d
    repo1-sftp-host-user=%s
    repo1-sftp-private-key-file=%s/client
    repo1-sftp-known-host=%3$s/known
    """
        .formatted(port, Files.getOwner(directory).getName(), directory);
  }

  String sshOptions(int port) {
    return "pg2-host-port=%d\ncmd-ssh=%s/ssh\n".formatted(port, directory);
  }

  private void serve(int port, String command) throws IOException {
    Process server = start("exec " + command);
    TestNode.await(() -> !server.isAlive() || listens(port), "the server listens");
    assertThat(server.isAlive()).as(Files.readString(directory.resolve("log"))).isTrue();
  }

  private static boolean listens(int port) {
    try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  private void run(String script) throws IOException, InterruptedException {
    assertThat(start(script).waitFor()).as(Files.readString(directory.resolve("log"))).isZero();
  }

  private Process start(String script) throws IOException {
    List<String> words = new ArrayList<>(PostgresFiles.of("postgres").account().commandPrefix());
    words.addAll(List.of("sh", "-ec", script));
    running.add(
        new ProcessBuilder(words)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()))
            .start());
    return running.getLast();
  }

  @Override
  public void close() {
    running.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
