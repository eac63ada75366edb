package io.barnabas.console.jmx;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.Durations;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HistogramTest {
  private final Durations durations = new Durations();
  private final Histogram histogram = new Histogram("kafka.server:type=T,name=N", durations);

  private void passMinute() {
    for (int i = 0; i < 60 / Meter.TICK_SECONDS; i++) {
      histogram.tick();
    }
  }

  @Test
  void onlyThePercentilesForgetOldDurations() {
    durations.add(TimeUnit.MILLISECONDS.toNanos(100));
    passMinute();
    durations.add(TimeUnit.MILLISECONDS.toNanos(2));
    assertThat(histogram.get99thPercentile()).isBetween(100.0, 125.0);

    passMinute();
    assertThat(histogram.get99thPercentile()).isBetween(2.0, 2.5);
    assertThat(histogram.getCount()).isEqualTo(2);
    assertThat(histogram.getMean()).isEqualTo(51);
    assertThat(histogram.getMin()).isBetween(2.0, 2.5);
    assertThat(histogram.getMax()).isBetween(100.0, 125.0);
    assertThat(histogram.getStdDev()).isBetween(68.0, 87.0);
  }
}
