package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.mirror.Mirror;
import io.barnabas.metadata.mirror.MirrorSource;
import io.barnabas.metadata.mirror.MirrorStatus.Kind;
import io.barnabas.metadata.mirror.MirrorStatus.Note;
import io.barnabas.metadata.mirror.MirrorTopic;
import io.barnabas.metadata.mirror.MirrorTopic.Phase;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.replica.Replica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** A source of one node with a topic of one partition, and a cluster that can mirror it. */
record MirroredPair(SimulatedCluster source, SimulatedCluster target) {
  static final String MIRROR = "move";
  static final String TOPIC = "orders";

  private static final Map<String, String> SMALL =
      Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1");

  interface Body {
    void run(MirroredPair pair) throws Exception;
  }

  static void run(long seed, int nodes, Body body) {
    run(seed, nodes, Map.of(), body);
  }

  /** With further settings for the target's nodes. */
  static void run(long seed, int nodes, Map<String, String> more, Body body) {
    Map<String, String> ofTarget = new HashMap<>(SMALL);
    ofTarget.putAll(more);
    SimulatedCluster.run(
        seed,
        nodes,
        ofTarget,
        target -> {
          Map<String, String> settings = new HashMap<>(SMALL);
          settings.put("log.retention.hours", "-1");
          SimulatedCluster source = target.startOther(1, settings);
          source.createTopic(TOPIC, 1, 1);
          body.run(new MirroredPair(source, target));
        });
  }

  static <R extends ApiMessage> R call(
      SimulatedCluster cluster, int node, int version, ApiMessage request, Class<R> response) {
    try (TestClient client = cluster.client(node)) {
      return client.call(ApiKeys.forId(request.apiKey()), version, request, response);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  AlterPartitionReassignmentsResponseData ask(int node, MirrorRequest request) {
    return call(
        target,
        node,
        0,
        request.addTo(new AlterPartitionReassignmentsRequestData()),
        AlterPartitionReassignmentsResponseData.class);
  }

  void direct(MirrorRequest request) {
    var response = ask(target.controller(), request);
    assertThat(response.errorCode()).as(response.errorMessage()).isZero();
  }

  static MirrorRequest creation(String servers, Map<String, String> settings, String topics) {
    return new MirrorRequest.Create(
        new Mirror(MIRROR, new MirrorSource(servers, settings), topics));
  }

  void create() {
    direct(creation(source.bootstrapServers(), Map.of(), Mirror.ALL_TOPICS));
    awaitPhase(Phase.COPYING);
  }

  void promote(boolean isForced) {
    direct(new MirrorRequest.Promote(MIRROR, List.of(TOPIC), isForced));
  }

  void await(String what, BooleanSupplier condition) {
    target.await(
        what,
        90_000,
        () -> {
          target.world().threads().sleep(TimeUnit.MILLISECONDS.toNanos(30));
          return condition.getAsBoolean();
        });
  }

  Optional<MirrorTopic> topic() {
    return target.newest().mirrors().topics().values().stream()
        .filter(each -> each.name().equals(TOPIC))
        .findAny();
  }

  void awaitPhase(Phase phase) {
    await("the phase " + phase, () -> topic().filter(each -> each.phase() == phase).isPresent());
  }

  List<Note> notes(Kind kind) {
    return target.newest().mirrors().status(MIRROR).notes().stream()
        .filter(note -> note.kind() == kind)
        .toList();
  }

  void awaitNote(Kind kind, String part) {
    await(part, () -> notes(kind).stream().anyMatch(note -> note.sentence().contains(part)));
  }

  void awaitCopied(long end) {
    await("the copy reaches " + end, () -> replica(target).highWatermark() == end);
  }

  static Uuid id(SimulatedCluster cluster) {
    return cluster.newest().topicByName(TOPIC).orElseThrow().id();
  }

  static PartitionImage partition(SimulatedCluster cluster, String topic) {
    ClusterImage image = cluster.newest();
    return image.partition(image.topicByName(topic).orElseThrow().id(), 0).orElseThrow();
  }

  /** The leader's, once it is in the newest epoch. */
  static Replica replica(SimulatedCluster cluster) {
    Supplier<Optional<Replica>> led =
        () -> {
          PartitionImage state = partition(cluster, TOPIC);
          return cluster
              .parts(state.leader())
              .replicas()
              .get(new TopicIdPartition(id(cluster), 0, TOPIC))
              .filter(each -> each.leadsIn(state.leaderEpoch()));
        };
    cluster.await("the partition is led", 30_000, () -> led.get().isPresent());
    return led.get().orElseThrow();
  }

  /** Writes as the producer with the id 0. */
  static Errors write(SimulatedCluster cluster, int sequence, String... values) throws IOException {
    Uuid id = replica(cluster).id().topicId();
    try (TestClient client = cluster.client(partition(cluster, TOPIC).leader())) {
      return Errors.forCode(
          Requests.produce(client, id, 0, 0, sequence, List.of(values)).errorCode());
    }
  }

  List<String> values() throws IOException {
    Uuid id = replica(target).id().topicId();
    try (TestClient client = target.client(partition(target, TOPIC).leader())) {
      return Requests.fetchAll(client, id, 0).stream().map(Requests.Fetched::value).toList();
    }
  }

  static void decide(SimulatedCluster cluster, Command<?> command) {
    cluster.parts(cluster.controller()).controller().submit(command).join();
  }

  static void apply(SimulatedCluster cluster, MetadataRecord... records) {
    decide(cluster, (_, _) -> new Decision<>(List.of(records), true));
  }

  /** The node that serves all groups, once it has loaded them. */
  int coordinator(SimulatedCluster cluster) {
    var find = new FindCoordinatorRequestData().setKey("any");
    await(
        "a coordinator",
        () -> {
          var found =
              call(cluster, cluster.controller(), 3, find, FindCoordinatorResponseData.class);
          return found.errorCode() == 0 && offsets(cluster, found.nodeId(), "any").errorCode() == 0;
        });
    return partition(cluster, Topic.GROUP_METADATA_TOPIC_NAME).leader();
  }

  private static OffsetFetchResponseData offsets(SimulatedCluster cluster, int node, String group) {
    return call(
        cluster,
        node,
        7,
        new OffsetFetchRequestData().setGroupId(group).setTopics(null),
        OffsetFetchResponseData.class);
  }

  void commit(SimulatedCluster cluster, String group, long offset, int leaderEpoch) {
    var partition =
        new OffsetCommitRequestPartition()
            .setCommittedOffset(offset)
            .setCommittedLeaderEpoch(leaderEpoch);
    var request =
        new OffsetCommitRequestData()
            .setGroupId(group)
            .setTopics(
                List.of(
                    new OffsetCommitRequestTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(partition))));
    var response = call(cluster, coordinator(cluster), 9, request, OffsetCommitResponseData.class);
    assertThat(response.topics().getFirst().partitions().getFirst().errorCode()).isZero();
  }

  /** A group's offset and its epoch in the target, such as "3@0"; empty text if it has none. */
  String committed(String group) {
    return offsets(target, coordinator(target), group).topics().stream()
        .map(topic -> topic.partitions().getFirst())
        .map(each -> each.committedOffset() + "@" + each.committedLeaderEpoch())
        .findAny()
        .orElse("");
  }

  void awaitCommitted(String group, String offset) {
    await(group + " has " + offset, () -> committed(group).equals(offset));
  }
}
