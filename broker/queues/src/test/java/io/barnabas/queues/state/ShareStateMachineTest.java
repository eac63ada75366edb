package io.barnabas.queues.state;

import static io.barnabas.queues.state.DeliveryState.ACKNOWLEDGED;
import static io.barnabas.queues.state.DeliveryState.ARCHIVED;
import static io.barnabas.queues.state.DeliveryState.ARCHIVING;
import static io.barnabas.queues.state.DeliveryState.AVAILABLE;
import static io.barnabas.queues.state.ShareStateDriver.KEY;
import static io.barnabas.queues.state.ShareStateDriver.TOPIC;
import static io.barnabas.queues.state.ShareStateDriver.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.HeapGrowth;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.queues.state.ShareStateCommand.Delete;
import io.barnabas.queues.state.ShareStateCommand.Initialize;
import io.barnabas.queues.state.ShareStateCommand.Read;
import io.barnabas.queues.state.ShareStateCommand.Write;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShareStateMachineTest {
  private final ShareStateDriver driver = new ShareStateDriver();

  @BeforeEach
  void initialize() {
    assertThat(driver.submit(new Initialize(KEY, 1, -1))).isEqualTo(Errors.NONE);
  }

  @AfterEach
  void theLogHasTheSameState() {
    driver.failOver();
  }

  @Test
  void aLateWriteLowersNeitherTheStartNorTheCompleteCount() {
    driver.write(1, 0, 10, range(15, 19, ACKNOWLEDGED, 1));
    assertThat(driver.write(1, 0, 5, range(5, 17, AVAILABLE, 2))).isEqualTo(Errors.NONE);
    assertThat(driver.states.summary(KEY)).isEqualTo(new StateSummary(1, 0, 10, 5));
    assertThat(driver.read(0).ranges())
        .containsExactly(range(10, 14, AVAILABLE, 2), range(15, 19, ACKNOWLEDGED, 1));
  }

  @Test
  void aRepeatedInitializationChangesNothingAndAResetFencesOldWrites() {
    driver.write(1, 0, 10, range(15, 19, ACKNOWLEDGED, 1));
    StoredState before = driver.read(0);
    assertThat(driver.submit(new Initialize(KEY, 1, -1))).isEqualTo(Errors.NONE);
    assertThat(driver.read(0)).isEqualTo(before);
    driver.submit(new Initialize(KEY, 2, 3));
    assertThat(driver.submit(new Initialize(KEY, 1, -1))).isEqualTo(Errors.FENCED_STATE_EPOCH);
    assertThat(driver.write(1, 0, 20)).isEqualTo(Errors.FENCED_STATE_EPOCH);
    assertThat(driver.write(3, 0, 20)).isEqualTo(Errors.FENCED_STATE_EPOCH);
    assertThat(driver.read(0)).isEqualTo(new StoredState(2, 3, List.of()));
  }

  @Test
  void aReadFencesEarlierLeadersBeyondAFailoverAndAReset() {
    driver.read(4);
    driver.failOver();
    assertThat(driver.write(1, 3, 0)).isEqualTo(Errors.FENCED_LEADER_EPOCH);
    driver.submit(new Initialize(KEY, 2, 0));
    assertThat(driver.submit(new Read(KEY, 3))).isEqualTo(Errors.FENCED_LEADER_EPOCH);
  }

  @Test
  void lateRequestsOfADeletedGroupSpareItsSuccessor() {
    driver.submit(new Delete(KEY, 1));
    assertThat(driver.write(1, 0, 9)).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(driver.states.summary(KEY)).isEqualTo(StateSummary.UNINITIALIZED);
    driver.submit(new Initialize(KEY, 2, 0));
    assertThat(driver.submit(new Delete(KEY, 1))).isEqualTo(Errors.NONE);
    assertThat(driver.write(1, 0, 9)).isEqualTo(Errors.FENCED_STATE_EPOCH);
    assertThat(driver.read(0)).isEqualTo(new StoredState(2, 0, List.of()));
  }

  @Test
  void invalidWritesAreRefused() {
    assertThat(
            List.of(
                driver.write(-1, 0, 0),
                driver.write(1, -1, 0),
                driver.write(1, 0, 0, range(5, 4, AVAILABLE, 1)),
                driver.write(1, 0, 0, range(-1, 4, AVAILABLE, 1)),
                driver.write(1, 0, 0, range(0, Long.MAX_VALUE, AVAILABLE, 1)),
                driver.write(1, 0, 0, range(0, 4, AVAILABLE, -1))))
        .containsOnly(Errors.INVALID_REQUEST);
  }

  @Test
  void aGroupIdMayHaveColons() {
    assertThat(SharePartitionKey.parse(KEY.coordinatorKey())).contains(KEY);
    assertThat(List.of("", ":", "g", "g:0", "g:x:0", ":" + TOPIC + ":0", "g:" + TOPIC + ":x"))
        .allMatch(key -> SharePartitionKey.parse(key).isEmpty());
  }

  @Test
  void aSlowRecordLeavesFewRangesAndAShortLogBehindIt() {
    for (int offset = 1; offset < Checkpoints.MAX_CHANGES; offset++) {
      driver.write(
          1, 0, 0, range(offset, offset, offset % 2 == 0 ? ACKNOWLEDGED : ARCHIVED, offset % 3));
    }
    assertThat(driver.read(0).ranges()).hasSize(StoredRanges.MAX_EXACT);
    assertThat(driver.states.summary(KEY).deliveryCompleteCount())
        .isEqualTo(Checkpoints.MAX_CHANGES - 1);
    assertThat(driver.timerMs).isZero();
    driver.expire();
    assertThat(driver.log).hasSize(1);
    assertThat(driver.timerMs).isNegative();
  }

  @Test
  void theLargestSnapshotFitsABatch() {
    var key = new SharePartitionKey("g".repeat(Short.MAX_VALUE), TOPIC, 0);
    List<StateRange> ranges =
        LongStream.rangeClosed(0, ShareStateMachine.MAX_RANGES)
            .mapToObj(i -> new StateRange(i, i, ARCHIVING, 1, i + 1, DeadLetterCause.EXPIRED))
            .toList();
    driver.submit(new Initialize(key, 1, 0));
    assertThat(driver.submit(new Write(key, new StateWrite(1, 0, 0, 0, ranges))))
        .isEqualTo(Errors.INVALID_REQUEST);
    assertThat(driver.submit(new Write(key, new StateWrite(1, 0, 1, 0, ranges))))
        .isEqualTo(Errors.NONE);
    driver.expire();
    driver.expire();
    assertThat(driver.log).hasSize(2);
  }

  @Test
  void theStateOfADeletedTopicIsRemoved() {
    driver.expire();
    driver.image = ClusterImage.empty("c");
    driver.apply(
        driver.machine.onTopicsDeleted(driver.states, Set.of(new NamedTopic("t", TOPIC)), 7));
    assertThat(driver.states.bytes()).isZero();
    assertThat(driver.submit(new Initialize(KEY, 2, 0)))
        .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    driver.failOver();
    assertThat(driver.timerMs).isPositive();
    driver.expire();
    assertThat(driver.log).isEmpty();
  }

  @Test
  void aFullHeapMayRefuseOnlyNewSharePartitions() {
    assertThat(driver.growth).matches(growth -> growth.isNew() && growth.isRefusable());
    driver.write(1, 0, 0);
    assertThat(driver.growth).isEqualTo(HeapGrowth.NONE);
    driver.write(1, 0, 0, range(0, 9, AVAILABLE, 1));
    assertThat(driver.growth).matches(growth -> growth.bytes() > 0 && !growth.isRefusable());
    driver.write(1, 0, 0, range(5, 5, ACKNOWLEDGED, 2));
    assertThat(driver.growth).matches(growth -> growth.bytes() > 0 && !growth.isRefusable());
  }

  @Test
  void recordsHaveKafkasLayout() {
    driver.write(1, 3, 4, new StateRange(5, 6, ARCHIVING, 2, 9, DeadLetterCause.REJECTED));
    String key = "0003613a62 0000000000000001 0000000000000002 00000000 ";
    List<String> expected =
        List.of(
            "0000"
                + key
                + "0000 00000000 00000001 00000000 ffffffffffffffff"
                + " 0000000000000007 0000000000000007 01 00",
            "0001"
                + key
                + "0000 00000000 00000003 0000000000000004"
                + " 02 0000000000000005 0000000000000006 03 0002"
                + " 02 904e080000000000000009 914e0101 01 000400000000");
    HexFormat hex = HexFormat.of();
    assertThat(driver.log)
        .map(each ->
            hex.formatHex(each.key().array()) + hex.formatHex(each.value().orElseThrow().array()))
        .isEqualTo(expected.stream().map(each -> each.replace(" ", "")).toList());
  }
}
