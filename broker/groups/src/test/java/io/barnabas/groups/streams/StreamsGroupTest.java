package io.barnabas.groups.streams;

import static io.barnabas.groups.streams.StreamsRequests.GROUP;
import static io.barnabas.groups.streams.StreamsRequests.heartbeat;
import static io.barnabas.groups.streams.StreamsRequests.join;
import static io.barnabas.groups.streams.StreamsRequests.reading;
import static io.barnabas.groups.streams.StreamsRequests.tasks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.coordinator.Bytes;
import io.barnabas.groups.machine.MachineDriver;
import io.barnabas.groups.machine.Topics;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupLimits;
import io.barnabas.groups.topology.Task;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A streams group that reads one topic of two partitions. */
class StreamsGroupTest {
  private static final Subtopology READER = reading("0", "in");
  private static final Task FIRST = new Task(Task.Role.ACTIVE, "0", 0);
  private static final Task SECOND = new Task(Task.Role.ACTIVE, "0", 1);
  private static final int DELAY_MS = MachineDriver.STREAMS.initialRebalanceDelayMs();
  private static final int SESSION_MS = MachineDriver.STREAMS.sessionTimeoutMs();

  private final MachineDriver driver =
      new MachineDriver(new GroupLimits(6_000, 60_000, 0, 3, 10, 600_000, 1_000))
          .storingHistories();

  @BeforeEach
  void createTopic() {
    driver.change(image -> Topics.with(image, "in", 2));
  }

  private StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData request) {
    return StreamsRequests.send(driver, request).response();
  }

  private Errors errorOf(StreamsGroupHeartbeatRequestData request) {
    return Errors.forCode(send(request).errorCode());
  }

  private static List<Status> statuses(StreamsGroupHeartbeatResponseData response) {
    return response.status().stream().map(each -> Status.fromCode(each.statusCode())).toList();
  }

  private StreamsGroup group() {
    return driver.state().group(GROUP, StreamsGroup.class).orElseThrow();
  }

  /** Lets a first member get both tasks, and returns its epoch. */
  private int start(StreamsGroupHeartbeatRequestData join) {
    int epoch = send(join).memberEpoch();
    driver.advance(DELAY_MS);
    StreamsGroupHeartbeatResponseData response = send(heartbeat(join.memberId(), epoch));
    assertThat(tasks(response)).contains(Set.of(FIRST, SECOND));
    driver.advance(MachineDriver.STREAMS.assignmentIntervalMs());
    return response.memberEpoch();
  }

  private Errors commit(String member, int epoch, int partition) {
    OffsetCommitRequestTopic topic =
        new OffsetCommitRequestTopic()
            .setName("in")
            .setTopicId(Topics.id("in"))
            .setPartitions(
                List.of(new OffsetCommitRequestPartition().setPartitionIndex(partition)));
    OffsetCommitRequestData request =
        new OffsetCommitRequestData()
            .setGroupId(GROUP)
            .setMemberId(member)
            .setGenerationIdOrMemberEpoch(epoch)
            .setTopics(List.of(topic));
    OffsetCommitResponseData response =
        driver.requireResponse(
            driver.ask(new GroupCommand.Commit(request, 9, Optional.empty(), Optional.empty())),
            OffsetCommitResponseData.class);
    return Errors.forCode(response.topics().getFirst().partitions().getFirst().errorCode());
  }

  @Test
  void aDescriptionLastsAsLongAsItsTopology() {
    var _ = start(join("a", READER));
    long bytesBefore = group().heapBytes();
    Bytes description = Bytes.of(new byte[100]);
    for (Bytes each : List.of(Bytes.of(new byte[7]), description)) {
      long waiter = driver.ask(new GroupCommand.UpdateTopologyDescription(GROUP, "a", 0, each));
      assertThat(driver.requireResponse(waiter, ApiError.class)).isEqualTo(ApiError.NONE);
    }
    assertThat(group().heapBytes()).isEqualTo(bytesBefore + 100);
    send(heartbeat("a", -1));
    driver.failOver();
    assertThat(TopologyDescriptions.stored(driver.state(), GROUP)).contains(description);

    // A client's own tagged field is not a description.
    StreamsGroupHeartbeatRequestData other = join("b", reading("1", "in"));
    other.topology().unknownTaggedFields().add(new RawTaggedField(10_000, new byte[1]));
    send(other);
    driver.failOver();
    assertThat(TopologyDescriptions.stored(driver.state(), GROUP)).isEmpty();
  }

  @Test
  void aNewNumberOfStandbysIsNoChangeOfTopics() {
    int epoch = start(join("a", READER));
    for (String count : List.of("2", "1")) {
      MetadataRecord setting =
          new MetadataRecord.ConfigChanged(
              new ConfigResource(ConfigResource.Type.GROUP, GROUP),
              "streams.num.standby.replicas",
              Optional.of(count));
      driver.change(image -> image.apply(List.of(setting)));
      epoch = send(heartbeat("a", epoch)).memberEpoch();
    }
    assertThat(driver.events(GROUP))
        .filteredOn(GroupEvent::startsRebalance)
        .map(GroupEvent::cause)
        .containsExactly(
            GroupCause.MEMBER_JOINED, GroupCause.STANDBYS_CHANGED, GroupCause.STANDBYS_CHANGED);
  }

  @Test
  void eachEpochHasItsCause() {
    int epoch = start(join("a", READER));
    driver.change(image -> Topics.with(image, "in", 3));
    send(heartbeat("a", epoch));
    send(heartbeat("a", -1));
    assertThat(driver.events(GROUP))
        .filteredOn(GroupEvent::startsRebalance)
        .map(GroupEvent::cause)
        .containsExactly(
            GroupCause.MEMBER_JOINED, GroupCause.TOPICS_CHANGED, GroupCause.MEMBER_LEFT);
    assertThat(driver.logged())
        .contains("Stabilized group app generation 2 with 1 member in 3000 ms")
        .endsWith("Group app with generation 4 is now empty");
  }

  @Test
  void theFirstMembersWaitForEachOther() {
    StreamsGroupHeartbeatResponseData first = send(join("a", READER));
    assertThat(statuses(first)).containsExactly(Status.ASSIGNMENT_DELAYED);
    assertThat(first.heartbeatIntervalMs()).isEqualTo(DELAY_MS);
    assertThat(tasks(first)).contains(Set.of());
    driver.advance(DELAY_MS - 1);
    int second = send(join("b", READER)).memberEpoch();
    assertThat(group().stateText()).isEqualTo("Assigning");
    driver.advance(1);
    assertThat(tasks(send(heartbeat("a", first.memberEpoch())))).contains(Set.of(FIRST));
    assertThat(tasks(send(heartbeat("b", second)))).contains(Set.of(SECOND));
    assertThat(group().stateText()).isEqualTo("Stable");
  }

  @Test
  void aTaskMovesOnlyAfterItsOwnerHasGivenItUpAndOnlyItsOwnerCommits() {
    int a = start(join("a", READER));
    StreamsGroupHeartbeatResponseData joined = send(join("b", READER));
    int b = joined.memberEpoch();
    assertThat(tasks(joined)).contains(Set.of());
    assertThat(tasks(send(heartbeat("a", a)))).contains(Set.of(FIRST));
    driver.failOver();
    assertThat(send(heartbeat("a", a, Set.of(FIRST, SECOND))).memberEpoch()).isEqualTo(a);
    assertThat(tasks(send(heartbeat("b", b)))).isEmpty();
    assertThat(commit("a", a, 1)).isEqualTo(Errors.NONE);
    assertThat(commit("b", b, 1)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
    assertThat(send(heartbeat("a", a, Set.of(FIRST))).memberEpoch()).isEqualTo(b);
    assertThat(tasks(send(heartbeat("b", b)))).contains(Set.of(SECOND));
    assertThat(List.of(commit("a", a, 0), commit("a", b, 0), commit("b", b, 1)))
        .containsOnly(Errors.NONE);
    assertThat(List.of(commit("a", a, 1), commit("a", b, 1), commit("a", b + 1, 0)))
        .containsOnly(Errors.STALE_MEMBER_EPOCH);
    assertThat(commit("", -1, 0)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aMemberThatKeepsATaskForTooLongIsRemovedAlsoByTheNextCoordinator() {
    int a = start(join("a", READER));
    send(join("b", READER));
    send(heartbeat("a", a));
    driver.failOver();
    driver.advance(StreamsRequests.REBALANCE_TIMEOUT_MS);
    assertThat(group().members()).containsOnlyKeys("b");
    driver.advance(SESSION_MS);
    assertThat(driver.state().group(GROUP)).as("without members and offsets").isEmpty();
    driver.checkRecords();
  }

  @Test
  void aMemberThatMissedAResponseGetsItAgain() {
    int waiting = send(join("a", READER)).memberEpoch();
    driver.advance(DELAY_MS);
    int epoch = send(heartbeat("a", waiting)).memberEpoch();
    assertThat(errorOf(heartbeat("a", waiting))).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
    assertThat(errorOf(heartbeat("a", epoch + 1))).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
    assertThat(tasks(send(heartbeat("a", waiting, Set.of())))).contains(Set.of(FIRST, SECOND));
  }

  @Test
  void aStaticMemberGetsItsTasksBackWithoutANewEpoch() {
    int epoch = start(join("a1", READER).setInstanceId("i"));
    assertThat(errorOf(join("a2", READER).setInstanceId("i")))
        .isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
    assertThat(errorOf(heartbeat("a1", -2).setInstanceId("i"))).isEqualTo(Errors.NONE);
    StreamsGroupHeartbeatResponseData back = send(join("a2", READER).setInstanceId("i"));
    assertThat(back.memberEpoch()).isEqualTo(epoch);
    assertThat(tasks(back)).contains(Set.of(FIRST, SECOND));
    assertThat(errorOf(heartbeat("a1", epoch).setInstanceId("i")))
        .isEqualTo(Errors.FENCED_INSTANCE_ID);
  }

  @Test
  void anotherTopologyHasToWaitUntilAllMembersHaveLeft() {
    int epoch = start(join("a", READER));
    assertThat(commit("a", epoch, 0)).isEqualTo(Errors.NONE);
    Subtopology withState = reading("0", "in", "log");
    assertThat(errorOf(join("b", withState))).isEqualTo(Errors.INVALID_REQUEST);
    send(heartbeat("a", -1));
    StreamsResult response = StreamsRequests.send(driver, join("b", withState));
    assertThat(statuses(response.response())).contains(Status.MISSING_INTERNAL_TOPICS);
    assertThat(response.toCreate()).extracting(topic -> topic.name()).containsExactly("log");
    assertThat(group().stateText()).isEqualTo("NotReady");
    assertThat(driver.offset(GROUP, new TopicPartition("in", 0))).isPresent();
  }

  @Test
  void tasksFollowThePartitionsOfTheirTopic() {
    int epoch = start(join("a", READER));
    driver.change(image -> Topics.with(image, "in", 3));
    StreamsGroupHeartbeatResponseData grown = send(heartbeat("a", epoch));
    assertThat(tasks(grown).orElseThrow()).hasSize(3);
    driver.advance(DELAY_MS);
    driver.change(image -> Topics.without(image, "in"));
    StreamsGroupHeartbeatResponseData gone = send(heartbeat("a", grown.memberEpoch()));
    assertThat(statuses(gone)).containsExactly(Status.MISSING_SOURCE_TOPICS);
    assertThat(tasks(gone)).contains(Set.of());
    assertThat(gone.heartbeatIntervalMs()).isEqualTo(MachineDriver.STREAMS.heartbeatIntervalMs());
  }

  @Test
  void aWishToShutDownReachesAllMembersAndEndsWithTheLast() {
    int a = start(join("a", READER));
    send(join("b", READER));
    send(heartbeat("b", -1).setShutdownApplication(true));
    assertThat(statuses(send(heartbeat("a", a)))).containsExactly(Status.SHUTDOWN_APPLICATION);
    send(heartbeat("a", -1));
    assertThat(statuses(send(join("c", READER)))).doesNotContain(Status.SHUTDOWN_APPLICATION);
  }

  @Test
  void staticMembersThatHaveAllShutDownMayStartAgainWithAnyTopology() {
    start(join("a1", READER).setInstanceId("i"));
    send(heartbeat("a1", -2).setInstanceId("i").setShutdownApplication(true));
    assertThat(statuses(send(join("a2", READER).setInstanceId("i")))).isEmpty();
    send(heartbeat("a2", -2).setInstanceId("i"));
    assertThat(errorOf(join("a3", reading("0", "in", "log")).setInstanceId("i")))
        .isEqualTo(Errors.NONE);
    assertThat(group().members()).containsOnlyKeys("a3");
  }

  @Test
  void membersOfATopologyThatCannotRunHereAreRemoved() {
    int epoch = start(join("a", READER));
    driver.store(
        StreamsRecords.topology(
            GROUP,
            StreamsRecords.serialize(StreamsRequests.topology(READER, READER)),
            Optional.empty()));
    driver.failOver();
    assertThat(errorOf(heartbeat("a", epoch))).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
    driver.advance(SESSION_MS + DELAY_MS);
    assertThat(driver.state().group(GROUP)).isEmpty();
  }

  @Test
  void requestsPastTheLimitsAreRefused() {
    List<KeyValue> tags = Collections.nCopies(StreamsChecks.MAX_TAGS + 1, new KeyValue());
    List<String> topics = Collections.nCopies(StreamsChecks.MAX_JOIN_BYTES / 2, "in");
    assertThat(
            List.of(
                heartbeat("a".repeat(StreamsChecks.MAX_ID_CHARACTERS + 1), 1),
                heartbeat("a", 1).setClientTags(tags),
                join("a", reading("0", "in").setSourceTopics(topics))))
        .allSatisfy(request ->
            assertThatThrownBy(() -> StreamsChecks.checkSize(request))
                .isInstanceOf(InvalidRequestException.class));
  }

  @Test
  void membersHearOfEachChangeOfTheEndpointsAndOnlyOfThat() {
    Endpoint here = new Endpoint().setHost("h").setPort(40_000);
    int a = start(join("a", READER).setUserEndpoint(here));
    StreamsGroupHeartbeatResponseData told = send(heartbeat("a", a));
    assertThat(
            told.partitionsByUserEndpoint().getFirst().activePartitions().getFirst().partitions())
        .containsExactly(0, 1);
    int known = told.endpointInformationEpoch();
    driver.failOver();
    assertThat(
            send(heartbeat("a", a).setEndpointInformationEpoch(known)).partitionsByUserEndpoint())
        .isNull();
    send(join("b", READER).setUserEndpoint(new Endpoint().setHost("h").setPort(1)));
    assertThat(
            send(heartbeat("a", a).setEndpointInformationEpoch(known)).partitionsByUserEndpoint())
        .hasSize(2);
  }

  @Test
  void theGroupHasALimitOfMembersThatDoesNotCountForThoseInIt() {
    for (int i = 0; i < MachineDriver.STREAMS.maxSize(); i++) {
      assertThat(errorOf(join("a" + i, READER))).isEqualTo(Errors.NONE);
    }
    assertThat(errorOf(join("b", READER))).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
    assertThat(errorOf(join("a0", READER))).isEqualTo(Errors.NONE);
  }

  @Test
  void aTaskIsDescribedAsItsOwnersUntilItIsRevoked() {
    int epoch = start(join("a", READER));
    send(join("b", READER));
    assertThat(tasks(send(heartbeat("a", epoch))).orElseThrow()).hasSize(1);
    var described = StreamsReads.describe(driver.state(), GROUP, Topics.NONE).orElseThrow();
    assertThat(described.members().getFirst().assignment().activeTasks().getFirst().partitions())
        .containsExactly(0, 1);
  }

  @Test
  void aMemberCannotJoinAgainAsAnotherInstance() {
    send(join("a", READER).setInstanceId("one"));
    assertThat(errorOf(join("a", READER).setInstanceId("one"))).isEqualTo(Errors.NONE);
    assertThat(errorOf(join("a", READER).setInstanceId("two"))).isEqualTo(Errors.INVALID_REQUEST);
  }

  @Test
  void aStaticMemberThatReturnsWithoutARackHasNone() {
    send(join("a", READER).setInstanceId("one").setRackId("east"));
    send(heartbeat("a", -2).setInstanceId("one"));
    send(join("b", READER).setInstanceId("one"));
    assertThat(group().member("b").orElseThrow().metadata().rackId()).isEmpty();
  }

  @Test
  void aMemberWithAnEndpointMayJoinBeforeItsTopicsExist() {
    Endpoint endpoint = new Endpoint().setHost("host").setPort(80);
    assertThat(statuses(send(join("a", reading("0", "missing")).setUserEndpoint(endpoint))))
        .contains(Status.MISSING_SOURCE_TOPICS);
  }
}
