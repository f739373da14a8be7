package dev.regent.simulation.systemd;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** SeaweedFS with one bucket, on a client's host of the test network, which has no route out. */
final class S3Server implements AutoCloseable {
  static final String BUCKET = "backups";
  static final String NAME = "s3.test";

  private static final Path CONDA = Path.of("/var/cache/regent/seaweedfs");
  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final int PORT = 8333;
  private static final String KEY = "test-key";

  private final String secret = UUID.randomUUID().toString();
  private final String namespace;
  private final String address;
  private final Path directory;
  private final Process process;

  S3Server(Topology topology, Path directory) throws IOException {
    this.namespace = topology.namespace(Topology.CLIENT_BY_HOSTS);
    this.address = topology.host(Topology.CLIENT_BY_HOSTS).address();
    this.directory = directory;
    Files.writeString(
        directory.resolve("s3.json"),
        """
        {"identities": [{"name": "test", "actions": ["Admin", "Read", "List", "Write"],
                         "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
        """
            .formatted(KEY, secret));
    Shell.run(
        Topology.words(
            "openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=%1$s -addext"
                    .formatted(NAME)
                + " subjectAltName=DNS:%s -keyout %s -out %s"
                    .formatted(NAME, directory.resolve("key.pem"), certificate())));
    String server =
        "%s server -dir=. -ip=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=64"
                .formatted(program())
            + " -volume.max=40 -s3 -s3.ip.bind=%s -s3.port=%d -s3.config=s3.json"
                .formatted(address, PORT)
            + " -s3.key.file=key.pem -s3.cert.file=certificate.pem";
    this.process =
        new ProcessBuilder(inNetwork(server))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
  }

  /** Uses the program on the PATH, or else conda-forge's build. */
  private static String program() {
    if (Shell.has("weed")) {
      return "weed";
    }
    Path program = CONDA.resolve("bin/weed");
    if (!Files.isExecutable(program)) {
      assumeTrue(Shell.has("micromamba"), "SeaweedFS or micromamba is needed");
      String install = "micromamba create -y -q -c conda-forge --override-channels seaweedfs -p ";
      Shell.run("installing SeaweedFS", Topology.words(install + CONDA), "", LIMIT);
    }
    return program.toString();
  }

  /** Waits until the server takes the bucket, and an object in it. */
  void createBucket() {
    String put =
        "curl -sf -X PUT --noproxy * --aws-sigv4 aws:amz:here:s3 -u %s:%s --cacert %s"
                .formatted(KEY, secret, certificate())
            + " -H x-amz-content-sha256:UNSIGNED-PAYLOAD --resolve %1$s:%2$d:%3$s https://%1$s:%2$d/"
                .formatted(NAME, PORT, address);
    for (String request : List.of(BUCKET, BUCKET + "/ready -d yes")) {
      Await.until(LIMIT, "the S3 server accepts " + request, () -> succeeds(put + request));
    }
    // After its first volume, a new server stalls writes for 15 s before it makes the next ones.
    // This request waits its turn behind them.
    String grow = "curl -sf --noproxy * http://127.0.0.1:9333/vol/grow?count=1&collection=";
    Await.until(LIMIT, "the S3 server has its volumes", () -> succeeds(grow + BUCKET));
  }

  private boolean succeeds(String command) {
    try {
      Shell.run(inNetwork(command));
      return true;
    } catch (DrillFailed notYet) {
      if (!process.isAlive()) {
        throw new DrillFailed(Shell.run(List.of("tail", "" + directory.resolve("log"))), notYet);
      }
      Await.pass(Duration.ofSeconds(1));
      return false;
    }
  }

  private List<String> inNetwork(String command) {
    return Topology.words("nsenter --net=/run/netns/%s %s".formatted(namespace, command));
  }

  String address() {
    return address;
  }

  String secret() {
    return secret;
  }

  Path certificate() {
    return directory.resolve("certificate.pem");
  }

  /** pgBackRest's options for a machine that has the certificate in {@code caFile}. */
  String options(String caFile) {
    return """
    repo1-s3-endpoint=%s
    repo1-s3-region=here
    repo1-s3-uri-style=path
    repo1-s3-key=%s
    repo1-s3-key-secret=%s
    repo1-storage-port=%d
    repo1-storage-ca-file=%s
    repo1-bundle=y
    io-timeout=20
    """
        .formatted(NAME, KEY, secret, PORT, caFile);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
