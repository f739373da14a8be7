package dev.regent.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The procedures of docs/security.md, as they are written, on machines that have the package. */
@Tag("process")
@Tag("security-manual")
@ResourceLock("real nodes")
class SecurityManualIT {
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void eachProcedureDoesWhatTheManualSays() throws IOException, InterruptedException {
    String made = PackageTest.run(PackageTest.ROOT.resolve("regent").toString(), "package", "deb");
    Path script = PackageTest.ROOT.resolve("node-agent/src/package/try-security");

    assertThat(PackageTest.run(script.toString(), made)).contains("all is as the manual says");
  }
}
