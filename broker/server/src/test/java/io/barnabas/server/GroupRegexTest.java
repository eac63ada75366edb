package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group that reads all topics matching a regular expression, on a node that restarts. */
class GroupRegexTest {
  private static final long DISK_BYTES = 1L << 30;
  private static final long PAUSE_NANOS = 100_000_000;
  private static final int PAUSES = 300;

  private final SimulatedDisk disk = new SimulatedDisk(DISK_BYTES);
  private final Set<Uuid> assigned = new HashSet<>();
  private int epoch;

  private interface Body {
    void run(World world, TestClient client) throws Exception;
  }

  private void run(long seed, Body body) {
    run(seed, Map.of(), body);
  }

  private void run(long seed, Map<String, String> settingsOfRules, Body body) {
    SimulatedWorld world = new SimulatedWorld(seed, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          Map<String, String> settings = new HashMap<>(settingsOfRules);
          settings.putAll(Map.of("log.dirs", "/data", "node.id", "1"));
          try (Node node = Node.start(world, NodeCatalog.SETTINGS.parse(settings));
              TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
            node.awaitReady();
            body.run(world, client);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private ConsumerGroupHeartbeatRequestData heartbeat() {
    return new ConsumerGroupHeartbeatRequestData()
        .setGroupId("g")
        .setMemberId("m")
        .setMemberEpoch(epoch);
  }

  /** Sends heartbeats until the member is assigned a partition of this topic. */
  private void awaitShare(
      World world, TestClient client, ConsumerGroupHeartbeatRequestData first, Uuid topic)
      throws IOException {
    ConsumerGroupHeartbeatRequestData request = first;
    for (int i = 0; i < PAUSES; i++) {
      ConsumerGroupHeartbeatResponseData response =
          client.call(
              ApiKeys.CONSUMER_GROUP_HEARTBEAT,
              1,
              request,
              ConsumerGroupHeartbeatResponseData.class);
      if (response.errorCode() == Errors.NONE.code()) {
        epoch = response.memberEpoch();
        request = heartbeat();
        if (response.assignment() != null) {
          assigned.clear();
          response.assignment().topicPartitions().forEach(each -> assigned.add(each.topicId()));
        }
        if (assigned.contains(topic)) {
          return;
        }
      }
      world.threads().sleep(PAUSE_NANOS);
    }
    throw new AssertionError("It never gets " + topic);
  }

  /** As a consumer does that is closed right after it has subscribed. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void aMemberThatLeavesWhileItsTopicsAreSearchedForIsGone(long seed) {
    run(
        seed,
        (world, client) -> {
          var _ = Requests.createTopic(client, "b-1", 1, Map.of());
          awaitCoordinator(world, client);
          ConsumerGroupHeartbeatRequestData leave = heartbeat().setMemberEpoch(-1);
          client.send(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, join("b-.*"), leave);
          assertThat(errorOf(client)).isEqualTo(Errors.NONE);
          assertThat(errorOf(client)).isEqualTo(Errors.NONE);
          client.send(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, leave);
          assertThat(errorOf(client)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        });
  }

  private static Errors errorOf(TestClient client) throws IOException {
    return Errors.forCode(
        client
            .receive(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, ConsumerGroupHeartbeatResponseData.class)
            .errorCode());
  }

  private ConsumerGroupHeartbeatRequestData join(String regex) {
    return heartbeat()
        .setRebalanceTimeoutMs(30_000)
        .setSubscribedTopicRegex(regex)
        .setTopicPartitions(List.of());
  }

  /** Waits until the coordinator reports that there is no such group. */
  private void awaitCoordinator(World world, TestClient client) throws IOException {
    client.call(
        ApiKeys.FIND_COORDINATOR,
        4,
        new FindCoordinatorRequestData().setCoordinatorKeys(List.of("g")),
        FindCoordinatorResponseData.class);
    for (int i = 0; i < PAUSES; i++) {
      client.send(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, heartbeat().setMemberEpoch(1));
      if (errorOf(client) == Errors.GROUP_ID_NOT_FOUND) {
        return;
      }
      world.threads().sleep(PAUSE_NANOS);
    }
    throw new AssertionError("Nobody coordinates the group");
  }

  /** The member's heartbeats do not repeat its subscription, because that has not changed. */
  @Test
  void itSeesTopicsThatComeAfterTheRestart() {
    run(
        1,
        (world, client) -> {
          Uuid topic = Requests.createTopic(client, "b-1", 1, Map.of());
          awaitCoordinator(world, client);
          awaitShare(world, client, join("b-.*"), topic);
        });
    run(
        2,
        (world, client) -> {
          Uuid topic = Requests.createTopic(client, "b-2", 1, Map.of());
          awaitShare(world, client, heartbeat(), topic);
        });
  }

  /** With others, a consumer would end with an exception. */
  @Test
  void itGetsTopicsThatItsClientMaySee() {
    Map<String, String> enforced =
        Map.of("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    Map<String, String> open = new HashMap<>(enforced);
    open.put("super.users", "User:ANONYMOUS");
    List<Uuid> topics = new ArrayList<>();
    run(
        1,
        open,
        (world, client) -> {
          topics.add(Requests.createTopic(client, "b-1", 1, Map.of()));
          topics.add(Requests.createTopic(client, "b-2", 1, Map.of()));
          awaitCoordinator(world, client);
          allow(client, AclOperation.READ, ResourceType.GROUP, "g");
          allow(client, AclOperation.READ, ResourceType.TOPIC, "b-1");
          allow(client, AclOperation.ALTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
        });
    run(
        2,
        enforced,
        (world, client) -> {
          awaitShare(world, client, join("b-.*"), topics.getFirst());
          assertThat(assigned).containsExactly(topics.getFirst());
          allow(client, AclOperation.READ, ResourceType.TOPIC, "b-2");
          awaitShare(world, client, heartbeat(), topics.getLast());
        });
  }

  private static void allow(
      TestClient client, AclOperation operation, ResourceType type, String name)
      throws IOException {
    CreateAclsRequestData request =
        new CreateAclsRequestData()
            .setCreations(
                List.of(
                    new CreateAclsRequestData.AclCreation()
                        .setResourceType(type.code())
                        .setResourceName(name)
                        .setResourcePatternType(PatternType.LITERAL.code())
                        .setPrincipal("User:ANONYMOUS")
                        .setHost("*")
                        .setOperation(operation.code())
                        .setPermissionType(AclPermissionType.ALLOW.code())));
    assertThat(
            client
                .call(ApiKeys.CREATE_ACLS, 3, request, CreateAclsResponseData.class)
                .results()
                .getFirst()
                .errorCode())
        .isEqualTo(Errors.NONE.code());
  }
}
