package dev.regent.agent.linux.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KernelReleaseTest {
  @ParameterizedTest
  @ValueSource(strings = {"5.8.0", "5.14.0-570.el9.x86_64", "6.1.0-37-amd64", "10.0-rc1"})
  void syncfsIsChosenWhereTheKernelReportsWhatItCouldNotWrite(String release) {
    assertThat(new KernelRelease(release).syncfsReportsErrors()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"5.7.19", "5.4.0-216-generic", "4.18.0-553.el8.x86_64", "3.10.0", ""})
  void elsewhereRecoverySyncsEachFile(String release) {
    assertThat(new KernelRelease(release).syncfsReportsErrors()).isFalse();
  }
}
