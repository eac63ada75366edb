package io.barnabas.clusters.simulation.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.tools.SimpleProducer;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.replica.Replica;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedBucket;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * For scripted tests and restores: a cluster with one tiered partition, which keeps as little as
 * possible on disk.
 */
public class TieringCluster extends ClusterRun {
  static final String TOPIC = SharedTopic.MAIN;
  static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  static final int SWEEP_MS = 200;
  static final int BACKUP_MS = 700;

  static final Map<String, String> TIERED =
      Map.of("remote.storage.enable", "true", "local.retention.bytes", "1", "segment.ms", "100");

  /** The simulated bucket takes the place of S3, so nothing connects to the endpoint. */
  public static final Map<String, String> STORE =
      Map.ofEntries(
          Map.entry("remote.log.storage.system.enable", "true"),
          Map.entry("remote.storage.s3.bucket", "bucket"),
          Map.entry("remote.storage.s3.endpoint", "http://127.0.0.1:1"),
          Map.entry("remote.storage.s3.credentials", "environment"),
          Map.entry("remote.log.metadata.topic.num.partitions", "1"),
          Map.entry("remote.log.manager.task.interval.ms", "100"),
          Map.entry("remote.storage.commit.timeout.ms", "400"),
          Map.entry("remote.storage.sweep.interval.ms", "" + SWEEP_MS),
          Map.entry("remote.storage.backup.interval.ms", "" + BACKUP_MS),
          Map.entry("log.retention.check.interval.ms", "200"));

  private static final Map<String, String> SETTINGS =
      merged(
          STORE,
          Map.of(
              "offsets.topic.num.partitions", "1",
              "transaction.state.log.num.partitions", "1",
              "auto.leader.rebalance.enable", "false"));

  private final TieringClient client = new TieringClient(this, "operator");
  private final SimpleProducer producer =
      new SimpleProducer(this, "producer" + nodes().ids().getFirst(), false);

  TieringCluster(long seed, int nodeCount, Map<String, String> settings) {
    super(seed, nodeCount, merged(SETTINGS, settings));
  }

  /** Another cluster with the same bucket. */
  TieringCluster(TieringCluster first, int nodeCount, Map<String, String> settings) {
    super(first, nodeCount, merged(SETTINGS, settings));
  }

  /** One node with the bucket of a simulation. */
  TieringCluster(Simulation first, int id) {
    super(first, id, 1, SETTINGS);
  }

  static Map<String, String> merged(Map<String, String> usual, Map<String, String> special) {
    Map<String, String> all = new TreeMap<>(usual);
    all.putAll(special);
    return all;
  }

  /** Runs a script once all nodes take part. */
  static void script(int nodeCount, Map<String, String> settings, Consumer<TieringCluster> script) {
    TieringCluster cluster = new TieringCluster(16, nodeCount, settings);
    assertThat(
            cluster
                .world()
                .run(() -> {
                  cluster.runAll();
                  script.accept(cluster);
                }))
        .isEqualTo(RunEnd.FINISHED);
  }

  /** Starts the nodes. */
  @Override
  protected void runAll() {
    startNodes();
    await(
        "tiered storage is on",
        () -> Features.release(nodes().newest()) >= ReleaseLevels.TIERED_STORAGE);
  }

  TieringCluster startOther(int nodeCount, Map<String, String> settings) {
    TieringCluster other = new TieringCluster(this, nodeCount, settings);
    other.runAll();
    return other;
  }

  TieringClient client() {
    return client;
  }

  SimpleProducer producer() {
    return producer;
  }

  SimulatedBucket bucket() {
    return world().bucket();
  }

  /** Creates the tiered topic. Its first replica leads. */
  void create(List<Integer> replicas, Map<String, String> settings) {
    client.create(TOPIC, replicas, merged(TIERED, settings));
  }

  /** Writes batches, each into a segment of its own. */
  void write(int segments) {
    for (int i = 0; i < segments; i++) {
      await("a batch is acknowledged", () -> producer.write(PARTITION));
      sleep(120);
    }
  }

  Optional<Replica> replica(int node) {
    return nodes().running().contains(node)
        ? nodes().parts(node).replicas().get(PARTITION)
        : Optional.empty();
  }

  /** The leader's view. */
  Optional<TieredPartition> state() {
    return leader(TOPIC, 0)
        .filter(nodes().running()::contains)
        .flatMap(id -> nodes().parts(id).tiering())
        .flatMap(stats -> stats.partitions().stream().findFirst());
  }

  TieredPartition awaitState(String what, Predicate<TieredPartition> condition) {
    await(
        what,
        () -> state().filter(condition).isPresent(),
        () -> state() + ", " + partition(TOPIC, 0) + ", " + nodes());
    return state().orElseThrow();
  }

  long logEnd() {
    return leader(TOPIC, 0)
        .flatMap(this::replica)
        .map(replica -> replica.view().logEndOffset())
        .orElse(Long.MAX_VALUE);
  }

  /** Waits until all records are uploaded. */
  TieredPartition awaitUploaded() {
    return awaitState(
        "all is uploaded",
        state -> state.tieredEndOffset() == logEnd() && state.failure().isEmpty());
  }

  void awaitInSync(List<Integer> replicas) {
    await(
        "replicas are in sync",
        () ->
            partition(TOPIC, 0)
                .filter(state -> state.isr().containsAll(replicas) && !state.isReassigning())
                .isPresent(),
        () -> partition(TOPIC, 0) + ", " + state());
  }

  /** The keys of segments' objects, of all clusters. */
  List<String> objects() {
    return bucket().objects().keySet().stream()
        .filter(key -> SegmentId.parse(key).isPresent())
        .toList();
  }

  /** Waits until the bucket has the objects of the committed segments, and no others. */
  void awaitNoOrphans() {
    await(
        "no orphan stays and no object is lost",
        () -> state().filter(state -> objects().size() == 3 * state.remoteSegments()).isPresent(),
        () -> state() + " " + objects());
    awaitNoAlarm();
  }

  /** Reads the partition, which must have these writes from its log start on, and nothing twice. */
  TieringClient.Content assertHas(List<SimpleProducer.Write> writes) {
    TieringClient.Content content = client.readAll();
    assertThat(
            writes.stream()
                .filter(write ->
                    write.offset() >= content.start()
                        && !write.value().equals(content.values().get(write.offset()))))
        .as("lost records")
        .isEmpty();
    assertThat(content.values().values()).as("duplicates").doesNotHaveDuplicates();
    return content;
  }

  void assertHasAllFrom(long start) {
    assertThat(assertHas(producer.acknowledged()).start()).as("log start").isEqualTo(start);
  }

  /** Ends all nodes for good. */
  void destroy() {
    nodes().ids().forEach(id -> nodes().kill(id, CrashMode.LOSE_UNFLUSHED));
  }

  @Override
  protected List<String> topics() {
    return List.of(TOPIC, TOPIC, RemoteSegmentsTopic.NAME);
  }
}
