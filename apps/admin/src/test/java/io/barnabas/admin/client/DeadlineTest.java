package io.barnabas.admin.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The waits of one command, on a clock that the test moves. */
class DeadlineTest {
  private static final int QUICK_START_MS = 400;

  private long uptimeMs;
  private long workedMs = QUICK_START_MS;

  private Deadline beginAt(long startMs) {
    uptimeMs = startMs;
    return new Deadline(() -> uptimeMs, () -> workedMs);
  }

  private void waitUntilTimeout(Deadline deadline) {
    int limitMs = deadline.beginWait();
    uptimeMs += limitMs;
    deadline.recordTimeout();
  }

  @Test
  void allWaitsShareOneDeadline() {
    Deadline deadline = beginAt(QUICK_START_MS);
    assertThat(deadline.beginWait()).isEqualTo(Deadline.LIMIT_MS - QUICK_START_MS);
    uptimeMs = 700;
    assertThat(deadline.beginWait()).isEqualTo(Deadline.LIMIT_MS - 700);
  }

  @Test
  void aSilentControllerAndThenASilentBrokerLeaveTimeForTheOutput() {
    Deadline deadline = beginAt(QUICK_START_MS);
    waitUntilTimeout(deadline);
    waitUntilTimeout(deadline);
    assertThat(uptimeMs).isEqualTo(Deadline.LIMIT_MS + Deadline.SHORTEST_WAIT_MS).isLessThan(2_000);
  }

  @Test
  void aMachineThatStartsTheProcessSlowlyGetsMoreTime() {
    assertThat(beginAt(1_200).beginWait()).isEqualTo(2_600);
    assertThat(beginAt(60_000).beginWait()).isEqualTo(Deadline.LONGEST_WAIT_MS);
  }

  @Test
  void slowResponsesMakeLaterWaitsLonger() {
    Deadline deadline = beginAt(QUICK_START_MS);
    uptimeMs = 3_000;
    assertThat(deadline.beginWait()).isEqualTo(3_000 - QUICK_START_MS);
  }

  @Test
  void theCommandsOwnWorkDoesNotMakeLaterWaitsLonger() {
    Deadline deadline = beginAt(QUICK_START_MS);
    uptimeMs = 1_600;
    workedMs = 1_400;
    assertThat(deadline.beginWait()).isEqualTo(Deadline.SHORTEST_WAIT_MS);
  }

  @Test
  void aPauseMustLeaveTimeForTheNextRequest() {
    Deadline deadline = beginAt(QUICK_START_MS);
    uptimeMs = Deadline.LIMIT_MS - Deadline.SHORTEST_WAIT_MS - 100;
    assertThat(deadline.allowsPause(100)).isTrue();
    assertThat(deadline.allowsPause(101)).isFalse();
  }
}
