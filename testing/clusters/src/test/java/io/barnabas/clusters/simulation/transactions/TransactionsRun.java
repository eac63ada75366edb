package io.barnabas.clusters.simulation.transactions;

import io.barnabas.clusters.simulation.AimedFaults;
import io.barnabas.clusters.simulation.AimedFaults.Moment;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.HealedClusterChecks;
import io.barnabas.clusters.simulation.HistoryChecker;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.WholeClusterRun;
import io.barnabas.clusters.simulation.transactions.CommittedReader.Response;
import io.barnabas.clusters.simulation.transactions.TransactionHistory.Outcome;
import io.barnabas.clusters.simulation.transactions.TransactionHistory.Write;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.world.WorldThread;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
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
 * see others. In every seed all replicas of a topic are compacted meanwhile: readers see the last
 * committed record of each key at every replica, and no deleted key comes back. Then all faults
 * end, and within a bounded time producers commit again, and no transaction holds readers up.
 */
public final class TransactionsRun extends ClusterRun {
  /** How long a transaction may be open. */
  static final int TIMEOUT_MS = 1_000;

  /** The partition of which producers commit offsets. */
  static final TopicPartition READ = new TopicPartition(WholeClusterRun.MAIN, 0);

  /** The partition that every seed compacts on all its replicas. */
  static final TopicPartition COMPACTED = new TopicPartition(WholeClusterRun.MAIN, 0);

  /** Its aborted records stay, in segments with transaction indexes. */
  static final TopicPartition UNCOMPACTED = new TopicPartition(WholeClusterRun.SPARSE, 0);

  /** The age at which a segment of a compacted topic is full. */
  static final int SEGMENT_MS = 200;

  private static final int ENOUGH_SEGMENTS = 20;
  private static final int MOST_FAULTS = 5;
  private static final int PRODUCERS = 3;
  private static final int PARTITIONS = 2;

  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions", "2",
          "offsets.commit.timeout.ms", "600",
          "transaction.state.log.num.partitions", "2",
          "log.cleaner.backoff.ms", "100",
          "log.cleaner.min.cleanable.ratio", "0",
          "log.cleaner.delete.retention.ms", "100");

  private final TransactionHistory transactions = new TransactionHistory(this::isCompacted);
  private final long seed;
  private final List<Write> removed = new ArrayList<>();
  private final List<TransactionalProducer> producers = new ArrayList<>();
  private final List<WorldThread> clients = new ArrayList<>();
  private final List<String> clientNames = new ArrayList<>();
  private final Client observer = new Client(this, "observer");
  private boolean hasCoordinators;
  private long peaceNanos;
  private boolean over;

  private TransactionsRun(long seed) {
    super(seed, settings(seed));
    this.seed = seed;
  }

  private static Map<String, String> settings(long seed) {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    if (compactsInternalTopics(seed)) {
      settings.put("log.roll.ms", Integer.toString(2 * SEGMENT_MS));
    }
    return settings;
  }

  private static boolean compactsInternalTopics(long seed) {
    return Math.floorMod(seed, 9L) == 1;
  }

  /** Whether a seed begins with {@link LongAbsence#aim}. */
  public static boolean aimsAbsence(long seed) {
    return Math.floorMod(seed, 3L) == 0;
  }

  /**
   * What a run was about.
   *
   * @param removedValues the committed values that compaction has removed at the last leaders
   * @param removedTombstones the same for tombstones
   */
  public record Result(
      long committed,
      long aborted,
      long unknown,
      long removedValues,
      long removedTombstones,
      long traceHash) {}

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
        run.removed.stream().filter(each -> !each.isTombstone).count(),
        run.removed.stream().filter(each -> each.isTombstone).count(),
        run.world().traceHash());
  }

  @Override
  protected String seenUntilThen() {
    return "";
  }

  @Override
  protected void runAll() {
    nodes().ids().forEach(nodes()::start);
    await("all nodes take part", () -> nodes().running().size() == nodes().ids().size());
    Client client = new Client(this, "operator");
    Operator operator = new Operator(this, client);
    operator.createTopics();
    await("there are coordinators", () -> areCoordinated(client));
    hasCoordinators = true;
    for (int i = 0; i < PRODUCERS; i++) {
      producers.add(new TransactionalProducer(this, "t" + i, below(3) > 0));
    }
    if (aimsAbsence(seed)) {
      new LongAbsence(this, operator)
          .aim(producers.get(0), producers.get(1), Math.floorMod(seed, 4L) < 2);
    }
    startClients();
    sleep(below(600));
    Faults faults = new Faults(this, operator, faults(operator), clientNames);
    AimedFaults aimed = new AimedFaults(this, moment());
    int count = aimsAbsence(seed) ? 1 : 1 + below(MOST_FAULTS);
    for (int i = 0; i < count; i++) {
      sleep(below(400));
      faults.next();
    }
    aimed.hitRecovery(clientNames);
    sleep(below(500));
    HealedClusterChecks wholeness = new HealedClusterChecks(this, operator::restoreTopics);
    peaceNanos = now();
    nodes().heal(clientNames);
    await("the cluster is whole again", wholeness::isWhole, () -> wholeness + " " + nodes());
    await("producers commit", this::haveCommittedInPeace, this::states);
    await("all replicas have compacted", this::haveAllCompacted, wholeness::toString);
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
        this::crashCoordinator,
        this::loseIndexes,
        this::loseIndexes,
        () -> beAbsent(operator),
        () -> beAbsent(operator));
  }

  private void beAbsent(Operator operator) {
    if (state(COMPACTED).isPresent()) {
      new LongAbsence(this, operator).happen();
    }
  }

  private void loseIndexes() {
    int node = observer.anyNode();
    nodes().changeFilesAtNextStart(node, LostIndexes.any(this));
    if (below(2) == 0) {
      nodes().stop(node);
    } else {
      nodes().crash(node, Faults.anyMode(this));
    }
  }

  private boolean haveAllCompacted() {
    return state(COMPACTED).isPresent()
        && replicas(COMPACTED).stream()
            .allMatch(node -> HealedClusterChecks.compactedEnd(nodes(), node, COMPACTED) > 0);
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

  /** The first request creates a coordinator's topic. */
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
      start("t" + i, producers.get(i));
    }
    start("reader", this::readOn);
  }

  private void start(String name, Runnable client) {
    clientNames.add(name);
    clients.add(world().machine(name).threads().startVirtual(name, client));
  }

  private boolean haveCommittedInPeace() {
    return producers.stream().allMatch(producer -> producer.hasCommittedSince(peaceNanos));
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
      CommittedReader reader = new CommittedReader(this, client);
      Map<TopicPartition, Long> positions = new HashMap<>();
      while (!over) {
        TopicPartition partition = anyPartition();
        int node = below(2) == 0 ? leader(partition) : client.anyNode();
        if (below(4) == 0) {
          var _ = reader.readAll(node, partition);
        } else {
          reader
              .read(node, partition, positions.getOrDefault(partition, 0L), 1 + below(2_000))
              .ifPresent(response -> positions.put(partition, response.read().to()));
        }
        markers.deliver();
        client.rest(60);
      }
    }
  }

  /** All committed records at a node, once it has reached an offset and no transaction is open. */
  private Response readAll(TopicPartition partition, IntSupplier node, long leastEnd) {
    CommittedReader reader = new CommittedReader(this, observer);
    List<Response> whole = new ArrayList<>();
    await(
        "no transaction holds up %s at node %s".formatted(partition, node.getAsInt()),
        () -> {
          reader
              .readAll(node.getAsInt(), partition)
              .filter(response -> response.isAtEnd() && response.highWatermark() >= leastEnd)
              .ifPresent(whole::add);
          return !whole.isEmpty();
        },
        this::states);
    return whole.getFirst();
  }

  private void check() {
    Map<TopicPartition, Long> ends = new LinkedHashMap<>();
    for (TopicPartition partition : partitions()) {
      Response last = readAll(partition, () -> leader(partition), 0);
      ends.put(partition, last.highWatermark());
      removed.addAll(transactions.missingIn(last.read()));
      for (int node : replicas(partition)) {
        var _ = readAll(partition, () -> node, last.highWatermark());
      }
    }
    // Its records come and go, but no transaction may stay open there.
    TopicPartition passing = new TopicPartition(WholeClusterRun.RECREATED, 0);
    var _ = readAll(passing, () -> leader(passing), 0);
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
    List<String> anomalies = new ArrayList<>(transactions.anomalies(ends, offsets));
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

  // --- what the parts of a run use

  TransactionHistory transactions() {
    return transactions;
  }

  /** Whether the end of the run needs no more transactions of a producer, as far as is known. */
  boolean hasEnoughOf(TransactionalProducer producer) {
    return nodes().isHealed()
        && producer.hasCommittedSince(peaceNanos)
        && state(COMPACTED).isPresent()
        && replicas(COMPACTED).stream().allMatch(this::hasEnoughToCompact);
  }

  /** More segments would only keep a slow disk from the cleaner. */
  private boolean hasEnoughToCompact(int node) {
    return HealedClusterChecks.compactedEnd(nodes(), node, COMPACTED) > 0
        || HealedClusterChecks.segments(nodes(), node, COMPACTED) >= ENOUGH_SEGMENTS;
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
    all.add(UNCOMPACTED);
    return all;
  }

  TopicPartition anyPartition() {
    List<TopicPartition> all = partitions();
    return all.get(below(all.size()));
  }

  /** A partition in the newest image; empty while no running node knows it. */
  private Optional<PartitionImage> state(TopicPartition partition) {
    return nodes()
        .newest()
        .topicByName(partition.topic())
        .map(topic -> topic.partitions().get(partition.partition()));
  }

  int leader(TopicPartition partition) {
    return state(partition).map(PartitionImage::leader).orElse(PartitionImage.NO_LEADER);
  }

  List<Integer> replicas(TopicPartition partition) {
    return state(partition).map(PartitionImage::replicas).orElse(List.of());
  }

  List<Integer> isr(TopicPartition partition) {
    return state(partition).map(PartitionImage::isr).orElse(List.of());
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
  protected List<String> topics() {
    List<String> written = List.of(WholeClusterRun.MAIN, WholeClusterRun.SPARSE);
    return hasCoordinators
        ? Stream.concat(
                written.stream(),
                Stream.of(Topic.GROUP_METADATA_TOPIC_NAME, Topic.TRANSACTION_STATE_TOPIC_NAME))
            .toList()
        : written;
  }

  @Override
  protected boolean isCompacted(String topic) {
    return topic.equals(COMPACTED.topic())
        || (Topic.isInternal(topic) && compactsInternalTopics(seed));
  }

  @Override
  protected Map<String, String> topicSettings(String topic) {
    // A small index ends a segment whose age does not grow, because a clock has jumped.
    return isCompacted(topic)
        ? Map.of(
            "cleanup.policy",
            "compact",
            "segment.ms",
            Integer.toString(SEGMENT_MS),
            "segment.index.bytes",
            "96",
            "index.interval.bytes",
            "512")
        : Map.of("segment.ms", Integer.toString(4 * SEGMENT_MS));
  }

  @Override
  protected boolean isAlone(String topic) {
    return false;
  }

  @Override
  protected boolean isUnflushed(String topic) {
    return false;
  }
}
