package io.barnabas.clusters.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.groups.streams.TopologyDescriptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/** The ACLs and the limits of topology descriptions. */
class TopologyDescriptionsTest {
  private static final byte ERROR = 2;
  private static final byte AVAILABLE = 3;

  private interface Body {
    void run(TestClient admin, TestClient bob) throws Exception;
  }

  /** Starts a node with the group "a". */
  private static void run(Body body) {
    Map<String, String> settings = new HashMap<>(AuditTopicTest.SETTINGS);
    settings.put("offsets.topic.num.partitions", "1");
    SimulatedCluster.run(
        1,
        1,
        true,
        settings,
        cluster -> {
          cluster.await(
              "the features are on",
              60_000,
              () -> TopologyDescriptions.areStored(cluster.newest()));
          try (TestClient admin = cluster.peer(1);
              TestClient bob = cluster.client(1)) {
            assertThat(AuditTopicTest.logIn(bob, "x")).isEqualTo(Errors.NONE);
            var _ =
                send(
                    admin,
                    new FindCoordinatorRequestData().setCoordinatorKeys(List.of("a")),
                    ApiMessage.class);
            cluster.await("a member joins", 60_000, () -> isAskedOnJoining(admin, "a", "m", 1));
            body.run(admin, bob);
          }
        });
  }

  private static <A extends ApiMessage> A send(
      TestClient client, ApiMessage request, Class<A> type) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    try {
      return client.call(api, api.latestVersion(), request, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isAskedOnJoining(
      TestClient client, String group, String member, int topologyEpoch) {
    var part =
        new StreamsGroupHeartbeatRequestData.Subtopology()
            .setSubtopologyId("0")
            .setSourceTopics(List.of("in"));
    var request =
        new StreamsGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setProcessId("p")
            .setRebalanceTimeoutMs(10_000)
            .setActiveTasks(List.of())
            .setStandbyTasks(List.of())
            .setWarmupTasks(List.of())
            .setTopology(
                new StreamsGroupHeartbeatRequestData.Topology()
                    .setEpoch(topologyEpoch)
                    .setSubtopologies(List.of(part)));
    return send(client, request, StreamsGroupHeartbeatResponseData.class)
        .topologyDescriptionRequired();
  }

  /** Sends a description with sinks of about 1,000 bytes each. */
  private static Errors update(TestClient client, String group, int sinks) {
    var part =
        new StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionSubtopology()
            .setSubtopologyId("0");
    for (int i = 0; i < sinks; i++) {
      part.nodes()
          .add(
              new StreamsGroupTopologyDescriptionUpdateRequestData.TopologyDescriptionNode()
                  .setName("n".repeat(1_000) + i)
                  .setNodeType((byte) 3)
                  .setSinkTopic("out"));
    }
    var request =
        new StreamsGroupTopologyDescriptionUpdateRequestData()
            .setGroupId(group)
            .setMemberId("m")
            .setTopologyEpoch(1);
    request.topologyDescription().subtopologies().add(part);
    return Errors.forCode(
        send(client, request, StreamsGroupTopologyDescriptionUpdateResponseData.class).errorCode());
  }

  private static List<Byte> statuses(TestClient client, String... groups) {
    var request =
        new StreamsGroupDescribeRequestData()
            .setGroupIds(List.of(groups))
            .setIncludeTopologyDescription(true);
    List<DescribedGroup> described =
        send(client, request, StreamsGroupDescribeResponseData.class).groups();
    assertThat(described)
        .allMatch(it ->
            (it.topologyDescription() != null) == (it.topologyDescriptionStatus() == AVAILABLE));
    return described.stream().map(DescribedGroup::topologyDescriptionStatus).toList();
  }

  private static void allowBob(
      TestClient admin, AclOperation operation, ResourceType type, String name) {
    var acl =
        new CreateAclsRequestData.AclCreation()
            .setPrincipal("User:bob")
            .setHost("*")
            .setOperation(operation.code())
            .setPermissionType(AclPermissionType.ALLOW.code())
            .setResourceType(type.code())
            .setResourcePatternType(PatternType.LITERAL.code())
            .setResourceName(name);
    var _ = send(admin, new CreateAclsRequestData().setCreations(List.of(acl)), ApiMessage.class);
  }

  @Test
  void sendingNeedsReadOnTheGroupAndSeeingNeedsAllTopics() {
    run((admin, bob) -> {
      allowBob(admin, AclOperation.DESCRIBE, ResourceType.GROUP, "a");
      assertThat(update(bob, "a", 1)).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
      allowBob(admin, AclOperation.READ, ResourceType.GROUP, "a");
      assertThat(update(bob, "a", 1)).isEqualTo(Errors.NONE);
      allowBob(admin, AclOperation.DESCRIBE, ResourceType.TOPIC, "in");
      assertThat(statuses(bob, "a")).containsExactly(ERROR);
      allowBob(admin, AclOperation.DESCRIBE, ResourceType.TOPIC, "out");
      assertThat(statuses(bob, "a")).containsExactly(AVAILABLE);
    });
  }

  @Test
  void descriptionsAndResponsesAreBounded() {
    run((admin, _) -> {
      for (String group : List.of("a", "b", "c")) {
        assertThat(isAskedOnJoining(admin, group, "m", 1)).isTrue();
        assertThat(update(admin, group, 250)).isEqualTo(Errors.NONE);
      }
      assertThat(update(admin, "c", 270))
          .isEqualTo(Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED);
      assertThat(statuses(admin, "a", "b", "c")).containsExactly(AVAILABLE, AVAILABLE, ERROR);
      assertThat(statuses(admin, "c")).containsExactly(AVAILABLE);
    });
  }

  @Test
  void aMemberWithAnOlderTopologyIsNotAsked() {
    run((admin, _) -> assertThat(isAskedOnJoining(admin, "a", "old", 0)).isFalse());
  }
}
