package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.barnabas.conformance.Subject.Topic;
import io.barnabas.harness.RawClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups of Kafka Streams' own protocol (KIP-1071), by raw requests and the admin client. */
@OnEverySubject
class StreamsGroupsTest {
  private static final long LIMIT_MS = 180_000;
  private static final int TIMEOUT_MS = 30_000;

  private final Subject subject;
  private final Topic input;
  private final String group;
  private final RawClient client;

  StreamsGroupsTest(Subject subject) throws Exception {
    this.subject = subject;
    input = subject.newTopic(2, Map.of());
    group = "app-" + input.name();
    client = subject.connect();
  }

  @BeforeEach
  void awaitCoordinator() throws Exception {
    try (Admin admin = subject.admin()) {
      List<AlterConfigOp> noWaits = new ArrayList<>();
      for (String name : List.of("initial.rebalance.delay.ms", "assignment.interval.ms")) {
        noWaits.add(
            new AlterConfigOp(new ConfigEntry("streams." + name, "0"), AlterConfigOp.OpType.SET));
      }
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), noWaits))
          .all()
          .get();
    }
    FindCoordinatorRequestData find = new FindCoordinatorRequestData().setKey(group);
    Await.until(
        "a coordinator",
        LIMIT_MS,
        () ->
            client
                        .call(ApiKeys.FIND_COORDINATOR, 3, find, FindCoordinatorResponseData.class)
                        .errorCode()
                    == Errors.NONE.code()
                && errorOf(heartbeat("a", 1)) == Errors.GROUP_ID_NOT_FOUND);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
  }

  private Subtopology reader() {
    return new Subtopology().setSubtopologyId("0").setSourceTopics(List.of(input.name()));
  }

  private StreamsGroupHeartbeatRequestData heartbeat(String member, int epoch) {
    return new StreamsGroupHeartbeatRequestData()
        .setGroupId(group)
        .setMemberId(member)
        .setMemberEpoch(epoch);
  }

  private StreamsGroupHeartbeatRequestData heartbeat(
      String member, int epoch, List<Integer> running) {
    TaskIds tasks = new TaskIds().setSubtopologyId("0").setPartitions(running);
    return heartbeat(member, epoch)
        .setActiveTasks(running.isEmpty() ? List.of() : List.of(tasks))
        .setStandbyTasks(List.of())
        .setWarmupTasks(List.of());
  }

  private StreamsGroupHeartbeatRequestData join(String member, Subtopology... parts) {
    return heartbeat(member, 0, List.of())
        .setTopology(
            new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(parts)))
        .setProcessId("process-" + member)
        .setClientTags(List.of())
        .setRebalanceTimeoutMs(TIMEOUT_MS);
  }

  private StreamsGroupHeartbeatResponseData send(
      StreamsGroupHeartbeatRequestData request, int version) throws IOException {
    return client.call(
        ApiKeys.STREAMS_GROUP_HEARTBEAT, version, request, StreamsGroupHeartbeatResponseData.class);
  }

  private Errors errorOf(StreamsGroupHeartbeatRequestData request) throws IOException {
    return Errors.forCode(send(request, 1).errorCode());
  }

  /** Sends a request, and then plain heartbeats until a response is as expected. */
  private StreamsGroupHeartbeatResponseData until(
      StreamsGroupHeartbeatRequestData first,
      int version,
      Predicate<StreamsGroupHeartbeatResponseData> expected)
      throws Exception {
    List<StreamsGroupHeartbeatResponseData> responses = new ArrayList<>();
    Await.until(
        "the expected answer",
        LIMIT_MS,
        () -> {
          var response =
              send(
                  responses.isEmpty()
                      ? first
                      : heartbeat(first.memberId(), responses.getLast().memberEpoch()),
                  version);
          assertThat(Errors.forCode(response.errorCode()))
              .as(response.errorMessage())
              .isEqualTo(Errors.NONE);
          responses.add(response);
          return expected.test(response);
        });
    return responses.getLast();
  }

  private static Predicate<StreamsGroupHeartbeatResponseData> hasTasks(int count) {
    return response -> response.activeTasks() != null && active(response).size() == count;
  }

  private static List<Integer> active(StreamsGroupHeartbeatResponseData response) {
    return response.activeTasks().stream().flatMap(each -> each.partitions().stream()).toList();
  }

  private static List<Status> statuses(StreamsGroupHeartbeatResponseData response) {
    return response.status().stream().map(each -> Status.fromCode(each.statusCode())).toList();
  }

  private DescribedGroup describe(int version) throws IOException {
    var request =
        new StreamsGroupDescribeRequestData()
            .setGroupIds(List.of(group))
            .setIncludeTopologyDescription(version > 0);
    return client
        .call(
            ApiKeys.STREAMS_GROUP_DESCRIBE,
            version,
            request,
            StreamsGroupDescribeResponseData.class)
        .groups()
        .getFirst();
  }

  private static StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode node(
      String name, int type, String... successors) {
    return new StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode()
        .setName(name)
        .setNodeType((byte) type)
        .setSuccessors(List.of(successors));
  }

  private StreamsGroupTopologyDescriptionUpdateRequestData description() {
    var request =
        new StreamsGroupTopologyDescriptionUpdateRequestData().setGroupId(group).setMemberId("a");
    var nodes =
        List.of(
            node("read", 1, "count").setSourceTopics(List.of(input.name())),
            node("count", 2, "write").setStores(List.of("counts")),
            node("write", 3).setSinkTopic("out"));
    var global =
        new StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionGlobalStore()
            .setSource(node("table", 1, "fill").setSourceTopics(List.of("rates")))
            .setProcessor(node("fill", 2).setStores(List.of("rates")));
    request
        .topologyDescription()
        .setSubtopologies(
            List.of(
                new StreamsGroupTopologyDescriptionUpdateRequestData
                        .TopologyDescriptionSubtopology()
                    .setSubtopologyId("0")
                    .setNodes(nodes)))
        .setGlobalStores(List.of(global));
    return request;
  }

  private Errors update(StreamsGroupTopologyDescriptionUpdateRequestData request)
      throws IOException {
    return Errors.forCode(
        client
            .call(
                ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
                0,
                request,
                StreamsGroupTopologyDescriptionUpdateResponseData.class)
            .errorCode());
  }

  @Test
  void aMemberIsAskedForItsTopologyDescriptionAndAnAdminReadsIt() throws Exception {
    var joined = send(join("a", reader()), 1);
    assertThat(joined.topologyDescriptionRequired()).isTrue();
    assertThat(update(description())).isEqualTo(Errors.NONE);
    assertThat(send(heartbeat("a", joined.memberEpoch()), 1).topologyDescriptionRequired())
        .isFalse();
    assertThat(describe(1).topologyDescription())
        .hasToString(description().topologyDescription().toString());
    try (Admin admin = subject.admin()) {
      var options = new DescribeStreamsGroupsOptions().includeTopologyDescription(true);
      assertThat(admin.describeStreamsGroups(List.of(group), options).all().get())
          .hasEntrySatisfying(group, it -> assertThat(it.topologyDescription()).isPresent());
    }
  }

  @Test
  void wrongTopologyDescriptionsAreRefused() throws Exception {
    assertThat(update(description())).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
    assertThat(errorOf(join("a", reader()))).isEqualTo(Errors.NONE);
    assertThat(update(description().setMemberId("b"))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    var unknownType = description();
    unknownType.topologyDescription().subtopologies().getFirst().setNodes(List.of(node("x", 4)));
    var sinkAsSource = description();
    sinkAsSource.topologyDescription().globalStores().getFirst().setSource(node("x", 3));
    for (var wrong :
        List.of(
            description().setGroupId(""),
            description().setMemberId(""),
            description().setTopologyEpoch(1),
            unknownType,
            sinkAsSource)) {
      assertThat(update(wrong)).as(wrong.toString()).isEqualTo(Errors.INVALID_REQUEST);
    }
    assertThat(describe(1).topologyDescription()).isNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aSecondMemberGetsATaskWhenTheFirstHasGivenItUp(int version) throws Exception {
    var first = until(join("a", reader()), version, hasTasks(2));
    assertThat(first.heartbeatIntervalMs()).isEqualTo(5_000);
    assertThat(first.taskOffsetIntervalMs()).isEqualTo(60_000);
    assertThat(first.acceptableRecoveryLag()).isEqualTo(version == 0 ? -1 : 10_000);
    var waiting = until(join("b", reader()), version, hasTasks(0));
    var revoking = until(heartbeat("a", first.memberEpoch()), version, hasTasks(1));
    assertThat(revoking.memberEpoch()).isEqualTo(first.memberEpoch());
    assertThat(describe(version).groupState()).isEqualTo("Reconciling");
    var moved = send(heartbeat("a", first.memberEpoch(), active(revoking)), version);
    assertThat(moved.memberEpoch()).isGreaterThan(first.memberEpoch());
    var second = until(heartbeat("b", waiting.memberEpoch()), version, hasTasks(1));
    assertThat(active(second)).doesNotContainAnyElementsOf(active(revoking));
    DescribedGroup described = describe(version);
    assertThat(described.groupState()).isEqualTo("Stable");
    assertThat(described.assignmentEpoch()).isEqualTo(second.memberEpoch());
    assertThat(described.assignorName()).isEqualTo(version == 0 ? null : "sticky");
    assertThat(described.topologyDescriptionStatus()).isEqualTo((byte) version);
    assertThat(described.members())
        .extracting(
            it -> it.processId(), it -> it.assignment().activeTasks().getFirst().partitions())
        .containsExactlyInAnyOrder(
            tuple("process-a", active(revoking)), tuple("process-b", active(second)));
  }

  @Test
  void theClusterCreatesTheInternalTopics() throws Exception {
    TopicInfo moved = new TopicInfo().setName(group + "-repartition").setPartitions(3);
    TopicInfo log =
        new TopicInfo()
            .setName(group + "-changelog")
            .setTopicConfigs(List.of(new KeyValue().setKey("cleanup.policy").setValue("compact")));
    var join =
        join(
            "a",
            reader().setRepartitionSinkTopics(List.of(moved.name())),
            new Subtopology()
                .setSubtopologyId("1")
                .setRepartitionSourceTopics(List.of(moved))
                .setStateChangelogTopics(List.of(log)));
    var first = send(join, 1);
    assertThat(statuses(first)).contains(Status.MISSING_INTERNAL_TOPICS);
    assertThat(statuses(until(heartbeat("a", first.memberEpoch()), 1, hasTasks(5)))).isEmpty();
    try (Admin admin = subject.admin()) {
      ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, log.name());
      assertThat(admin.describeConfigs(Set.of(topic)).all().get().values())
          .extracting(config -> config.get("cleanup.policy").value())
          .containsExactly("compact");
      StreamsGroupDescription described =
          Objects.requireNonNull(admin.describeStreamsGroups(Set.of(group)).all().get().get(group));
      assertThat(described.groupState()).isEqualTo(GroupState.STABLE);
      assertThat(described.subtopologies())
          .flatMap(part -> part.stateChangelogTopics().values())
          .extracting(info -> info.partitions())
          .containsExactly(3);
      assertThat(admin.listGroups(ListGroupsOptions.forStreamsGroups()).all().get())
          .extracting(GroupListing::groupId, GroupListing::protocol)
          .contains(tuple(group, "streams"));
    }
  }

  @Test
  void aMemberHearsWhyItsTopicCannotBeCreated() throws Exception {
    TopicInfo log = new TopicInfo().setName(group + "-changelog").setReplicationFactor((short) 9);
    until(
        join("a", reader().setStateChangelogTopics(List.of(log))),
        1,
        response ->
            response.status().stream()
                .anyMatch(it -> it.statusDetail().contains("replication factor")));
    assertThat(describe(1).groupState()).isEqualTo("NotReady");
  }

  @Test
  void aMissingSourceTopicIsNamed() throws Exception {
    var response = send(join("a", reader().setSourceTopics(List.of(group))), 1);
    assertThat(statuses(response)).contains(Status.MISSING_SOURCE_TOPICS);
    assertThat(response.status())
        .extracting(it -> it.statusDetail())
        .contains("Source topics %s are missing.".formatted(group));
  }

  @Test
  void wrongHeartbeatsAreRefused() throws Exception {
    int epoch = until(join("a", reader()), 1, hasTasks(2)).memberEpoch();
    assertThat(errorOf(heartbeat("b", epoch))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    assertThat(errorOf(heartbeat("a", epoch + 1))).isEqualTo(Errors.FENCED_MEMBER_EPOCH);
    assertThat(errorOf(join("b", reader().setSourceTopics(List.of("__consumer_offsets")))))
        .isEqualTo(Errors.STREAMS_INVALID_TOPOLOGY);
    for (StreamsGroupHeartbeatRequestData request :
        List.of(
            heartbeat("", epoch),
            heartbeat("a", -3),
            heartbeat("a", -2),
            heartbeat("a", epoch).setActiveTasks(List.of()),
            heartbeat("a", epoch, List.of(7)),
            heartbeat("b", 0, List.of()).setRebalanceTimeoutMs(TIMEOUT_MS),
            join("b", reader()).setRebalanceTimeoutMs(-1),
            join("a", reader()).setMemberEpoch(epoch),
            join("b", reader().setSourceTopicRegex(List.of("a.*"))),
            join("b", reader().setSubtopologyId("other")))) {
      assertThat(errorOf(request)).as(request.toString()).isEqualTo(Errors.INVALID_REQUEST);
    }
  }

  @Test
  void aStaticMemberComesBackUnderAnotherId() throws Exception {
    until(join("a", reader()).setInstanceId("i"), 1, hasTasks(2));
    assertThat(errorOf(join("b", reader()).setInstanceId("i")))
        .isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
    assertThat(errorOf(heartbeat("a", -2).setInstanceId("i"))).isEqualTo(Errors.NONE);
    var back = send(join("b", reader()).setInstanceId("i").setProcessId("process-a"), 1);
    assertThat(active(back)).hasSize(2);
    assertThat(errorOf(heartbeat("a", back.memberEpoch()).setInstanceId("i")))
        .isEqualTo(Errors.FENCED_INSTANCE_ID);
  }

  @Test
  void anApplicationChangesToTheClassicProtocolOnlyWhenItHasStopped() throws Exception {
    until(join("a", reader()), 1, hasTasks(2));
    assertThat(joinClassic()).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
    var consumer =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("c")
            .setRebalanceTimeoutMs(TIMEOUT_MS)
            .setSubscribedTopicNames(List.of(input.name()))
            .setTopicPartitions(List.of());
    assertThat(
            client
                .call(
                    ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                    1,
                    consumer,
                    ConsumerGroupHeartbeatResponseData.class)
                .errorCode())
        .isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
    assertThat(errorOf(heartbeat("a", -1))).isEqualTo(Errors.NONE);
    assertThat(describe(1).groupState()).isEqualTo("Empty");
    assertThat(joinClassic()).isEqualTo(Errors.NONE);
    assertThat(errorOf(join("a", reader()))).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
    assertThat(Errors.forCode(describe(1).errorCode())).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
  }

  private Errors joinClassic() throws IOException {
    JoinGroupRequestData request =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setProtocolType("consumer")
            .setSessionTimeoutMs(TIMEOUT_MS)
            .setRebalanceTimeoutMs(TIMEOUT_MS);
    request
        .protocols()
        .add(new JoinGroupRequestProtocol().setName("stream").setMetadata(new byte[] {1}));
    return Errors.forCode(
        client.call(ApiKeys.JOIN_GROUP, 3, request, JoinGroupResponseData.class).errorCode());
  }
}
