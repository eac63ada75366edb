package io.barnabas.groups.reports;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.reports.groups.LagSample;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class LagSeriesTest {
  private static final long HOUR_MS = 3_600_000;

  private static LagSeries ofThreeHours(LongUnaryOperator lag) {
    LagSeries series = LagSeries.NONE;
    for (long ms = 0; ms <= 3 * HOUR_MS; ms += 10_000) {
      series = series.with(new LagSample(ms, lag.applyAsLong(ms), 0, 1), Map.of(), series.owners());
    }
    return series;
  }

  @Test
  void aBusyGroupKeepsAnHourByTheMinute() {
    LagSeries series = ofThreeHours(ms -> ms);
    assertThat(series.samples()).hasSizeBetween(60, 68);
    assertThat(series.samples().getFirst().timeMs()).isEqualTo(2 * HOUR_MS);
  }

  @Test
  void anIdleGroupKeepsTwoSamples() {
    assertThat(ofThreeHours(_ -> 7).samples())
        .map(LagSample::timeMs)
        .containsExactly(2 * HOUR_MS, 3 * HOUR_MS);
  }
}
