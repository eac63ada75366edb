package io.barnabas.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class VotersTest {
  private static final long NOW_MS = 1_000_000;

  @Test
  void aVoterIsNotRemovedIfTheOthersWouldLackAMajority() {
    Map<Integer, Long> oneSilent = Map.of(1, NOW_MS, 2, NOW_MS - 100, 3, NOW_MS - 60_000);
    assertThat(Voters.silentVotersBlockingRemoval(2, 1, oneSilent)).containsExactly(3);
    assertThat(Voters.silentVotersBlockingRemoval(1, 1, oneSilent)).containsExactly(3);
    assertThat(Voters.silentVotersBlockingRemoval(3, 1, oneSilent)).isEmpty();
    assertThat(Voters.silentVotersBlockingRemoval(2, 1, Map.of(1, NOW_MS, 2, NOW_MS, 3, -1L)))
        .containsExactly(3);
    assertThat(
            Voters.silentVotersBlockingRemoval(
                2, 1, Map.of(1, NOW_MS, 2, NOW_MS, 3, -1L, 4, NOW_MS)))
        .isEmpty();
  }
}
