package io.barnabas.groups.offset;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.NamedTopic;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.consumer.SimulatedConsumer;
import io.barnabas.groups.machine.Commands;
import io.barnabas.groups.machine.GroupReads;
import io.barnabas.groups.machine.MachineDriver;
import io.barnabas.groups.machine.Topics;
import io.barnabas.groups.state.CommittedOffset;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.OffsetRecords;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Offsets of topics that are deleted, and perhaps created again. */
class DeletedTopicsTest {
  private static final Uuid OLD = new Uuid(1, 1);
  private static final Uuid NEW = new Uuid(1, 2);
  private static final int NEWEST = 10;
  private static final int PARTITIONS = 50;

  private final MachineDriver driver =
      new MachineDriver(new GroupLimits(6_000, 60_000, 0, 3, 10, 1_000_000, 100_000));

  @AfterEach
  void recordsSayTheSame() {
    driver.checkRecords();
  }

  private static GroupCommand.Commit commit(
      String group, String member, int epoch, NamedTopic topic, int partitions, long offset) {
    List<OffsetCommitRequestPartition> committed =
        IntStream.range(0, partitions)
            .mapToObj(n ->
                new OffsetCommitRequestPartition()
                    .setPartitionIndex(n)
                    .setCommittedOffset(offset)
                    .setCommittedMetadata(""))
            .toList();
    return new GroupCommand.Commit(
        new OffsetCommitRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setGenerationIdOrMemberEpoch(epoch)
            .setTopics(
                List.of(
                    new OffsetCommitRequestTopic()
                        .setName(topic.name())
                        .setTopicId(topic.id())
                        .setPartitions(committed))),
        NEWEST,
        Optional.empty(),
        Optional.empty());
  }

  private Errors decided(GroupCommand.Commit commit) {
    long waiter = driver.ask(commit);
    return Errors.forCode(
        driver
            .requireResponse(waiter, OffsetCommitResponseData.class)
            .topics()
            .getFirst()
            .partitions()
            .getFirst()
            .errorCode());
  }

  private Errors commit(String group, Uuid topic, int partitions, long offset) {
    return decided(commit(group, "", -1, new NamedTopic("t", topic), partitions, offset));
  }

  private Optional<Long> read(String group, Uuid topic, int partition) {
    return GroupReads.offset(driver.state(), group, new TopicIdPartition(topic, partition, "t"))
        .map(CommittedOffset::offset);
  }

  /** With more than go into one batch. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyWhatWasCommittedForTheDeletedTopicGoes(boolean isTold) {
    for (int i = 0; i < 60; i++) {
      assertThat(commit("old-" + i, OLD, PARTITIONS, 1_000)).isEqualTo(Errors.NONE);
    }
    driver.delete("t", isTold);
    driver.create("t", NEW);
    assertThat(read("old-1", NEW, 0)).as("before the clean-up").isEmpty();
    assertThat(commit("old-1", NEW, 1, 1)).isEqualTo(Errors.NONE);
    assertThat(commit("new", NEW, PARTITIONS, 2)).isEqualTo(Errors.NONE);
    if (!isTold) {
      driver.failOver();
    }
    driver.advance(0);
    assertThat(driver.state().ids()).containsExactlyInAnyOrder("old-1", "new");
    assertThat(driver.state().offsets().of("old-1").get("t")).containsOnlyKeys(0);
    assertThat(read("old-1", NEW, 0)).contains(1L);
    assertThat(driver.state().offsets().of("new").get("t")).hasSize(PARTITIONS);
    assertThat(driver.state().deleted()).isEmpty();
  }

  /** As released versions wrote it for clients that say when an offset is to be forgotten. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void whatWasCommittedWithoutAnIdIsReadUntilItsTopicIsDeleted(boolean isTold) {
    assertThat(commit("other", OLD, 1, 1)).isEqualTo(Errors.NONE);
    TopicPartition partition = new TopicPartition("t", 0);
    driver.store(
        OffsetRecords.of(
            "g",
            partition,
            new CommittedOffset(7, -1, "", 0, OptionalLong.of(Long.MAX_VALUE), Uuid.ZERO_UUID),
            (short) 1));
    driver.failOver();
    assertThat(read("g", OLD, 0)).contains(7L);
    driver.delete("t", isTold);
    if (!isTold) {
      driver.failOver();
    }
    driver.advance(0);
    assertThat(driver.state().ids()).isEmpty();
  }

  /** Its topic's id is not in the old record, so it is noted as soon as the record is loaded. */
  @Test
  void whatWasCommittedWithoutAnIdIsNotReadForATopicThatIsCreatedAgain() {
    assertThat(commit("other", OLD, 1, 1)).isEqualTo(Errors.NONE);
    for (int i = 0; i < 300; i++) {
      driver.store(
          OffsetRecords.of(
              "g",
              new TopicPartition("t", i),
              new CommittedOffset(7, -1, "", 0, OptionalLong.empty(), Uuid.ZERO_UUID),
              (short) 1));
    }
    driver.failOver();
    driver.advance(0);
    assertThat(read("g", OLD, 299)).contains(7L);
    driver.delete("t", false);
    driver.create("t", NEW);
    driver.failOver();
    assertThat(read("g", NEW, 0)).isEmpty();
    assertThat(read("g", NEW, 299)).isEmpty();
    driver.advance(0);
    assertThat(driver.state().ids()).isEmpty();
  }

  /** A topic may take small batches only, and what it refuses would be tried again for ever. */
  @Test
  void offsetsAreDeletedInSmallBatches() {
    for (int i = 0; i < 10; i++) {
      assertThat(commit("g-" + i, OLD, PARTITIONS, 1_000)).isEqualTo(Errors.NONE);
    }
    driver.delete("t", true);
    GroupStep step = new GroupStep(driver.state(), 0);
    DeletedTopics.deleteOffsetsOfDeletedTopics(step);
    assertThat(step.decision().records().stream().mapToInt(CoordinatorRecord::maxBytes).sum())
        .isBetween(1_000, 20_000);
    driver.advance(0);
    assertThat(driver.state().ids()).isEmpty();
  }

  /** It was made when the topic was there still, and would replace what is committed now. */
  @Test
  void aCommitThatWaitedWhileItsTopicWasDeletedIsRefused() {
    assertThat(commit("g", OLD, 1, 1_000)).isEqualTo(Errors.NONE);
    driver.delete("t", true);
    assertThat(commit("g", OLD, 1, 1_001)).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    driver.create("t", NEW);
    assertThat(commit("g", NEW, 1, 3)).isEqualTo(Errors.NONE);
    assertThat(commit("g", OLD, 1, 1_001)).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    assertThat(read("g", NEW, 0)).contains(3L);
  }

  @Test
  void allOffsetsOfAGroupAreThoseOfTopicsThatExist() throws IOException {
    assertThat(commit("g", OLD, 2, 5)).isEqualTo(Errors.NONE);
    ClusterImage before = Topics.NONE.apply(List.of(new MetadataRecord.TopicCreated("t", OLD)));
    ClusterImage after = Topics.NONE.apply(List.of(new MetadataRecord.TopicCreated("t", NEW)));
    assertThat(GroupReads.offsets(driver.state(), "g", before))
        .containsOnlyKeys(new NamedTopic("t", OLD))
        .hasEntrySatisfying(
            new NamedTopic("t", OLD), found -> assertThat(found).containsOnlyKeys(0, 1));
    assertThat(GroupReads.offsets(driver.state(), "g", after)).isEqualTo(Map.of());
    assertThat(GroupReads.offsets(driver.state(), "g", Topics.NONE)).isEqualTo(Map.of());
    assertThat(partitionsWithOffsets(before))
        .containsExactly(new TopicIdPartition(OLD, 0, "t"), new TopicIdPartition(OLD, 1, "t"));
    assertThat(partitionsWithOffsets(after)).isEmpty();
    assertThat(partitionsWithOffsets(Topics.NONE)).isEmpty();
  }

  private List<TopicIdPartition> partitionsWithOffsets(ClusterImage image) throws IOException {
    List<TopicIdPartition> found = new ArrayList<>();
    GroupReads.readOffsets(driver.state(), "g", image, (partition, _) -> found.add(partition));
    return found;
  }

  private static void settle(SimulatedConsumer member, ClusterImage image) {
    for (int i = 0; i < 5; i++) {
      assertThat(member.heartbeat(image, false)).isEqualTo(Errors.NONE);
      member.reconcile();
    }
  }

  /**
   * A Java consumer commits before it gives a partition up, names the id that the topic has now,
   * and repeats what is refused for minutes. Another node may coordinate the group by then.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberGivesUpADeletedTopicWithACommitThatIsNotKept(boolean failsOver) {
    ClusterImage image = Topics.with(Topics.NONE, "t", 1);
    SimulatedConsumer member = new SimulatedConsumer(driver, "1", null).reading("t");
    settle(member, image);
    assertThat(member.owned()).containsExactly(new PartitionId(Topics.id("t"), 0));
    driver.create("t", Topics.id("t"));
    driver.delete("t", true);
    driver.create("t", NEW);
    if (failsOver) {
      driver.failOver();
    }
    GroupCommand.Commit last =
        commit(Commands.GROUP, "1", member.epoch(), new NamedTopic("t", NEW), 1, 1_000);
    assertThat(decided(last)).isEqualTo(Errors.NONE);
    ClusterImage recreated =
        image.apply(
            List.of(
                new MetadataRecord.TopicDeleted(Topics.id("t")),
                new MetadataRecord.TopicCreated("t", NEW),
                new MetadataRecord.PartitionAdded(
                    NEW, 0, image.partition(Topics.id("t"), 0).orElseThrow())));
    assertThat(member.heartbeat(recreated, false)).isEqualTo(Errors.NONE);
    assertThat(decided(last)).isEqualTo(Errors.NONE);
    assertThat(read(Commands.GROUP, NEW, 0)).isEmpty();
    settle(member, recreated);
    assertThat(member.owned()).containsExactly(new PartitionId(NEW, 0));
    GroupCommand.Commit first =
        commit(Commands.GROUP, "1", member.epoch(), new NamedTopic("t", NEW), 1, 1);
    assertThat(decided(first)).isEqualTo(Errors.NONE);
    assertThat(read(Commands.GROUP, NEW, 0)).contains(1L);
  }

  /** One consumer may commit for others, also while it gives up a topic that was deleted. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCommitForATopicThatStaysIsKeptWhileAnotherOneIsGivenUp(boolean failsOver) {
    ClusterImage image = Topics.with(Topics.with(Topics.NONE, "t", 1), "u", 1);
    SimulatedConsumer member = new SimulatedConsumer(driver, "1", null).reading("t", "u");
    SimulatedConsumer other = new SimulatedConsumer(driver, "2", null).reading("t", "u");
    for (int i = 0; i < 5; i++) {
      settle(member, image);
      settle(other, image);
    }
    String deleted = member.owned().contains(new PartitionId(Topics.id("t"), 0)) ? "t" : "u";
    String stays = deleted.equals("t") ? "u" : "t";
    driver.create(deleted, Topics.id(deleted));
    driver.create(stays, Topics.id(stays));
    driver.delete(deleted, true);
    if (failsOver) {
      driver.failOver();
    }
    NamedTopic topic = new NamedTopic(stays, Topics.id(stays));
    assertThat(decided(commit(Commands.GROUP, "1", member.epoch(), topic, 1, 5)))
        .isEqualTo(Errors.NONE);
    assertThat(
            GroupReads.offset(
                    driver.state(), Commands.GROUP, new TopicIdPartition(topic.id(), 0, stays))
                .map(CommittedOffset::offset))
        .contains(5L);
  }
}
