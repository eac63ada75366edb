package io.barnabas.queues.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AcquisitionLimitsTest {
  private final AcquisitionLimits limits = new AcquisitionLimits();

  @BeforeEach
  void joinAHundred() {
    IntStream.range(0, 100).forEach(i -> limits.join("m" + i));
  }

  @Test
  void newMembersShareTheLocksAndTheRecords() {
    assertThat(limits.maxRecordsFor("m0", 2_000, 8_000, 1)).isEqualTo(20);
    assertThat(limits.maxRecordsFor("m0", 2_000, 50, 10)).isEqualTo(5);
    assertThat(limits.maxRecordsFor("stranger", 2_000, 50, 10)).isZero();
  }

  @Test
  void aMemberGetsMoreOnlyWhileItIsFast() {
    limits.acquired("m0", 0);
    limits.acknowledged("m0", 20, 10);
    assertThat(limits.maxRecordsFor("m0", 2_000, 8_000, 100)).isEqualTo(500);
    limits.acquired("m0", 10);
    limits.acknowledged("m0", 500, 20_000);
    assertThat(limits.maxRecordsFor("m0", 2_000, 8_000, 100)).isEqualTo(20);
  }
}
