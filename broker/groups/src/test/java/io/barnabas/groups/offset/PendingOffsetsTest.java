package io.barnabas.groups.offset;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.OpenTransaction;
import io.barnabas.coordinator.Producer;
import io.barnabas.groups.consumer.SimulatedConsumer;
import io.barnabas.groups.machine.Commands;
import io.barnabas.groups.machine.GroupMachine;
import io.barnabas.groups.machine.GroupReads;
import io.barnabas.groups.machine.MachineDriver;
import io.barnabas.groups.machine.Topics;
import io.barnabas.groups.state.CommittedOffset;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.groups.state.OffsetRecords;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Offsets that are committed in transactions, by the rules of Apache Kafka 4.4.0. */
class PendingOffsetsTest {
  private static final String GROUP = Commands.GROUP;
  private static final TopicPartition T0 = new TopicPartition("t", 0);
  private static final TopicPartition T1 = new TopicPartition("t", 1);
  private static final Uuid OLD = Topics.id("t");
  private static final Uuid NEW = new Uuid(7, 7);
  private static final GroupLimits LIMITS =
      new GroupLimits(6_000, 60_000, 0, 3, 10, 1_000_000, 100_000);

  private final MachineDriver driver = new MachineDriver(LIMITS);

  @AfterEach
  void recordsSayTheSame() {
    driver.checkRecords();
  }

  private CommittedOffset offset(long offset, Uuid topic) {
    return new CommittedOffset(offset, -1, "", driver.nowMs(), OptionalLong.empty(), topic);
  }

  private void commitIn(long producerId, TopicPartition partition, long offset) {
    driver.commitIn(producerId, GROUP, partition, offset(offset, OLD));
  }

  private void commit(TopicPartition partition, long offset) {
    commit(partition, offset, OLD);
  }

  private void commit(TopicPartition partition, long offset, Uuid topic) {
    GroupCommand.Commit command = Commands.commit("", -1, partition, offset, "");
    command.request().topics().getFirst().setTopicId(topic);
    driver.ask(command);
  }

  private Optional<Long> committed(TopicPartition partition) {
    return driver.offset(GROUP, partition).map(CommittedOffset::offset);
  }

  private Set<TopicPartition> unstable() {
    return GroupReads.partitionsWithPendingOffsets(driver.state(), GROUP);
  }

  @Test
  void offsetsCountWhenTheirTransactionCommits() {
    commit(T0, 1);
    commitIn(5, T0, 10);
    commitIn(5, T1, 11);
    commitIn(6, T1, 12);
    driver.failOver();
    assertThat(unstable()).containsExactlyInAnyOrder(T0, T1);
    assertThat(committed(T0)).contains(1L);
    assertThat(committed(T1)).isEmpty();
    driver.end(6, false);
    assertThat(unstable()).containsExactlyInAnyOrder(T0, T1);
    driver.end(5, true);
    assertThat(unstable()).isEmpty();
    assertThat(committed(T0)).contains(10L);
    assertThat(committed(T1)).contains(11L);
  }

  /** As a producer commits for a member of its group. */
  private Errors commitAs(String member, int generation, int version) {
    GroupCommand.Commit plain = Commands.commit(member, generation, T0, 10, "");
    OpenTransaction transaction = new OpenTransaction(new Producer(5, (short) 0), Optional.empty());
    long waiter =
        driver.ask(
            new GroupCommand.Commit(
                plain.request(), version, Optional.of(transaction), Optional.empty()));
    return Errors.forCode(
        driver
            .requireResponse(waiter, OffsetCommitResponseData.class)
            .topics()
            .getFirst()
            .partitions()
            .getFirst()
            .errorCode());
  }

  /** Old producers name no member, and know no groups that are gone. */
  @Test
  void onlyMembersCommitInTransactionsUnlessNoneIsNamed() {
    assertThat(commitAs("gone", 3, 8)).isEqualTo(Errors.ILLEGAL_GENERATION);
    assertThat(commitAs("gone", 3, 10)).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
    assertThat(commitAs("", -1, 8)).isEqualTo(Errors.NONE);
    assertThat(unstable()).containsExactly(T0);
    SimulatedConsumer consumer = new SimulatedConsumer(driver, "m", null).reading("t");
    assertThat(consumer.heartbeat(Topics.with(Topics.NONE, "t", 2), false)).isEqualTo(Errors.NONE);
    String member = consumer.id();
    assertThat(commitAs("", -1, 8)).as("while the group has members").isEqualTo(Errors.NONE);
    assertThat(commitAs("other", 1, 8)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    assertThat(commitAs(member, 99, 8)).isEqualTo(Errors.ILLEGAL_GENERATION);
    assertThat(commitAs(member, 99, 10)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
  }

  @Test
  void aLaterCommitOutsideOfTheTransactionStays() {
    commitIn(5, T0, 10);
    commit(T0, 3);
    assertThat(committed(T0)).contains(3L);
    assertThat(unstable()).containsExactly(T0);
    driver.end(5, true);
    assertThat(committed(T0)).contains(3L);
    assertThat(unstable()).isEmpty();
  }

  @Test
  void ofTwoTransactionsTheLaterRecordCounts() {
    commitIn(5, T0, 10);
    commitIn(6, T0, 11);
    driver.end(6, true);
    driver.end(5, true);
    assertThat(committed(T0)).contains(11L);
    commitIn(5, T0, 20);
    commitIn(6, T0, 21);
    driver.end(5, true);
    assertThat(committed(T0)).contains(20L);
    driver.end(6, true);
    assertThat(committed(T0)).contains(21L);
  }

  @Test
  void deletedOffsetsDoNotComeBack() {
    commitIn(5, T0, 10);
    commitIn(5, T1, 11);
    OffsetDeleteRequestData request = new OffsetDeleteRequestData().setGroupId(GROUP);
    request
        .topics()
        .add(
            new OffsetDeleteRequestTopic()
                .setName("t")
                .setPartitions(List.of(new OffsetDeleteRequestPartition().setPartitionIndex(0))));
    long waiter =
        driver.ask(
            new GroupCommand.DeleteOffsets(request, new GroupCommand.Client("tool", "/10.0.0.2")));
    assertThat(driver.requireResponse(waiter, OffsetDeleteResponseData.class).errorCode()).isZero();
    assertThat(unstable()).containsExactly(T1);
    driver.end(5, true);
    assertThat(committed(T0)).isEmpty();
    assertThat(committed(T1)).contains(11L);
  }

  @Test
  void aDeletedGroupDoesNotComeBack() {
    commit(T0, 1);
    commitIn(5, T0, 10);
    commitIn(5, T1, 11);
    long waiter = driver.ask(new GroupCommand.DeleteGroup(GROUP));
    assertThat(driver.requireResponse(waiter, Errors.class)).isEqualTo(Errors.NONE);
    driver.end(5, true);
    assertThat(driver.state().ids()).isEmpty();
  }

  @Test
  void nothingExpiresThatAnOpenTransactionMayChange() {
    commit(T0, 1);
    commit(T1, 1);
    commitIn(5, T0, 10);
    driver.advance(3_000_000);
    assertThat(committed(T0)).contains(1L);
    assertThat(committed(T1)).isEmpty();
    driver.end(5, false);
    driver.advance(3_000_000);
    assertThat(driver.state().ids()).isEmpty();
  }

  @Test
  void offsetsOfADeletedTopicNeverCount() {
    commitIn(5, T0, 10);
    commitIn(5, T1, 11);
    driver.create("t", OLD);
    driver.delete("t", true);
    driver.create("t", NEW);
    commit(T1, 4, NEW);
    driver.advance(0);
    driver.end(5, true);
    assertThat(committed(T0)).isEmpty();
    assertThat(committed(T1)).contains(4L);
    assertThat(driver.state().deleted()).isEmpty();
  }

  /** The record that deletes the old offset would take the new one with it. */
  @Test
  void anOffsetForANewTopicCountsAlthoughTheOldOneIsStillBeingForgotten() {
    commit(T0, 1);
    driver.delete("t", true);
    driver.create("t", NEW);
    driver.commitIn(5, GROUP, T0, offset(10, NEW));
    driver.advance(5_000);
    driver.end(5, true);
    driver.advance(5_000);
    assertThat(committed(T0)).contains(10L);
    assertThat(driver.state().deleted()).isEmpty();
  }

  /** A new leader finds offsets for both topics in transactions that are open. */
  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void anOffsetForANewTopicCountsAlthoughAnOpenTransactionHasOneForTheOldTopic(
      boolean isCommitted, boolean oldEndsFirst) {
    driver.create("t", NEW);
    if (isCommitted) {
      commit(T0, 1, NEW);
    }
    driver.commitIn(5, GROUP, T0, offset(10, OLD));
    driver.commitIn(6, GROUP, T0, offset(20, NEW));
    driver.failOver();
    driver.advance(5_000);
    driver.end(oldEndsFirst ? 5 : 6, true);
    driver.advance(5_000);
    driver.end(oldEndsFirst ? 6 : 5, true);
    assertThat(committed(T0)).contains(20L);
    driver.advance(5_000);
    assertThat(committed(T0)).contains(20L);
    assertThat(driver.state().deleted()).isEmpty();
  }

  @Test
  void anOffsetForADeletedTopicIsForgottenOnceNoOtherTransactionNeedsItsPlace() {
    driver.create("t", NEW);
    commit(T0, 1, NEW);
    driver.commitIn(5, GROUP, T0, offset(10, OLD));
    driver.commitIn(6, GROUP, T0, offset(20, NEW));
    driver.failOver();
    driver.advance(5_000);
    driver.end(6, false);
    driver.advance(5_000);
    driver.end(5, true);
    assertThat(committed(T0)).contains(1L);
    assertThat(driver.state().deleted()).isEmpty();
  }

  /** Nodes of the first release know an offset's own time to expire in version 1 only. */
  @Test
  void anOffsetThatIsWrittenAgainKeepsItsFormat() {
    CommittedOffset expiring =
        new CommittedOffset(7, -1, "", 1, OptionalLong.of(5_000_000), Uuid.ZERO_UUID);
    CoordinatorRecord record = OffsetRecords.of(GROUP, T0, expiring, (short) 0);
    driver.create("t", NEW);
    driver.store(record);
    commitIn(5, T0, 10);
    driver.failOver();
    GroupStep step = new GroupStep(driver.state(), driver.nowMs());
    DeletedTopics.deleteOffsetsOfDeletedTopics(step);
    assertThat(step.decision().records()).containsExactly(record);
    assertThat(step.state().pending().topics()).isEmpty();
  }

  private void storeWithoutId(TopicPartition partition, long offset) {
    driver.store(OffsetRecords.of(GROUP, partition, offset(offset, Uuid.ZERO_UUID), (short) 1));
  }

  /** Old clients committed without an id. A new leader gives the topic's id to such offsets. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void offsetsWithoutATopicIdKeepNoTransactionFromCounting(boolean hasId) {
    driver.create("t", OLD);
    storeWithoutId(T0, 1);
    storeWithoutId(T1, 2);
    driver.commitIn(5, GROUP, T0, offset(10, hasId ? OLD : Uuid.ZERO_UUID));
    driver.failOver();
    driver.advance(10_000);
    assertThat(committed(T0)).contains(1L);
    assertThat(driver.offset(GROUP, T1)).map(CommittedOffset::topicId).contains(OLD);
    driver.end(5, true);
    assertThat(committed(T0)).contains(10L);
    driver.advance(10_000);
    assertThat(driver.offset(GROUP, T0)).map(CommittedOffset::topicId).contains(OLD);
  }

  @Test
  void anOffsetOfANewTopicDoesNotGetTheIdOfTheOldOne() {
    driver.create("t", OLD);
    storeWithoutId(T0, 1);
    commitIn(5, T0, 10);
    driver.failOver();
    driver.advance(10);
    driver.delete("t", true);
    driver.create("t", NEW);
    driver.advance(10);
    storeWithoutId(T0, 2);
    driver.advance(10_000);
    assertThat(driver.offset(GROUP, T0)).map(CommittedOffset::topicId).contains(Uuid.ZERO_UUID);
    assertThat(committed(T0)).contains(2L);
  }

  /** A record of a log. */
  private sealed interface Entry {
    /** An offset, or none any more; in a transaction unless the producer is -1. */
    record Offset(long producerId, TopicPartition partition, Optional<Long> value)
        implements Entry {}

    record End(long producerId, boolean commits) implements Entry {}
  }

  private static List<Entry> anyLog(Random random) {
    List<Entry> log = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      TopicPartition partition = random.nextBoolean() ? T0 : T1;
      long producerId = random.nextInt(3);
      log.add(
          switch (random.nextInt(8)) {
            case 0, 1 -> new Entry.Offset(-1, partition, Optional.of((long) i));
            case 2 -> new Entry.Offset(-1, partition, Optional.empty());
            case 3, 4 -> new Entry.End(producerId, random.nextBoolean());
            default -> new Entry.Offset(producerId, partition, Optional.of((long) i));
          });
    }
    for (int i = 0; i < 3; i++) {
      log.add(new Entry.End(i, random.nextBoolean()));
    }
    return log;
  }

  private Map<TopicPartition, Long> replayed(List<Entry> log) {
    GroupMachine machine =
        new GroupMachine(
            LIMITS,
            MachineDriver.CONSUMERS,
            MachineDriver.STREAMS,
            Optional.empty(),
            Long.MAX_VALUE);
    GroupsState state = machine.initial();
    for (Entry entry : log) {
      state =
          switch (entry) {
            case Entry.Offset(long producerId, TopicPartition partition, Optional<Long> value) -> {
              CoordinatorRecord record =
                  value
                      .map(offset ->
                          OffsetRecords.of(GROUP, partition, offset(offset, OLD), (short) 1))
                      .orElseGet(() -> OffsetRecords.tombstone(GROUP, partition));
              yield producerId < 0
                  ? machine.replay(state, record)
                  : machine.replay(state, record, new Producer(producerId, (short) 0));
            }
            case Entry.End(long producerId, boolean commits) ->
                machine.onTransactionEnded(state, new Producer(producerId, (short) 0), commits);
          };
    }
    assertThat(state.pending().byProducer()).isEmpty();
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (TopicPartition partition : List.of(T0, T1)) {
      state.offsets().find(GROUP, partition).ifPresent(o -> offsets.put(partition, o.offset()));
    }
    return offsets;
  }

  /** The log without records of aborted transactions, and without those that have later ones. */
  private static List<Entry> compacted(List<Entry> log) {
    Set<TopicPartition> later = new HashSet<>();
    Map<Long, Boolean> commits = new HashMap<>();
    List<Entry> kept = new ArrayList<>();
    for (Entry entry : log.reversed()) {
      boolean stays =
          switch (entry) {
            case Entry.Offset offset ->
                commits.getOrDefault(offset.producerId(), true) && later.add(offset.partition());
            case Entry.End end -> {
              commits.put(end.producerId(), end.commits());
              yield true;
            }
          };
      if (stays) {
        kept.addFirst(entry);
      }
    }
    return kept;
  }

  @Test
  void aCompactedLogSaysTheSameAsTheWholeOne() {
    int different = 0;
    for (long seed : Seeds.atLeast(2_000)) {
      List<Entry> log = anyLog(new Random(seed));
      Map<TopicPartition, Long> whole = replayed(log);
      assertThat(replayed(compacted(log))).as("seed " + seed).isEqualTo(whole);
      different += whole.size();
    }
    assertThat(different).as("offsets that were compared").isGreaterThan(2_000);
  }
}
