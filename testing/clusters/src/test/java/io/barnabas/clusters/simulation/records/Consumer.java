package io.barnabas.clusters.simulation.records;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Client.Route;
import io.barnabas.clusters.simulation.History.End;
import io.barnabas.clusters.simulation.History.Impossible;
import io.barnabas.clusters.simulation.History.OutOfRange;
import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.History.Poll;
import io.barnabas.clusters.simulation.History.Seen;
import io.barnabas.clusters.simulation.PartitionContent;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.Simulation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Reads all topics, of each node all partitions that it leads at once; now and then from the
 * beginning again, and now and then from a node that does not lead them, or not any more. A
 * consumer with fetch sessions tells nodes only what has changed.
 */
final class Consumer implements Runnable {
  private static final int MOST_BYTES = 2_000;
  private static final int WITHOUT_SESSION = -1;

  private final Simulation run;
  private final Client client;
  private final boolean withSessions;
  private final Map<Integer, Session> sessions = new HashMap<>();
  private final Map<Part, Long> next = new HashMap<>();

  /** The followers to which leaders have sent it. */
  private final Map<Part, Integer> nearer = new HashMap<>();

  private final Set<String> readNearby = new HashSet<>();
  private final String rack;

  /** With an empty rack if it has none. */
  Consumer(Simulation run, String name, boolean withSessions, String rack) {
    this.rack = rack;
    this.run = run;
    this.withSessions = withSessions;
    this.client = new Client(run, name);
  }

  @Override
  public void run() {
    try (client) {
      while (!run.isOver()) {
        String topic = run.anyOf(run.shared()).name();
        if (client.routes(topic).isEmpty() || client.below(10) == 0) {
          client.refresh(topic);
        }
        if (client.below(5) == 0) {
          askForEnd(topic);
        } else {
          fetchAll();
        }
        client.rest(120);
      }
    }
  }

  private record Asked(String topic, int partition, Route route, long from) {
    Part part() {
      return new Part(route.topic(), partition);
    }

    FetchPartition inRequest() {
      return new FetchPartition()
          .setPartition(partition)
          .setCurrentLeaderEpoch(route.leaderEpoch())
          .setFetchOffset(from)
          .setPartitionMaxBytes(MOST_BYTES);
    }
  }

  // --- records

  private void fetchAll() {
    Map<Integer, List<Asked>> byLeader = new TreeMap<>();
    for (SharedTopic shared : run.shared()) {
      String topic = shared.name();
      client
          .routes(topic)
          .forEach((partition, route) -> {
            if (route.leader() >= 0) {
              Part part = new Part(route.topic(), partition);
              long from = client.below(20) == 0 ? 0 : next.getOrDefault(part, 0L);
              byLeader
                  .computeIfAbsent(
                      nearer.getOrDefault(part, route.leader()), leader -> new ArrayList<>())
                  .add(new Asked(topic, partition, route, from));
            }
          });
    }
    if (byLeader.isEmpty()) {
      return;
    }
    List<Integer> leaders = List.copyOf(byLeader.keySet());
    int leader = leaders.get(client.below(leaders.size()));
    fetch(
        client.below(8) == 0 ? client.anyNode() : leader, byLeader.getOrDefault(leader, List.of()));
  }

  private void fetch(int node, List<Asked> asked) {
    Map<Part, FetchPartition> wanted = new LinkedHashMap<>();
    asked.forEach(each -> wanted.put(each.part(), each.inRequest()));
    FetchRequestData request =
        new FetchRequestData()
            .setMaxWaitMs(client.below(2) * 50)
            .setRackId(rack)
            .setMinBytes(1)
            .setMaxBytes(1 << 20);
    Session session = sessions.computeIfAbsent(node, each -> new Session());
    session.ask(request, wanted);
    if (!withSessions) {
      session.begin();
      request.setSessionEpoch(WITHOUT_SESSION);
    }
    long began = client.now();
    Optional<ApiMessage> response = client.ask(node, ApiKeys.FETCH, 17, request);
    if (response.isEmpty()) {
      session.begin();
      nearer.clear();
      client.refresh(asked.isEmpty() ? SharedTopic.MAIN : asked.getFirst().topic());
      return;
    }
    FetchResponseData data = (FetchResponseData) response.get();
    if (!session.goesOn(data)) {
      return;
    }
    for (FetchableTopicResponse topic : data.responses()) {
      for (PartitionData partition : topic.partitions()) {
        Part part = new Part(topic.topicId(), partition.partitionIndex());
        asked.stream()
            .filter(each -> each.part().equals(part))
            .findFirst()
            .ifPresentOrElse(
                each -> take(each, partition, node, began),
                () -> run.history().add(new Impossible(part + " was not asked for")));
      }
    }
  }

  private void take(Asked asked, PartitionData data, int node, long began) {
    Errors error = Errors.forCode(data.errorCode());
    Part part = asked.part();
    boolean byLeader = node == asked.route().leader();
    if (error != Errors.NONE) {
      nearer.remove(part);
    }
    if (error == Errors.OFFSET_OUT_OF_RANGE && !byLeader) {
      client.refresh(asked.topic());
    } else if (error == Errors.OFFSET_OUT_OF_RANGE) {
      PartitionContent.logStart(run, client, asked.topic(), asked.partition())
          .ifPresent(start -> next.merge(part, start, Math::max));
      run.history()
          .add(
              new OutOfRange(
                  client.name(), part, asked.route().leaderEpoch(), asked.from(), client.now()));
    } else if (error != Errors.NONE) {
      client.note(ApiKeys.FETCH, error);
      client.refresh(asked.topic());
    } else if (data.preferredReadReplica() >= 0) {
      follow(part, data.preferredReadReplica());
    } else {
      List<Seen> seen =
          PartitionContent.seen(((MemoryRecords) data.records()).batches(), asked.from());
      run.history()
          .add(
              new Poll(
                  client.name(),
                  part,
                  asked.route().leaderEpoch(),
                  byLeader,
                  asked.from(),
                  data.highWatermark(),
                  seen,
                  began,
                  client.now()));
      next.put(part, seen.isEmpty() ? asked.from() : seen.getLast().offset() + 1);
      if (!seen.isEmpty() && nearer.containsKey(part)) {
        readNearby.add(asked.topic());
      }
    }
  }

  private void follow(Part part, int replica) {
    if (!Racks.of(replica).equals(rack)) {
      run.history().add(new Impossible("rack %s is sent to node %s".formatted(rack, replica)));
    }
    nearer.put(part, replica);
  }

  /** The topics of which it has got records from a follower in its rack. */
  Set<String> readNearby() {
    return readNearby;
  }

  // --- ends

  /** By name: not of topics that there are several of by one name. */
  private void askForEnd(String topic) {
    Map<Integer, Route> routes = client.routes(topic);
    if (routes.isEmpty() || topic.equals(SharedTopic.RECREATED)) {
      return;
    }
    int partition = client.below(routes.size());
    Route route = routes.get(partition);
    if (route == null || route.leader() < 0) {
      return;
    }
    int node = client.below(8) == 0 ? client.anyNode() : route.leader();
    if (!askForEnd(run, client, new TopicPartition(topic, partition), route, node)) {
      client.refresh(topic);
    }
  }

  /** Adds the end that a node tells to the history. Returns whether it told one. */
  static boolean askForEnd(
      Simulation run, Client client, TopicPartition partition, Route route, int node) {
    ListOffsetsRequestData request =
        new ListOffsetsRequestData()
            .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
            .setTopics(
                List.of(
                    new ListOffsetsTopic()
                        .setName(partition.topic())
                        .setPartitions(
                            List.of(
                                new ListOffsetsPartition()
                                    .setPartitionIndex(partition.partition())
                                    .setCurrentLeaderEpoch(route.leaderEpoch())
                                    .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP)))));
    long began = client.now();
    Optional<ApiMessage> response = client.ask(node, ApiKeys.LIST_OFFSETS, 9, request);
    if (response.isEmpty()) {
      return false;
    }
    ListOffsetsPartitionResponse found =
        ((ListOffsetsResponseData) response.get()).topics().getFirst().partitions().getFirst();
    Errors error = Errors.forCode(found.errorCode());
    if (error == Errors.NONE) {
      run.history()
          .add(
              new End(
                  client.name(),
                  new Part(route.topic(), partition.partition()),
                  route.leaderEpoch(),
                  found.offset(),
                  began,
                  client.now()));
    }
    client.note(ApiKeys.LIST_OFFSETS, error);
    return error == Errors.NONE;
  }
}
