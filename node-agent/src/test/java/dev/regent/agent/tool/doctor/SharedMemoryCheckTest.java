package dev.regent.agent.tool.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SharedMemoryCheckTest {
  private static final List<String> ON = List.of("echo", "b true");

  @Test
  void onlyAnOrdinaryUserIsWarnedOfRemoveIpc() {
    assertThat(SharedMemoryCheck.of(999, ON)).isEmpty();

    Diagnosis found = SharedMemoryCheck.of(1000, ON).orElseThrow();
    assertThat(found.level()).isEqualTo(Diagnosis.Level.LOOK);
    assertThat(found.text()).contains("RemoveIPC is on", "RemoveIPC=no");
    assertThat(SharedMemoryCheck.of(1000, List.of("echo", "b false")).orElseThrow().level())
        .isEqualTo(Diagnosis.Level.OK);
    assertThat(SharedMemoryCheck.of(1000, List.of("false")).orElseThrow().text())
        .contains("may be on");
  }
}
