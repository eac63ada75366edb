package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OpenFileLimitTest {
  @Test
  void theDirectoriesShareAQuarterOfTheLimitForUnsyncedLogs() {
    assertThat(OpenFileLimit.unsyncedLogs(200_000, 2)).isEqualTo(25_000);
    assertThat(OpenFileLimit.unsyncedLogs(Long.MAX_VALUE, 1)).isEqualTo(Integer.MAX_VALUE);
  }

  @Test
  void connectionsLeaveHalfOfTheFilesToTheLogs() {
    assertThat(OpenFileLimit.connections(Integer.MAX_VALUE, 1_024)).isEqualTo(512);
    assertThat(OpenFileLimit.connections(100, 1_024)).isEqualTo(100);
    assertThat(OpenFileLimit.connections(Integer.MAX_VALUE, Long.MAX_VALUE))
        .isEqualTo(Integer.MAX_VALUE);
  }

  @Test
  void theSystemSaysHowManyThereAre() {
    assertThat(OpenFileLimit.ofProcess()).isPositive();
  }
}
