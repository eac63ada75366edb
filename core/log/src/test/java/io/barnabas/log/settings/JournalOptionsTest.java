package io.barnabas.log.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JournalOptionsTest {
  private final JournalOptions defaults = JournalOptions.ofBytes(JournalOptions.DEFAULT_BYTES);

  @Test
  void aLargerLimitAllowsMoreFilesAndASmallerOneShrinksThem() {
    assertThat(defaults)
        .returns(16 << 20, JournalOptions::fileBytes)
        .returns(8, JournalOptions::usualFiles)
        .returns(64, JournalOptions::maxFiles);
    assertThat(JournalOptions.ofBytes(64 << 20))
        .returns(8 << 20, JournalOptions::fileBytes)
        .returns(8, JournalOptions::maxFiles);
  }

  @Test
  void theJournalGrowsFasterBeyondAThousandLogs() {
    assertThat(defaults.filesInUseFor(256)).isEqualTo(4);
    assertThat(defaults.filesInUseFor(1_000)).isEqualTo(16);
    assertThat(defaults.filesInUseFor(2_000)).isEqualTo(64);
  }

  @Test
  void aSmallNodeHasSmallRounds() {
    assertThat(defaults.scaledToHeap(128L << 20).maxRoundBytes()).isEqualTo(1 << 20);
    assertThat(defaults.scaledToHeap(8L << 30).maxRoundBytes()).isEqualTo(4 << 20);
  }
}
