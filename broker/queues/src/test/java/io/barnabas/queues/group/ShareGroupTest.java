package io.barnabas.queues.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.NamedTopic;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.machine.GroupReads;
import io.barnabas.groups.state.GroupBytes;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Share groups in the state machine. After each command the records must replay to its state. */
class ShareGroupTest {
  private static final GroupCommand.Client CLIENT = new GroupCommand.Client("c", "/10.0.0.1");
  private static final Uuid JOBS = new Uuid(0x4000L, 7);
  private static final NamedTopic TOPIC = new NamedTopic("jobs", JOBS);

  private final ShareGroupDriver driver =
      new ShareGroupDriver(new GroupLimits(6_000, 60_000, 0, 3, 10, 60_000, 60_000));

  ShareGroupTest() {
    partitions(2);
  }

  private void partitions(int count) {
    driver.grow(TOPIC, count);
  }

  private long ask(GroupCommand command) {
    long waiter = driver.ask(command);
    driver.checkRecords();
    return waiter;
  }

  private Errors errorOf(long waiter) {
    return driver.requireResponse(waiter, Errors.class);
  }

  private static Errors errorOf(ShareGroupHeartbeatResponseData response) {
    return Errors.forCode(response.errorCode());
  }

  private static GroupCommand heartbeat(String member, int epoch, String... topics) {
    return new ShareCommand.Heartbeat(
        new ShareGroupHeartbeatRequestData()
            .setGroupId("g")
            .setMemberId(member)
            .setMemberEpoch(epoch)
            .setSubscribedTopicNames(topics.length == 0 ? null : List.of(topics)),
        CLIENT);
  }

  private ShareGroupHeartbeatResponseData beat(String member, int epoch, String... topics) {
    return driver.requireResponse(
        ask(heartbeat(member, epoch, topics)), ShareGroupHeartbeatResponseData.class);
  }

  private ShareGroupHeartbeatResponseData beat(String member) {
    return beat(member, group().member(member).orElseThrow().epoch());
  }

  private ShareGroupHeartbeatResponseData join(String member) {
    return beat(member, 0, "jobs");
  }

  private static List<Integer> assigned(ShareGroupHeartbeatResponseData response) {
    return response.assignment().topicPartitions().stream()
        .flatMap(it -> it.partitions().stream())
        .toList();
  }

  private long reset(long offset) {
    return ask(
        new ShareCommand.ResetOffsets(
            "g", new TreeMap<>(Map.of(new PartitionId(JOBS, 0), offset)), CLIENT));
  }

  private long deleteOffsets() {
    return ask(new ShareCommand.DeleteOffsets("g", List.of(JOBS), CLIENT));
  }

  private long commit() {
    var topic = new OffsetCommitRequestTopic().setName("jobs");
    topic.partitions().add(new OffsetCommitRequestPartition().setCommittedOffset(1));
    var request = new OffsetCommitRequestData().setGroupId("g").setTopics(List.of(topic));
    return ask(new GroupCommand.Commit(request, 10, Optional.empty(), Optional.empty()));
  }

  private long joinClassic() {
    var request =
        new JoinGroupRequestData()
            .setGroupId("g")
            .setProtocolType("consumer")
            .setSessionTimeoutMs(10_000)
            .setRebalanceTimeoutMs(60_000);
    request.protocols().add(new JoinGroupRequestProtocol().setName("range"));
    return ask(new GroupCommand.Join(request, CLIENT, true, true, "id", ClusterImage.empty("c")));
  }

  private long deleteGroup() {
    return ask(new GroupCommand.DeleteGroup("g"));
  }

  private ShareGroup group() {
    return ShareReads.group(driver.state(), "g");
  }

  private Set<ShareTask> due() {
    return ShareTasks.of(driver.state()).due();
  }

  private ShareTask task() {
    assertThat(due()).hasSize(1);
    return due().iterator().next();
  }

  private int stateEpoch() {
    return task().changes().values().iterator().next().stateEpoch();
  }

  private List<Long> startOffsets() {
    return task().changes().values().stream()
        .map(it -> ((ShareTask.Initialize) it).startOffset())
        .toList();
  }

  private void complete(ShareTask task, Predicate<PartitionId> succeeds) {
    Map<PartitionId, Integer> epochs = new TreeMap<>();
    task.changes().forEach((id, change) -> epochs.put(id, change.stateEpoch()));
    epochs.keySet().removeIf(succeeds.negate());
    ask(new ShareCommand.StateChanged(task, epochs));
  }

  private void complete() {
    complete(task(), _ -> true);
  }

  private void useAndLeave() {
    join("a");
    complete();
    beat("a", -1);
  }

  @Test
  void aLargeGroupAsksLessOftenForItsPartitions() {
    for (int i = 0; i < 9; i++) {
      join("m" + i);
    }
    assertThat(join("last").heartbeatIntervalMs()).isEqualTo(200);
  }

  @Test
  void aPartitionIsAssignedAsSoonAsItIsInitialized() {
    var joined = join("a");
    assertThat(assigned(joined)).isEmpty();
    assertThat(joined.heartbeatIntervalMs()).isEqualTo(ShareHeartbeats.INITIALIZING_INTERVAL_MS);
    assertThat(startOffsets()).containsExactly(-1L, -1L);
    complete(task(), id -> id.number() == 1);
    assertThat(assigned(beat("a"))).containsExactly(1);
    complete();
    assertThat(assigned(beat("a"))).containsExactly(0, 1);
    assertThat(beat("a").assignment()).isNull();
    assertThat(beat("a").heartbeatIntervalMs()).isEqualTo(5_000);
    assertThat(assigned(join("b"))).containsExactly(1);
  }

  @Test
  void addedPartitionsStartAtZeroAlsoIfTheGroupWasEmpty() {
    join("a");
    complete();
    partitions(3);
    beat("a");
    assertThat(startOffsets()).containsExactly(0L);
    complete();
    beat("a", -1);
    partitions(4);
    driver.failOver();
    join("a");
    assertThat(startOffsets()).containsExactly(0L);
  }

  @Test
  void aResetCreatesTheGroupAndLeavesOtherPartitionsToTheAutoReset() {
    long waiter = reset(7);
    assertThat(driver.response(waiter, Errors.class)).isEmpty();
    complete();
    assertThat(errorOf(waiter)).isEqualTo(Errors.NONE);
    assertThat(assigned(join("a"))).containsExactly(0);
    assertThat(startOffsets()).containsExactly(-1L);
    assertThat(driver.logged().getFirst()).contains("start offsets").endsWith("jobs-0 to 7");
  }

  @Test
  void aResetRaisesTheEpochAndOutlastsOldOutcomesTimeoutsAndFailovers() {
    reset(7);
    ShareTask first = task();
    int epoch = stateEpoch();
    long waiter = reset(9);
    ShareTask second = task();
    assertThat(stateEpoch()).isGreaterThan(epoch);
    complete(first, _ -> true);
    driver.advance(SharePartitionChanges.MAX_WAIT_MS);
    assertThat(errorOf(waiter)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    driver.failOver();
    assertThat(task()).isEqualTo(second);
  }

  @Test
  void aDeletionResumesAfterAFailoverAndTheNextGroupHasHigherStateEpochs() {
    useAndLeave();
    deleteGroup();
    int epoch = stateEpoch();
    complete(task(), id -> id.number() == 0);
    driver.failOver();
    assertThat(task().changes().values()).containsExactly(new ShareTask.Delete(epoch));
    assertThat(errorOf(join("a"))).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    complete();
    assertThat(GroupBytes.of(driver.state())).isZero();
    driver.failOver();
    join("a");
    assertThat(stateEpoch()).isGreaterThan(epoch);
  }

  @Test
  void onlyAGroupWithoutMembersIsResetOrDeleted() {
    assertThat(errorOf(deleteOffsets())).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
    join("a");
    for (long waiter : List.of(reset(1), deleteOffsets(), deleteGroup())) {
      assertThat(errorOf(waiter)).isEqualTo(Errors.NON_EMPTY_GROUP);
    }
  }

  @Test
  void aFencedMemberRejoinsAndOneThatMissedAResponseGetsItAgain() {
    int first = join("a").memberEpoch();
    complete();
    int second = beat("a").memberEpoch();
    assertThat(assigned(beat("a", first))).containsExactly(0, 1);
    assertThat(errorOf(beat("a", first - 1))).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
    assertThat(errorOf(beat("a", second + 1))).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
    assertThat(assigned(join("a"))).containsExactly(0, 1);
    assertThat(group().epoch()).isEqualTo(second);
  }

  @Test
  void invalidHeartbeatsAreRefused() {
    for (var response : List.of(beat("a", 0), beat("a", -2), join(""), join("a".repeat(37)))) {
      assertThat(errorOf(response)).isEqualTo(Errors.INVALID_REQUEST);
    }
    assertThat(errorOf(beat("a", 1))).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
    IntStream.range(0, 10).forEach(i -> join("m" + i));
    assertThat(errorOf(beat("a", 1))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    assertThat(errorOf(join("a"))).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
    assertThat(errorOf(join("m0"))).isEqualTo(Errors.NONE);
  }

  @Test
  void eachEpochHasItsCauseAndAnEmptyGroupNeverExpires() {
    join("a");
    complete();
    beat("a", 0, "jobs", "missing");
    driver.delete(TOPIC, true);
    driver.advance(0);
    assertThat(assigned(beat("a"))).isEmpty();
    driver.failOver();
    driver.advance(600_000);
    assertThat(group().stateText()).isEqualTo("Empty");
    assertThat(
            driver.events("g").stream().filter(GroupEvent::startsRebalance).map(GroupEvent::cause))
        .containsExactly(
            GroupCause.MEMBER_JOINED,
            GroupCause.PARTITIONS_INITIALIZED,
            GroupCause.SUBSCRIPTION_CHANGED,
            GroupCause.TOPICS_CHANGED,
            GroupCause.SESSION_TIMEOUT);
  }

  @Test
  void aTopicThatWasDeletedBeforeTheLoadEndsItsTasks() {
    join("a");
    driver.delete(TOPIC, false);
    driver.failOver();
    driver.advance(0);
    assertThat(due()).isEmpty();
    assertThat(group().topics()).isEmpty();
  }

  @Test
  void anEmptyShareGroupRefusesTheOtherProtocols() {
    useAndLeave();
    long join = joinClassic();
    assertThat(driver.requireResponse(join, JoinGroupResponseData.class).errorCode())
        .isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL.code());
    long commit = commit();
    var topic = driver.requireResponse(commit, OffsetCommitResponseData.class).topics().getFirst();
    assertThat(topic.partitions().getFirst().errorCode())
        .isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
    long delete =
        ask(new GroupCommand.DeleteOffsets(new OffsetDeleteRequestData().setGroupId("g"), CLIENT));
    assertThat(driver.requireResponse(delete, OffsetDeleteResponseData.class).errorCode())
        .isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
    assertThat(GroupReads.list(driver.state(), List.of("empty"), List.of("Share"))).hasSize(1);
  }

  @Test
  void aGroupWithCommittedOffsetsDoesNotBecomeAShareGroup() {
    commit();
    assertThat(errorOf(join("a"))).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
    assertThat(errorOf(reset(1))).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
  }

  @Test
  void aJoinCountsItsSharePartitionsAgainstTheHeap() {
    partitions(100);
    GroupsState before = driver.state();
    join("a");
    assertThat(GroupBytes.growth(heartbeat("a", 0), before, driver.state()).bytes())
        .isEqualTo(GroupBytes.of(driver.state()))
        .isGreaterThan(16_000);
  }

  @Test
  void afterAnyCommandsTheTasksAndTargetsMatchTheSharePartitions() {
    Random random = new Random(1);
    List<ShareTask> started = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      switch (random.nextInt(10)) {
        case 0 -> join("m" + random.nextInt(3));
        case 1 -> beat("m" + random.nextInt(3), -1);
        case 2 -> reset(i);
        case 3 -> deleteOffsets();
        case 4 -> deleteGroup();
        case 5 -> driver.failOver();
        case 6 -> driver.advance(random.nextInt(90_000));
        case 7 -> partitions(2 + i / 100);
        default -> {
          started.addAll(due());
          started.forEach(task -> complete(task, _ -> random.nextBoolean()));
          started.removeIf(_ -> random.nextBoolean());
        }
      }
      List<ShareGroup> groups = ShareReads.all(driver.state());
      assertThat(due())
          .containsExactlyElementsOf(
              groups.stream()
                  .map(ShareGroup::pendingTask)
                  .filter(it -> !it.changes().isEmpty())
                  .toList());
      if (!groups.isEmpty() && !group().hasNoMembers() && !group().needsTargets()) {
        assertThat(
                group().core().targets().values().stream()
                    .flatMap(Set::stream)
                    .map(PartitionId::number)
                    .distinct()
                    .sorted()
                    .toList())
            .isEqualTo(
                group().initializedPartitions().stream().map(TopicIdPartition::partition).toList());
      }
    }
  }
}
