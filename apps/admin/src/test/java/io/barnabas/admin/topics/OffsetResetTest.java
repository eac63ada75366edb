package io.barnabas.admin.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.AdminException;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OffsetResetTest {
  private static final TopicPartition ID = new TopicPartition("t", 0);

  private static OffsetReset.Known known(OptionalLong committed, long atTime) {
    return new OffsetReset.Known(committed, 10, 20, OptionalLong.of(atTime));
  }

  @ParameterizedTest
  @CsvSource({
    "beginning, 10",
    "end, 20",
    "15, 15",
    "9, 10",
    "21, 20",
    "-3, 17",
    "-11, 10",
    "2026-01-01, 13",
    "PT1H, 13"
  })
  void aPositionIsClampedToTheLog(String where, long offset) {
    OffsetReset reset = new OffsetReset.To(LogPosition.parse(where));
    assertThat(reset.offset(ID, known(OptionalLong.empty(), 13))).isEqualTo(offset);
  }

  @Test
  void aTimeAfterAllRecordsResetsToTheEnd() {
    OffsetReset reset = new OffsetReset.To(LogPosition.parse("PT1H"));
    assertThat(reset.offset(ID, known(OptionalLong.of(12), -1))).isEqualTo(20);
  }

  @ParameterizedTest
  @CsvSource({"0, 12", "5, 17", "-1, 11", "100, 20", "-100, 10"})
  void aShiftBeginsAtWhatIsCommitted(long by, long offset) {
    OffsetReset reset = new OffsetReset.By(by);
    assertThat(reset.offset(ID, known(OptionalLong.of(12), -1))).isEqualTo(offset);
    assertThatThrownBy(() -> reset.offset(ID, known(OptionalLong.empty(), -1)))
        .isInstanceOf(AdminException.class)
        .hasMessage("t-0 has no committed offset to shift.");
  }

  @ParameterizedTest
  @CsvSource({
    "beginning, 10,",
    "end, 10,",
    "20, 10,",
    "21, 10, BEYOND_END",
    "9, 10, BEFORE_START",
    "-10, 10,",
    "-11, 10, BEFORE_START",
    "1h, 13,",
    "1h, 10, BEFORE_START",
    "1h, -1, BEYOND_END"
  })
  void aClampedPositionIsReported(String where, long atTime, OffsetReset.@Nullable Clamp clamp) {
    assertThat(clampOf(new OffsetReset.To(LogPosition.parse(where)), atTime))
        .isEqualTo(Optional.ofNullable(clamp));
  }

  @Test
  void aClampedShiftIsReported() {
    assertThat(clampOf(new OffsetReset.By(8), -1)).isEmpty();
    assertThat(clampOf(new OffsetReset.By(Long.MAX_VALUE), -1))
        .hasValue(OffsetReset.Clamp.BEYOND_END);
    assertThat(clampOf(new OffsetReset.By(-3), -1)).hasValue(OffsetReset.Clamp.BEFORE_START);
  }

  private static Optional<OffsetReset.Clamp> clampOf(OffsetReset reset, long atTime) {
    OptionalLong committed = OptionalLong.of(12);
    long then = reset.offset(ID, known(committed, atTime));
    return reset.clamp(new OffsetTarget(ID, 10, then, 20), committed);
  }
}
