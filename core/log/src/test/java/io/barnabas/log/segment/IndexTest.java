package io.barnabas.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A thinned index still leads to a position at or before the batch. */
class IndexTest {
  private static final int ENTRIES = 1_000;

  @Test
  void aThinOffsetIndexLeadsToAPlaceBefore() {
    OffsetIndex index = new OffsetIndex();
    for (int i = 0; i < ENTRIES; i++) {
      index.add(2 * i, 4_096 * i);
    }
    OffsetIndex thinned = index.thinned(OffsetIndex.THIN_INTERVAL_BYTES);
    assertThat(thinned.count()).isEqualTo(16);
    assertThat(thinned.fileEntries()).isEqualTo(ENTRIES);
    assertThat(thinned.thinned(OffsetIndex.THIN_INTERVAL_BYTES).fileEntries()).isEqualTo(ENTRIES);
    for (int offset = 0; offset < 2 * ENTRIES; offset++) {
      assertThat(thinned.positionAtOrBefore(offset))
          .isBetween(
              index.positionAtOrBefore(offset) - OffsetIndex.THIN_INTERVAL_BYTES,
              index.positionAtOrBefore(offset));
    }
  }

  @Test
  void aThinTimeIndexLeadsToAnOffsetBefore() {
    TimeIndex index = new TimeIndex();
    OffsetIndex positions = new OffsetIndex();
    for (int i = 0; i < ENTRIES; i++) {
      index.maybeAdd(10L * i, 2 * i);
      positions.add(2 * i + 1, 4_096 * (i + 1));
    }
    TimeIndex thinned = index.thinned(positions.thinned(OffsetIndex.THIN_INTERVAL_BYTES));
    assertThat(thinned.count()).isEqualTo(17);
    assertThat(thinned.lastTimestamp()).isEqualTo(index.lastTimestamp());
    assertThat(thinned.offsetBefore(10 * 64 + 1)).as("at a kept position").isEqualTo(2 * 64);
    assertThat(thinned.fileEntries()).isEqualTo(ENTRIES);
    for (long timestamp = 0; timestamp < 10 * ENTRIES; timestamp += 5) {
      assertThat(thinned.offsetBefore(timestamp))
          .isLessThanOrEqualTo(index.offsetBefore(timestamp));
    }
  }

  @Test
  void anEmptyOneStaysEmpty() {
    assertThat(new OffsetIndex().thinned(OffsetIndex.THIN_INTERVAL_BYTES).positionAtOrBefore(5))
        .isZero();
    assertThat(new TimeIndex().thinned(new OffsetIndex()).offsetBefore(5)).isZero();
  }
}
