package io.barnabas.world;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RareLogTest {
  private static final long PAUSE_NANOS = 1_000;

  /** A clock that only moves when the test moves it. */
  private static final class SetClock implements Clock {
    long nanos = Long.MAX_VALUE - 5;

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public long wallTimeMillis() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Timer schedule(long delayNanos, Runnable action) {
      throw new UnsupportedOperationException();
    }
  }

  private final SetClock clock = new SetClock();

  @Test
  void eachSubjectIsWrittenOnceInAWhile() {
    RareLog log = new RareLog(clock, PAUSE_NANOS, 10);
    assertThat(log.tryLog("a")).hasValue(0);
    assertThat(log.tryLog("a")).isEmpty();
    assertThat(log.tryLog("b")).hasValue(0);
    clock.nanos += PAUSE_NANOS - 1;
    assertThat(log.isDue("a")).isFalse();
    clock.nanos++;
    assertThat(log.tryLog("a")).hasValue(2);
    assertThat(log.isDue("a")).isFalse();
    clock.nanos += PAUSE_NANOS;
    assertThat(log.tryLog("b")).hasValue(0);
  }

  @Test
  void subjectsBeyondTheLimitCountAsOneUntilOthersAreOld() {
    RareLog log = new RareLog(clock, PAUSE_NANOS, 2);
    assertThat(log.isDue("a")).isTrue();
    assertThat(log.isDue("b")).isTrue();
    assertThat(log.isDue("c")).isTrue();
    assertThat(log.isDue("d")).isFalse();
    clock.nanos += PAUSE_NANOS;
    assertThat(log.isDue("e")).isTrue();
    assertThat(log.isDue("f")).isTrue();
  }

  @Test
  void onlyTheStartAndTheHashOfALongSubjectAreKept() {
    RareLog log = new RareLog(clock, PAUSE_NANOS, 10);
    String start = "s".repeat(Short.MAX_VALUE - 2);
    assertThat(log.isDue(start + "Aa")).isTrue();
    assertThat(log.isDue(start + "Ab")).isTrue();
    assertThat(log.isDue(start + "BB")).as("a subject with the hash of the first").isFalse();
  }
}
