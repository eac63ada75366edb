package io.barnabas.chaos.scenario.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ResponseGapsTest {
  private final AtomicLong nanos = new AtomicLong();
  private final ResponseGaps gaps = new ResponseGaps(nanos::get);

  @Test
  void aPauseDoesNotCountWhileItLastsOrAfterwards() {
    nanos.addAndGet(800);
    gaps.pause();
    nanos.addAndGet(250);
    assertThat(gaps.longestNanos()).isEqualTo(800);

    gaps.resume();
    nanos.addAndGet(50);
    gaps.responded();
    nanos.addAndGet(10);
    assertThat(gaps.longestNanos()).isEqualTo(850);
  }

  @Test
  void aBeginningDuringAPauseTakesNothingFromTheNextWait() {
    nanos.addAndGet(5_000);
    gaps.responded();
    gaps.pause();
    nanos.addAndGet(240);
    gaps.begin();
    nanos.addAndGet(10);
    gaps.resume();
    nanos.addAndGet(1_100);
    gaps.responded();

    assertThat(gaps.longestNanos()).isEqualTo(1_100);
  }
}
