package io.barnabas.replica.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.replica.link.LogEnds;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** A log can read up to offset 100 in epoch 3, and brokers 2 and 3 are in sync with it. */
class TailComparisonTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 1), 0, "t");

  /** The next response of each broker. A broker without one cannot be reached. */
  private final Map<Integer, Optional<ReplicaLog>> responses = new HashMap<>();

  private final Map<Integer, Long> brokerEpochs = new HashMap<>();

  private final TailComparison comparison =
      new TailComparison(
          new LogEnds() {
            @Override
            public CompletableFuture<Optional<ReplicaLog>> requestLogSummary(
                int broker, TopicIdPartition id) {
              return responses.containsKey(broker)
                  ? CompletableFuture.completedFuture(responses.get(broker))
                  : CompletableFuture.failedFuture(new IOException("it is not there"));
            }

            @Override
            public long brokerEpoch(int broker) {
              return brokerEpochs.getOrDefault(broker, 1L);
            }
          },
          ID,
          ReplicaLog.ambiguous(new EpochEnd(3, 100)),
          () -> {});

  private void isAmbiguous(int broker, int epoch, long endOffset) {
    responses.put(broker, Optional.of(ReplicaLog.ambiguous(new EpochEnd(epoch, endOffset))));
  }

  private void isIntact(int broker, int epoch, long endOffset) {
    responses.put(broker, Optional.of(ReplicaLog.intact(new EpochEnd(epoch, endOffset), 0)));
  }

  private OtherLogs compare() {
    return comparison.compare(List.of(2, 3));
  }

  @Test
  void theNewestOfAmbiguousLogsHasAllAcknowledgedRecords() {
    isAmbiguous(2, 3, 100);
    assertThat(compare()).isEqualTo(OtherLogs.MAY_HAVE_THEM);
    isAmbiguous(3, 2, 200);
    assertThat(compare()).isEqualTo(OtherLogs.LACK_THEM);
  }

  @Test
  void oneLongerLogDecidesWithoutTheOthers() {
    isAmbiguous(3, 3, 101);
    assertThat(compare()).isEqualTo(OtherLogs.HAVE_THEM);
  }

  @Test
  void anIntactLogDecidesByItsLengthWithoutTheOthers() {
    isIntact(2, 4, 100);
    assertThat(compare()).isEqualTo(OtherLogs.LACK_THEM);
    isIntact(3, 3, 101);
    assertThat(compare()).isEqualTo(OtherLogs.HAVE_THEM);
  }

  /** An operator may have put files back before the restart. */
  @Test
  void aBrokerIsAskedAgainOnlyAfterItHasRestarted() {
    isAmbiguous(2, 3, 100);
    assertThat(compare()).isEqualTo(OtherLogs.MAY_HAVE_THEM);
    isIntact(2, 3, 150);
    assertThat(compare()).isEqualTo(OtherLogs.MAY_HAVE_THEM);
    brokerEpochs.put(2, 2L);
    assertThat(compare()).isEqualTo(OtherLogs.HAVE_THEM);
  }

  @Test
  void anUnregisteredBrokerIsNotAwaited() {
    isAmbiguous(2, 3, 100);
    responses.put(3, Optional.empty());
    assertThat(compare()).isEqualTo(OtherLogs.LACK_THEM);
  }
}
