package io.barnabas.world.simulated.seeds;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SeedsTest {
  @Test
  void theScaleMultipliesTheCount() {
    assertThat(Seeds.of(150, 0.02, 5)).containsExactly(5L, 6L, 7L);
    assertThat(Seeds.of(150, 10, 0)).hasSize(1_500);
  }

  @Test
  void scaleZeroIsTheFirstSeedAlone() {
    assertThat(Seeds.of(2_000, 0, 17)).containsExactly(17L);
  }

  @Test
  void onlyAllSeedsOrMoreAreFullScale() {
    assertThat(Seeds.of(1, 0.99, 0).isFullScale()).isFalse();
    assertThat(Seeds.of(1, 1, 0).isFullScale()).isTrue();
  }
}
