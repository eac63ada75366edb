package io.barnabas.reports.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.reports.groups.LagTrend.Direction;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LagTrendTest {
  /** Samples 10 s apart, from pairs of a high watermark and a committed offset. */
  private static List<LagSample> samples(long... offsets) {
    List<LagSample> samples = new ArrayList<>();
    for (int i = 0; i < offsets.length; i += 2) {
      samples.add(new LagSample(i * 5_000L, offsets[i] - offsets[i + 1], offsets[i + 1], 1));
    }
    return samples;
  }

  private static LagTrend trend(long... offsets) {
    return LagTrend.of(samples(offsets)).orElseThrow();
  }

  @Test
  void aSlowGroupFallsBehindFromTheEndOfItsPause() {
    assertThat(trend(0, 0, 0, 0, 0, 0, 1_000, 100, 2_000, 200))
        .isEqualTo(new LagTrend(Direction.GROWING, 100, 10, 20_000, OptionalLong.empty()));
  }

  @Test
  void aQuickGroupHasATimeToCatchUp() {
    assertThat(trend(9_000, 0, 9_100, 1_100, 9_200, 2_200))
        .isEqualTo(new LagTrend(Direction.SHRINKING, 10, 110, 20_000, OptionalLong.of(70_000)));
  }

  @Test
  void theLagBetweenCommitsAndASingleBurstAreNoTrend() {
    assertThat(trend(0, 0, 1_000, 800, 2_000, 1_500).direction()).isEqualTo(Direction.STEADY);
    assertThat(trend(0, 0, 0, 0, 5_000, 0).direction()).isEqualTo(Direction.UNKNOWN);
  }

  @Test
  void theFirstTwoSamplesOfAGroupThatConsumesNothingAreNotSteady() {
    assertThat(trend(3_300, 0, 3_585, 0).direction()).isEqualTo(Direction.UNKNOWN);
  }

  @Test
  void theLagOfABurstShrinksWhileTheGroupWorksItOff() {
    assertThat(trend(0, 0, 9_000, 1_000, 9_000, 2_000, 9_000, 3_000))
        .isEqualTo(new LagTrend(Direction.SHRINKING, 0, 100, 20_000, OptionalLong.of(60_000)));
  }

  @Test
  void aResetBeginsANewTrend() {
    assertThat(LagTrend.of(samples(900, 900, 900, 900, 900, 0))).isEmpty();
    assertThat(trend(900, 900, 900, 0, 900, 300).direction()).isEqualTo(Direction.SHRINKING);
  }
}
