package io.barnabas.tiering.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Effect;
import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.remote.TieredRange;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.state.SegmentCommand.Append;
import io.barnabas.tiering.state.SegmentCommand.Claim;
import io.barnabas.tiering.state.SegmentCommand.Fence;
import io.barnabas.tiering.state.SegmentCommand.Purge;
import io.barnabas.tiering.state.SegmentCommand.RaiseStart;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class SegmentMachineTest {
  private static final Uuid TOPIC = new Uuid(7, 7);
  private static final LogKey KEY = new LogKey(TOPIC, 0, 0);

  private final SegmentMachine machine = new SegmentMachine();

  /** The topic as compaction leaves it. */
  private final Map<Bytes, CoordinatorRecord> compacted = new LinkedHashMap<>();

  private TieredLogs logs = TieredLogs.EMPTY;
  private ClusterImage image =
      ClusterImage.empty("c")
          .apply(
              List.of(
                  new MetadataRecord.TopicCreated("t", TOPIC),
                  new MetadataRecord.PartitionAdded(
                      TOPIC, 0, new PartitionImage(List.of(1), List.of(1), 1, 0, 0)),
                  new MetadataRecord.ConfigChanged(
                      new ConfigResource(ConfigResource.Type.TOPIC, "t"),
                      "remote.storage.enable",
                      Optional.of("true"))));

  private Errors decide(SegmentCommand command) {
    var decision = machine.decide(logs, command, 0, image, 0);
    logs = decision.state();
    for (CoordinatorRecord record : decision.records()) {
      compacted.remove(record.key());
      record.value().ifPresent(_ -> compacted.put(record.key(), record));
    }
    return decision.effects().getFirst() instanceof Effect.Response<?>(_, ApiException refusal)
        ? Errors.forException(refusal)
        : Errors.NONE;
  }

  private Errors append(long session, long baseOffset, long endOffset) {
    SegmentId id = new SegmentId("c." + TOPIC, TOPIC, 0, baseOffset, 1, session);
    return decide(
        new Append(
            KEY, session, List.of(new RemoteSegment(id, endOffset, 1, 100, 10, baseOffset))));
  }

  @Test
  void aRepeatedClaimMarksALossOnlyIfItsLeaderKnewAnotherEnd() {
    decide(new Claim(KEY, 1, 0, -1));
    decide(new Claim(KEY, 1, 10, 0));
    assertThat(logs.get(KEY).head().mayHaveSkipped(9)).isFalse();
    decide(new Claim(KEY, 1, 10, 20));
    assertThat(logs.get(KEY).head().mayHaveSkipped(9)).isTrue();
  }

  @Test
  void aClaimFencesEarlierLeaders() {
    decide(new Claim(KEY, 1, 0, -1));
    decide(new Claim(KEY, 2, 0, -1));
    assertThat(append(1, 0, 10)).isEqualTo(Errors.FENCED_STATE_EPOCH);
    assertThat(decide(new Claim(KEY, 1, 0, -1))).isEqualTo(Errors.FENCED_LEADER_EPOCH);
    assertThat(decide(new RaiseStart(KEY, 1, 5))).isEqualTo(Errors.FENCED_LEADER_EPOCH);
    assertThat(append(2, 0, 10)).isEqualTo(Errors.NONE);
    decide(new Fence(KEY));
    assertThat(append(2, 10, 20)).isEqualTo(Errors.FENCED_STATE_EPOCH);
  }

  @Test
  void theHeapBoundCountsEachSegmentAndRefusesNoClaim() {
    Claim claim = new Claim(KEY, 1, 0, -1);
    decide(claim);
    TieredLogs claimed = logs;
    assertThat(machine.growth(claim, TieredLogs.EMPTY, claimed).isRefusable()).isFalse();

    append(1, 0, 10);
    HeapGrowth growth = machine.growth(new Append(KEY, 1, List.of()), claimed, logs);
    assertThat(growth.isRefusable()).isTrue();
    assertThat(growth.bytes()).isPositive();
    decide(new RaiseStart(KEY, 1, 10));
    assertThat(machine.bytes(logs)).isEqualTo(machine.bytes(claimed));
  }

  @Test
  void anUploadSkipsNoOffsetsAndOnlyADeletionAccountsForThoseThatAClaimHasSkipped() {
    decide(new Claim(KEY, 1, 0, -1));
    assertThat(append(1, 10, 20)).isEqualTo(Errors.INVALID_REQUEST);
    decide(new Claim(KEY, 1, 10, 10));
    decide(new RaiseStart(KEY, 1, 10));
    assertThat(append(2, 10, 20)).isEqualTo(Errors.NONE);
    assertThat(logs.get(KEY).head().mayHaveSkipped(9)).isTrue();
    decide(new RaiseStart(KEY, 1, 11));
    assertThat(logs.get(KEY).head().mayHaveSkipped(9)).isFalse();
  }

  private Errors relist(int leaderEpoch, long baseOffset, long endOffset) {
    SegmentId id = new SegmentId("c." + TOPIC, TOPIC, 0, baseOffset, 0, 0);
    RemoteSegment segment = new RemoteSegment(id, endOffset, 0, 100, 10, baseOffset);
    return decide(new SegmentCommand.Relist(KEY, leaderEpoch, List.of(segment)));
  }

  @Test
  void onlyLostSegmentsThatPrecedeTheListAreListedAgain() {
    decide(new Claim(KEY, 1, 20, -1));
    decide(new RaiseStart(KEY, 1, 20));
    append(1, 20, 30);
    assertThat(relist(0, 10, 20)).isEqualTo(Errors.FENCED_LEADER_EPOCH);
    assertThat(relist(1, 10, 19)).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(relist(1, 10, 21)).isEqualTo(Errors.INVALID_REQUEST);

    assertThat(relist(1, 10, 20)).isEqualTo(Errors.NONE);

    assertThat(logs.get(KEY).range()).isEqualTo(new TieredRange(10, 30, 1));
    assertThat(logs.get(KEY).head().mayHaveSkipped(10)).isFalse();
    assertThat(logs.get(KEY).head().mayHaveSkipped(9)).isTrue();
    decide(new RaiseStart(KEY, 1, 20));
    assertThat(relist(1, 10, 20)).as("deleted").isEqualTo(Errors.INVALID_REQUEST);
  }

  @Test
  void segmentsNeitherOverlapNorLeaveGaps() {
    decide(new Claim(KEY, 1, 0, -1));
    decide(new RaiseStart(KEY, 1, 3));
    append(1, 3, 10);
    assertThat(append(1, 9, 20)).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(append(1, 11, 20)).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(logs.get(KEY).range()).isEqualTo(new TieredRange(3, 10, 1));
    decide(new RaiseStart(KEY, 1, 15));
    append(1, 10, 20);
    assertThat(logs.get(KEY).range()).isEqualTo(new TieredRange(15, 20, 1));
  }

  @Test
  void theCompactedTopicGivesTheSameStateAndEndsEmpty() {
    decide(new Claim(KEY, 1, 0, -1));
    for (int i = 0; i < 3_000; i++) {
      append(1, i, i + 1L);
    }
    decide(new RaiseStart(KEY, 1, 2_990));
    assertThat(logs.get(KEY).summary().sizeBytes()).isEqualTo(1_000);
    TieredLogs loaded = TieredLogs.EMPTY;
    for (CoordinatorRecord record : compacted.values()) {
      loaded = machine.replay(loaded, record);
    }
    assertThat(loaded).isEqualTo(logs);
    decide(new Purge(KEY));
    assertThat(logs.segmentCount()).isEqualTo(10);
    image = image.apply(List.of(new MetadataRecord.TopicDeleted(TOPIC)));
    assertThat(decide(new Claim(KEY, 1, 0, -1))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    decide(new Purge(KEY));
    decide(new Purge(KEY));
    assertThat(compacted).isEmpty();
    assertThat(machine.bytes(logs)).isZero();
  }
}
