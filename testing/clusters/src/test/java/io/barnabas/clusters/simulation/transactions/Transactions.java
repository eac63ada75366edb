package io.barnabas.clusters.simulation.transactions;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.records.Compaction;
import io.barnabas.clusters.simulation.transactions.CommittedReader.Response;
import io.barnabas.clusters.simulation.transactions.TransactionHistory.Outcome;
import io.barnabas.clusters.simulation.transactions.TransactionHistory.Write;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/**
 * Transactional producers on the shared topics, and the second rule of the model. All records and
 * offsets of a transaction count if it commits, and none if it aborts; readers of committed records
 * never see others, at any replica. Where a topic is compacted they see the last committed record
 * of each key, and no deleted key comes back. After the faults no transaction holds readers up.
 */
public final class Transactions implements SimulatedFeature {
  /** How long a transaction may be open. */
  static final int TIMEOUT_MS = 1_000;

  /** The partition of which producers commit offsets. */
  static final TopicPartition READ = new TopicPartition(SharedTopic.MAIN, 0);

  private static final int PRODUCERS = 3;

  private final Simulation run;
  private final TransactionHistory transactions;
  private final List<TransactionalProducer> producers = new ArrayList<>();
  private final Client observer;
  private final Map<TopicPartition, Long> ends = new LinkedHashMap<>();
  private final Map<String, Long> offsets = new HashMap<>();
  private int lateWriters;

  public Transactions(Simulation run) {
    this.run = run;
    transactions = new TransactionHistory(run::isCompacted);
    observer = run.operator().client();
    // Its aborted records stay, in segments with transaction indexes.
    SharedTopic sparse = run.shared(SharedTopic.SPARSE);
    sparse.set("segment.ms", sparse.settings().getOrDefault("segment.ms", "800"));
  }

  @Override
  public void prepare() {
    run.awaitCoordinator(observer, CoordinatorType.GROUP, Topic.GROUP_METADATA_TOPIC_NAME);
    run.awaitCoordinator(observer, CoordinatorType.TRANSACTION, Topic.TRANSACTION_STATE_TOPIC_NAME);
    run.addTopic(Topic.GROUP_METADATA_TOPIC_NAME);
    run.addTopic(Topic.TRANSACTION_STATE_TOPIC_NAME);
    for (int i = 0; i < PRODUCERS; i++) {
      producers.add(new TransactionalProducer(this, "t" + i, run.below(3) > 0));
    }
    if (run.has(Compaction.NAME) && run.plan().has("aimed absence", 25)) {
      new LongAbsence(this, run.operator())
          .aim(producers.get(0), producers.get(1), run.below(2) == 0);
    }
  }

  @Override
  public void start() {
    for (int i = 0; i < PRODUCERS; i++) {
      run.startClient("t" + i, producers.get(i));
    }
    boolean hasLateMarkers = run.plan().has("late markers", 30);
    run.startClient("reader", () -> readOn(hasLateMarkers));
  }

  @Override
  public List<Action> actions() {
    List<Action> all = new ArrayList<>();
    all.add(Action.fault("crash a transaction's coordinator", 30, this::crashCoordinator));
    all.add(Action.fault("a write after its transaction", 15, this::writeLate));
    all.add(
        Action.fault(
            "cut off a leader at an abort marker", 12, () -> UnreplicatedAbort.happen(run)));
    if (run.has(Compaction.NAME)) {
      all.add(Action.ofOperator("long absence", 20, this::beAbsent));
    }
    return all;
  }

  private boolean writeLate() {
    return new TransactionalProducer(this, "late" + lateWriters++, false).writeLate();
  }

  private boolean beAbsent(Operator operator) {
    return run.assigned(Compaction.PARTITION).size() > 1
        && new LongAbsence(this, operator).happen();
  }

  private boolean crashCoordinator() {
    String topic =
        run.anyOf(List.of(Topic.TRANSACTION_STATE_TOPIC_NAME, Topic.GROUP_METADATA_TOPIC_NAME));
    int leader = run.coordinator(topic, "t" + run.below(PRODUCERS));
    if (leader >= 0) {
      run.nodes().crash(leader, Faults.anyMode(run));
    }
    return leader >= 0;
  }

  @Override
  public Set<String> topicsAtWork() {
    return transactions
        .writes()
        .filter(write -> write.transaction.outcome == Outcome.COMMITTED)
        .map(write -> write.partition.topic())
        .collect(Collectors.toSet());
  }

  @Override
  public void awaitProgress() {
    run.await(
        "producers commit", () -> producers.stream().allMatch(this::hasEnoughOf), this::states);
  }

  private String states() {
    return producers.stream().map(TransactionalProducer::state).toList() + " " + run.nodes();
  }

  // --- readers

  /** Reads committed records while things go wrong. */
  private void readOn(boolean hasLateMarkers) {
    try (Client client = new Client(run, "reader")) {
      LateMarkers markers = new LateMarkers(client);
      if (hasLateMarkers) {
        run.observe(markers::see);
      }
      CommittedReader reader = new CommittedReader(this, client);
      Map<TopicPartition, Long> positions = new HashMap<>();
      while (!run.isOver()) {
        TopicPartition partition = anyPartition();
        int node = run.below(2) == 0 ? leader(partition) : client.anyNode();
        if (run.below(6) == 0) {
          var _ = reader.readAll(node, partition);
        } else {
          long from =
              Math.max(positions.getOrDefault(partition, 0L), reader.start(node, partition));
          reader
              .read(node, partition, from, 1 + run.below(2_000))
              .ifPresent(response -> positions.put(partition, response.read().to()));
        }
        markers.deliver();
        client.rest(100);
      }
    }
  }

  /** All committed records at a node, once it has reached an offset and no transaction is open. */
  private Response readAll(TopicPartition partition, IntSupplier node, long leastEnd) {
    CommittedReader reader = new CommittedReader(this, observer);
    return run.awaitResult(
        "no transaction holds up readers: %s at node %s".formatted(partition, node.getAsInt()),
        () ->
            reader
                .readAll(node.getAsInt(), partition)
                .filter(response -> response.isAtEnd() && response.highWatermark() >= leastEnd));
  }

  @Override
  public void awaitRest() {
    for (TopicPartition partition : partitions()) {
      Response last = readAll(partition, () -> leader(partition), 0);
      ends.put(partition, last.highWatermark());
      for (Write removed : transactions.missingIn(last.read())) {
        run.count(removed.isTombstone ? "compacted tombstones" : "compacted values", 1);
      }
      for (int node : run.assigned(partition)) {
        // The balancer may move a replica away meanwhile.
        IntSupplier replica =
            () -> run.assigned(partition).contains(node) ? node : leader(partition);
        var _ = readAll(partition, replica, last.highWatermark());
      }
    }
    // Its records come and go, but no transaction may stay open there.
    TopicPartition passing = new TopicPartition(SharedTopic.RECREATED, 0);
    var _ = readAll(passing, () -> leader(passing), 0);
    for (int i = 0; i < PRODUCERS; i++) {
      String group = "t" + i;
      offsets.put(group, run.awaitResult("the offsets of a group are stable", () -> offset(group)));
    }
  }

  @Override
  public void check() {
    ClusterImage image = run.nodes().newest();
    transactions.allowDeletions(partition ->
        run.history()
            .trimmedTo(
                new Part(
                    image.topicByName(partition.topic()).orElseThrow().id(),
                    partition.partition())));
    List<String> anomalies = transactions.anomalies(ends, offsets);
    if (!anomalies.isEmpty()) {
      throw new AssertionError(anomalies.stream().limit(3).collect(Collectors.joining("; ")));
    }
    transactions.abortedWrites().forEach(write -> run.history().abort(write.name));
    run.count("transactions committed", transactions.count(Outcome.COMMITTED));
    run.count("transactions aborted", transactions.count(Outcome.ABORTED));
  }

  /** The stable offset of a group; -1 if there is none, and empty if nobody tells. */
  private Optional<Long> offset(String group) {
    int leader = run.coordinator(Topic.GROUP_METADATA_TOPIC_NAME, group);
    OffsetFetchRequestTopics topic =
        new OffsetFetchRequestTopics()
            .setName(READ.topic())
            .setPartitionIndexes(List.of(READ.partition()));
    OffsetFetchRequestData request =
        new OffsetFetchRequestData()
            .setRequireStable(true)
            .setGroups(
                List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.of(topic))));
    Optional<ApiMessage> body =
        leader < 0 ? Optional.empty() : observer.ask(leader, ApiKeys.OFFSET_FETCH, 9, request);
    if (body.isEmpty()) {
      return Optional.empty();
    }
    OffsetFetchResponseGroup found = ((OffsetFetchResponseData) body.get()).groups().getFirst();
    if (found.errorCode() != Errors.NONE.code()) {
      return Optional.empty();
    }
    OffsetFetchResponsePartitions partition = found.topics().getFirst().partitions().getFirst();
    return partition.errorCode() == Errors.NONE.code()
        ? Optional.of(partition.committedOffset())
        : Optional.empty();
  }

  // --- what the clients use

  Simulation simulation() {
    return run;
  }

  TransactionHistory transactions() {
    return transactions;
  }

  /** Whether the end of the run needs no more transactions of a producer. */
  boolean hasEnoughOf(TransactionalProducer producer) {
    return run.nodes().isHealed() && producer.hasCommittedSince(run.peaceNanos());
  }

  private List<TopicPartition> partitions() {
    TopicPartition other = other();
    return Stream.concat(
            Stream.of(READ, new TopicPartition(READ.topic(), 1), other),
            run.partitions(READ.topic()).stream())
        .distinct()
        .toList();
  }

  /** A topic that may lose a marker would show aborted records, so it gets no transactions. */
  private TopicPartition other() {
    return run.shared(SharedTopic.SPARSE).isLossy()
        ? new TopicPartition(SharedTopic.MAIN, 1)
        : new TopicPartition(SharedTopic.SPARSE, 0);
  }

  TopicPartition anyPartition() {
    return run.anyOf(partitions());
  }

  int leader(TopicPartition partition) {
    return run.leader(partition.topic(), partition.partition()).orElse(PartitionImage.NO_LEADER);
  }
}
