package io.barnabas.world;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DurationsTest {
  @Test
  void aQuantileIsAtMostAQuarterTooHigh() {
    Random random = new Random(7);
    for (int run = 0; run < 100; run++) {
      long[] given = new long[1 + random.nextInt(200)];
      Durations durations = new Durations();
      for (int i = 0; i < given.length; i++) {
        given[i] = (1L << (10 + random.nextInt(30))) + random.nextInt(1_000);
        durations.add(given[i]);
      }
      Arrays.sort(given);
      for (double share : new double[] {0.01, 0.5, 0.99, 1}) {
        long exact = given[(int) Math.ceil(share * given.length) - 1];
        assertThat(Durations.quantileNanos(share, durations.buckets()))
            .isBetween(exact, exact + exact / 4 + 1);
      }
      assertThat(durations.count()).isEqualTo(given.length);
      assertThat(durations.totalNanos()).isEqualTo(Arrays.stream(given).sum());
    }
  }

  @Test
  void whatIsBeyondTheClassesIsCountedToo() {
    Durations durations = new Durations();
    assertThat(Durations.quantileNanos(1, durations.buckets())).isZero();
    durations.add(-1);
    assertThat(Durations.quantileNanos(1, durations.buckets())).isEqualTo(1_024);
    durations.add(Long.MAX_VALUE);
    assertThat(durations.count()).isEqualTo(2);
    assertThat(Durations.quantileNanos(1, durations.buckets())).isGreaterThan(3_600_000_000_000L);
  }
}
