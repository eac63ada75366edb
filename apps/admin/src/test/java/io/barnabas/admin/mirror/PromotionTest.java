package io.barnabas.admin.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.reports.mirror.MirrorPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class PromotionTest {
  private static final TopicPartition ID = new TopicPartition("orders", 0);

  /** Of a copy that ends at 100, and whose leader reports a lag of five seconds. */
  private static Optional<Long> completeUntilMs(long sourceEnd, long copiedBytes) {
    var copy =
        new MirrorPartition.Copy(
            0,
            sourceEnd,
            0,
            5_000,
            copiedBytes,
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty());
    var led =
        new MirrorPartition(
            ID.topic(),
            Uuid.ONE_UUID,
            0,
            1,
            0,
            100,
            100,
            false,
            Optional.of(100L),
            Optional.empty(),
            Optional.of(copy));
    return Promotion.completeUntilMs(60_000, List.of(ID), Map.of(ID, led));
  }

  @Test
  void theLagTellsUntilWhenACopyIsComplete() {
    assertThat(completeUntilMs(150, 1)).contains(53_000L);
    assertThat(completeUntilMs(100, 0)).contains(53_000L);
  }

  @Test
  void theNewLeaderOfAPausedOrStoppedCopyCannotTellSinceWhenItIsBehind() {
    assertThat(completeUntilMs(150, 0)).isEmpty();
    assertThat(completeUntilMs(50, 0)).isEmpty();
  }
}
