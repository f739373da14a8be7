package dev.regent.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a copy of the launcher that finds no JDK, against a local server with a tiny one. */
class JdkDownloadTest {
  private static final String PREPARE =
      """
      set -e
      mkdir -p checkout/config checkout/simulations/target/lib jdk/bin
      cp -r "$ROOT/config/jdk" checkout/config
      touch checkout/simulations/target/lib/node-agent-1.jar
      sed 's|/usr/lib/jvm/|/nowhere/|; s|command -v javac|true|' "$ROOT/regent" >checkout/regent
      echo 'JAVA_VERSION="25.0.1"' >jdk/release
      printf '#!/bin/sh\\necho "the downloaded Java runs"\\n' | tee jdk/bin/javac >jdk/bin/java
      chmod +x jdk/bin/* checkout/regent
      tar -czf jdk.tar.gz jdk
      sed -i "s/^[0-9a-f]*/$(sha256sum <jdk.tar.gz | cut -c1-64)/" checkout/config/jdk/checksums
      """;

  private final AtomicInteger requests = new AtomicInteger();

  @TempDir Path directory;
  private HttpServer server;

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          requests.incrementAndGet();
          Path file = directory.resolve("jdk.tar.gz");
          try (exchange) {
            exchange.sendResponseHeaders(Files.exists(file) ? 200 : 404, 0);
            Files.copy(file, exchange.getResponseBody());
          }
        });
    server.start();
    assertThat(run(PREPARE).code()).isZero();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void theDemoDownloadsAJdkOnceAndOtherCommandsUseIt() {
    assertThat(run("checkout/regent status").output()).contains("no JDK 25", "regent demo");

    assertThat(run("checkout/regent demo").output()).contains("the downloaded Java runs");
    assertThat(run("checkout/regent demo").output()).contains("the downloaded Java runs");
    assertThat(run("checkout/regent status").output()).contains("the downloaded Java runs");
    assertThat(requests).hasValue(1);
  }

  @Test
  void aChangedFileIsRefusedAndDeleted() {
    assertRefused(run("echo >>jdk.tar.gz; checkout/regent demo"), "has the SHA-256 sum");
  }

  @Test
  void aMissingFileIsReported() {
    assertRefused(run("rm jdk.tar.gz; checkout/regent demo"), "could not be downloaded");
  }

  private void assertRefused(Shell.Result result, String reason) {
    assertThat(result.output()).contains(reason, "JAVA_HOME").doesNotContain("Java runs");
    assertThat(result.code()).isEqualTo(1);
    assertThat(directory.resolve("cache/regent").toFile().list()).containsExactly("jdk-25.lock");
  }

  private Shell.Result run(String script) {
    return Shell.attempt(
        script,
        List.of(
            "env",
            "--chdir=" + directory,
            "--unset=JAVA_HOME",
            "ROOT=" + Path.of("..").toAbsolutePath(),
            "XDG_CACHE_HOME=" + directory.resolve("cache"),
            "REGENT_SKIP_BUILD=1",
            "REGENT_JDK_MIRROR=http://127.0.0.1:" + server.getAddress().getPort(),
            "no_proxy=127.0.0.1",
            "bash",
            "-c",
            script),
        "",
        Duration.ofMinutes(1));
  }
}
