package io.barnabas.replica.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.replica.link.LeaderConnector.FetchPosition;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import io.barnabas.replica.manager.Replicas;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When a follower retries, logs and reports the partitions that it cannot fetch. */
class FetchFailuresTest extends FollowerFixture {
  private static FetchedPartition failure(int partition) {
    return failure(partition, Errors.UNKNOWN_TOPIC_ID);
  }

  private static FetchedPartition failure(int partition, Errors error) {
    return new FetchedPartition(id(partition), error, NOTHING, -1, -1, Optional.empty(), -1);
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "UNKNOWN_LEADER_EPOCH",
        "FENCED_LEADER_EPOCH",
        "NOT_LEADER_OR_FOLLOWER",
        "UNKNOWN_TOPIC_ID",
        "UNKNOWN_TOPIC_OR_PARTITION",
        "INCONSISTENT_TOPIC_ID"
      })
  void anErrorThatAnElectionExplainsIsReportedOnlyIfItLasts(Errors error) {
    run((replicas, image) -> {
      FollowedPartition partition = followed(replicas, 1);
      partition.applyResponse(failure(1, error), 10 * SECOND_NANOS);
      partition.applyResponse(failure(1, error), 14 * SECOND_NANOS);
      assertThat(reported(replicas)).isEmpty();
      partition.applyResponse(failure(1, error), 15 * SECOND_NANOS);
      assertThat(reported(replicas)).contains(error.message());
      partition.applyResponse(record(1, 0), 16 * SECOND_NANOS);
      partition.applyResponse(failure(1, error), 17 * SECOND_NANOS);
      assertThat(reported(replicas)).isEmpty();
    });
  }

  @Test
  void anotherErrorIsReportedAtOnce() {
    run((replicas, image) -> {
      afterResponse(failure(1, Errors.KAFKA_STORAGE_ERROR));
      assertThat(reported(replicas)).contains(Errors.KAFKA_STORAGE_ERROR.message());
    });
  }

  private static Optional<String> reported(Replicas replicas) {
    return replicas.require(TOPIC, 1).replication().fetchError();
  }

  @Test
  void whatFailsIsLeftOutForAWhile() {
    run((replicas, image) -> {
      FetchSessionUpdate without = afterResponse(failure(3), failure(8));
      assertThat(without.removed()).containsExactly(id(3), id(8));
      assertThat(without.changed()).isEmpty();
      assertThat(without.maxWaitMs()).isLessThan(100);
      world.threads().sleep(SECOND_NANOS / 10);
      assertThat(afterResponse().changed())
          .extracting(FetchPosition::id)
          .containsExactlyInAnyOrder(id(3), id(8));
      assertThat(wanted()).hasSize(PARTITIONS);
    });
  }

  @Test
  void failuresAreToldWhenTheyLastAndAllAtOnce() {
    run((replicas, image) -> {
      FetchFailureLog failureLog = new FetchFailureLog(2);
      FollowedPartition first = followed(replicas, 1);
      FollowedPartition second = followed(replicas, 2);
      FollowedPartition gone = followed(replicas, 3);
      FollowedPartition recovered = followed(replicas, 4);
      for (FollowedPartition each : List.of(first, second, gone, recovered)) {
        each.applyResponse(failure(each.id().partition()), 0);
        failureLog.recordOutcome(each);
      }
      recovered.applyResponse(record(4, 0), SECOND_NANOS);
      failureLog.recordOutcome(recovered);
      assertThat(failureLog.takeWarningIfFailuresPersist(each -> true, SECOND_NANOS)).isEmpty();
      assertThat(
              failureLog.takeWarningIfFailuresPersist(each -> !each.equals(gone), 6 * SECOND_NANOS))
          .hasValueSatisfying(text ->
              assertThat(text)
                  .startsWith("2 partitions of node 2 cannot be followed, such as ")
                  .contains("t-1: "));
      first.applyResponse(failure(1), 7 * SECOND_NANOS);
      failureLog.recordOutcome(first);
      assertThat(failureLog.takeWarningIfFailuresPersist(each -> true, 60 * SECOND_NANOS))
          .as("once")
          .isEmpty();
    });
  }

  private static FollowedPartition followed(Replicas replicas, int partition) {
    return new FollowedPartition(replicas.require(new TopicPartition("t", partition)), 0, 0);
  }
}
