package io.barnabas.queues.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FairPartsTest {
  private final FairParts parts = new FairParts();

  @BeforeEach
  void joinAHundred() {
    IntStream.range(0, 100).forEach(i -> parts.join("m" + i));
  }

  @Test
  void newMembersShareTheLocksAndTheRecords() {
    assertThat(parts.of("m0", 2_000, 8_000, 1)).isEqualTo(20);
    assertThat(parts.of("m0", 2_000, 50, 10)).isEqualTo(5);
    assertThat(parts.of("stranger", 2_000, 50, 10)).isZero();
  }

  @Test
  void aMemberGetsMoreOnlyWhileItIsFast() {
    parts.acquired("m0", 0);
    parts.acknowledged("m0", 20, 10);
    assertThat(parts.of("m0", 2_000, 8_000, 100)).isEqualTo(500);
    parts.acquired("m0", 10);
    parts.acknowledged("m0", 500, 20_000);
    assertThat(parts.of("m0", 2_000, 8_000, 100)).isEqualTo(20);
  }
}
