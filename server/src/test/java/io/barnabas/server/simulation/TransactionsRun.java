package io.barnabas.server.simulation;

import io.barnabas.coordinator.Coordinator;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.server.simulation.AimedFaults.Moment;
import io.barnabas.server.simulation.TransactionHistory.Outcome;
import io.barnabas.server.simulation.TransactionHistory.Seen;
import io.barnabas.world.WorldThread;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * One seed: a cluster with transactional producers, while things go wrong. All records and offsets
 * of a transaction count if it commits, and none if it aborts; readers of committed records never
 * see others. Then all faults end, and within a bounded time producers commit again, and no
 * transaction holds readers up.
 */
public final class TransactionsRun extends ClusterRun {
  /** How long a transaction may be open. */
  static final int TIMEOUT_MS = 1_000;

  /** The partition of which producers commit offsets. */
  static final TopicPartition READ = new TopicPartition(WholeClusterRun.MAIN, 0);

  private static final int MOST_FAULTS = 5;
  private static final int PRODUCERS = 3;
  private static final int PARTITIONS = 2;

  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions", "2",
          "offsets.commit.timeout.ms", "600",
          "transaction.state.log.num.partitions", "2");

  private final TransactionHistory transactions = new TransactionHistory();
  private final List<TransactionalProducer> producers = new ArrayList<>();
  private final List<WorldThread> clients = new ArrayList<>();
  private final List<String> clientNames = new ArrayList<>();
  private final Client observer = new Client(this, "observer");
  private boolean hasCoordinators;
  private boolean over;

  private TransactionsRun(long seed) {
    super(seed, SETTINGS);
  }

  /** What a run was about. */
  public record Result(long committed, long aborted, long unknown, long traceHash) {}

  /**
   * Runs a seed.
   *
   * @throws AssertionError if something was wrong; the message has the seed
   */
  public static Result run(long seed) {
    TransactionsRun run = new TransactionsRun(seed);
    run.carryOut();
    return new Result(
        run.transactions.count(Outcome.COMMITTED),
        run.transactions.count(Outcome.ABORTED),
        run.transactions.count(Outcome.UNKNOWN),
        run.world().traceHash());
  }

  @Override
  String seenUntilThen() {
    return "";
  }

  @Override
  void runAll() {
    nodes().ids().forEach(nodes()::start);
    await("all nodes take part", () -> nodes().running().size() == nodes().ids().size());
    Client client = new Client(this, "operator");
    Operator operator = new Operator(this, client);
    operator.createTopics();
    await("there are coordinators", () -> areCoordinated(client));
    hasCoordinators = true;
    startClients();
    sleep(below(600));
    Faults faults = new Faults(this, operator, faults(operator), clientNames);
    AimedFaults aimed = new AimedFaults(this, moment());
    int count = 1 + below(MOST_FAULTS);
    for (int i = 0; i < count; i++) {
      sleep(below(400));
      faults.next();
    }
    aimed.hitRecovery(clientNames);
    sleep(below(500));
    Wholeness wholeness = new Wholeness(this, operator::restoreTopics);
    nodes().heal(clientNames);
    long peace = now();
    await("the cluster is whole again", wholeness::isWhole, () -> wholeness + " " + nodes());
    await("producers commit", () -> haveCommittedSince(peace), this::states);
    over = true;
    await("clients end", () -> clients.stream().noneMatch(WorldThread::isAlive), this::states);
    check();
    await("all replicas are the same", wholeness::isSettled, wholeness::toString);
    client.close();
    observer.close();
  }

  private List<Runnable> faults(Operator operator) {
    return List.of(
        operator::reassign,
        operator::reassign,
        operator::deleteAndCreate,
        this::crashCoordinator,
        this::crashCoordinator);
  }

  private void crashCoordinator() {
    int leader =
        leader(
            below(2) == 0 ? Topic.TRANSACTION_STATE_TOPIC_NAME : Topic.GROUP_METADATA_TOPIC_NAME,
            clientNames.get(below(PRODUCERS)));
    if (leader >= 0) {
      nodes().crash(leader, Faults.anyMode(this));
    }
  }

  /** The first question creates a coordinator's topic. */
  private boolean areCoordinated(Client client) {
    for (byte type : new byte[] {0, 1}) {
      var _ =
          client.ask(
              client.anyNode(),
              ApiKeys.FIND_COORDINATOR,
              4,
              new FindCoordinatorRequestData().setKeyType(type).setCoordinatorKeys(List.of("x")));
    }
    return nodes().newest().topicByName(Topic.GROUP_METADATA_TOPIC_NAME).isPresent()
        && nodes().newest().topicByName(Topic.TRANSACTION_STATE_TOPIC_NAME).isPresent();
  }

  private void startClients() {
    for (int i = 0; i < PRODUCERS; i++) {
      TransactionalProducer producer = new TransactionalProducer(this, "t" + i, below(3) > 0);
      producers.add(producer);
      start("t" + i, producer);
    }
    start("reader", this::readOn);
  }

  private void start(String name, Runnable client) {
    clientNames.add(name);
    clients.add(world().machine(name).threads().startVirtual(name, client));
  }

  private boolean haveCommittedSince(long nanos) {
    return producers.stream().allMatch(producer -> producer.hasCommittedSince(nanos));
  }

  private String states() {
    return producers.stream().map(TransactionalProducer::state).collect(Collectors.joining("; "))
        + " "
        + nodes();
  }

  // --- readers

  /** Reads committed records while things go wrong. */
  private void readOn() {
    try (Client client = new Client(this, "reader")) {
      LateMarkers markers = new LateMarkers(client);
      if (moment() == Moment.NONE) {
        // The observer of another run aims its faults.
        world().observe(markers::see);
      }
      Map<TopicPartition, CommittedReader> readers = new HashMap<>();
      while (!over) {
        TopicPartition partition = anyPartition();
        readers
            .computeIfAbsent(partition, each -> new CommittedReader(client, each))
            .read()
            .ifPresent(read -> transactions.saw(read.records()));
        markers.deliver();
        client.rest(40);
      }
    }
  }

  /** All committed records of a partition, once no transaction is open there. */
  private List<Seen> readAll(TopicPartition partition) {
    CommittedReader reader = new CommittedReader(observer, partition);
    List<Seen> all = new ArrayList<>();
    await(
        "no transaction holds up " + partition,
        () -> {
          Optional<CommittedReader.Read> read = reader.read();
          read.ifPresent(some -> all.addAll(some.records()));
          return read.isPresent() && read.get().isAtEnd();
        },
        this::states);
    return all;
  }

  private void check() {
    List<Seen> committed = new ArrayList<>();
    partitions().forEach(partition -> committed.addAll(readAll(partition)));
    // Its records come and go, but no transaction may stay open there.
    var _ = readAll(new TopicPartition(WholeClusterRun.RECREATED, 0));
    Map<String, Long> offsets = new HashMap<>();
    for (int i = 0; i < PRODUCERS; i++) {
      String group = "t" + i;
      await(
          "the offsets of " + group + " are stable",
          () -> {
            Optional<Long> offset = offset(group);
            offset.ifPresent(found -> offsets.put(group, found));
            return offset.isPresent();
          },
          this::states);
    }
    List<String> anomalies = new ArrayList<>(transactions.anomalies(committed, offsets));
    HistoryChecker.check(history().events(), Map.of())
        .forEach(anomaly -> anomalies.add(anomaly.toString()));
    if (!anomalies.isEmpty()) {
      throw new AssertionError(
          "%s anomalies: %s"
              .formatted(
                  anomalies.size(), anomalies.stream().limit(3).collect(Collectors.joining("; "))));
    }
  }

  /** The stable offset of a group; -1 if there is none, and empty if nobody tells. */
  private Optional<Long> offset(String group) {
    int leader = leader(Topic.GROUP_METADATA_TOPIC_NAME, group);
    OffsetFetchRequestTopics topic =
        new OffsetFetchRequestTopics()
            .setName(READ.topic())
            .setPartitionIndexes(List.of(READ.partition()));
    OffsetFetchRequestData request =
        new OffsetFetchRequestData()
            .setRequireStable(true)
            .setGroups(
                List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.of(topic))));
    Optional<ApiMessage> answer =
        leader < 0 ? Optional.empty() : observer.ask(leader, ApiKeys.OFFSET_FETCH, 9, request);
    if (answer.isEmpty()) {
      return Optional.empty();
    }
    OffsetFetchResponseGroup found = ((OffsetFetchResponseData) answer.get()).groups().getFirst();
    if (found.errorCode() != Errors.NONE.code()) {
      return Optional.empty();
    }
    OffsetFetchResponsePartitions partition = found.topics().getFirst().partitions().getFirst();
    return partition.errorCode() == Errors.NONE.code()
        ? Optional.of(partition.committedOffset())
        : Optional.empty();
  }

  // --- what the parts of a run use

  TransactionHistory transactions() {
    return transactions;
  }

  /** Whether clients are to come to an end. */
  boolean isOver() {
    return over;
  }

  private static List<TopicPartition> partitions() {
    List<TopicPartition> all = new ArrayList<>();
    for (int i = 0; i < PARTITIONS; i++) {
      all.add(new TopicPartition(WholeClusterRun.MAIN, i));
    }
    all.add(new TopicPartition(WholeClusterRun.SPARSE, 0));
    return all;
  }

  TopicPartition anyPartition() {
    List<TopicPartition> all = partitions();
    return all.get(below(all.size()));
  }

  /** The node that coordinates a name by an internal topic, as the newest image says. */
  int leader(String topic, String name) {
    return nodes()
        .newest()
        .topicByName(topic)
        .map(TopicImage::partitions)
        .map(all -> all.get(Coordinator.partitionOf(name, all.size())))
        .map(PartitionImage::leader)
        .orElse(PartitionImage.NO_LEADER);
  }

  @Override
  List<String> topics() {
    List<String> written = List.of(WholeClusterRun.MAIN, WholeClusterRun.SPARSE);
    return hasCoordinators
        ? Stream.concat(
                written.stream(),
                Stream.of(Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME))
            .toList()
        : written;
  }

  @Override
  boolean isAlone(String topic) {
    return false;
  }

  @Override
  boolean isUnforced(String topic) {
    return false;
  }
}
