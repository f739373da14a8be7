package dev.regent.agent.tool.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PostmasterTest {
  @TempDir Path data;

  @Test
  void aPostmasterWhoseBinaryWasReplacedIsFound() throws IOException {
    Path program = data.resolve("postgres");
    // Copy in another process. A child that this JVM forks meanwhile would keep the file open for
    // writing.
    new ProcessBuilder("cp", "/bin/sh", program.toString()).start().onExit().join();
    Process server = new ProcessBuilder(program.toString()).directory(data.toFile()).start();
    try {
      Files.writeString(data.resolve("postmaster.pid"), server.pid() + "\n\n\n5432\n/tmp\n");
      Files.delete(program);

      assertThat(Postmaster.in(data).map(Postmaster::programs)).contains(data.toRealPath());
    } finally {
      server.destroyForcibly();
    }
  }
}
