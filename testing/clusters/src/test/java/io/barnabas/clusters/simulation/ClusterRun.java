package io.barnabas.clusters.simulation;

import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.Replica;
import io.barnabas.world.Randomness;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.WorldEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/**
 * One run of {@link Nodes} with random delays, and what its clients, faults and checks share. It is
 * the base of the {@link Simulation}, of a second cluster in its world, and of scripted tests that
 * need the simulation's clients or checks.
 */
public abstract class ClusterRun {
  public static final int RECOVERY_MS = 20_000;

  public static final long MILLISECOND_NANOS = 1_000_000;

  /**
   * A disk is small, so that its reserve is not most of what a run writes. This one has no space
   * for a journal: its node fsyncs the files of the partitions.
   */
  private static final long SMALL_DISK_BYTES = 4L << 20;

  /** A journal gets a file only while 4 MiB are free. */
  private static final long JOURNAL_DISK_BYTES = 6L << 20;

  private static final SimulationOptions QUICK =
      SimulationOptions.defaults()
          .withInterleaving(20, 50)
          .withMaxSteps(3_000_000)
          .withDiskDelays(DelayRange.ofMicros(0, 200), DelayRange.ofMicros(100, 3_000))
          .withNetwork(DelayRange.ofMicros(50, 2_000), 1 << 16);

  /** Fsyncs are slow, so that a crash often finds records that are not on disk yet. */
  private static final SimulationOptions SLOW_FSYNCS =
      QUICK.withDiskDelays(DelayRange.ofMicros(0, 200), DelayRange.ofMicros(5_000, 40_000));

  /** The random numbers of the current client, action or feature. */
  private static final ScopedValue<Randomness> STREAM = ScopedValue.newInstance();

  record Hardware(boolean hasJournals, boolean hasSlowFsyncs) {}

  private final SimulatedWorld world;
  private final Hardware hardware;
  private final Set<String> compacted = new HashSet<>();
  private final Set<String> lacking = new HashSet<>();
  private final Nodes nodes;
  private final History history = new History();
  private final List<Consumer<WorldEvent>> observers;

  /** For a scripted test, with settings that all nodes get beside the usual ones. */
  protected ClusterRun(long seed, int nodeCount, Map<String, String> settings) {
    this(seed, nodeCount, new Hardware(Math.floorMod(seed, 32L) < 16, seed % 2 != 0), settings);
  }

  ClusterRun(long seed, int nodeCount, Hardware hardware, Map<String, String> settings) {
    this.hardware = hardware;
    long diskBytes = hardware.hasJournals() ? JOURNAL_DISK_BYTES : SMALL_DISK_BYTES;
    SimulationOptions options = hardware.hasSlowFsyncs() ? SLOW_FSYNCS : QUICK;
    world = new SimulatedWorld(seed, options.withDiskBytes(diskBytes));
    nodes = new Nodes(world, 1, nodeCount, diskBytes, settings);
    List<Consumer<WorldEvent>> all = new CopyOnWriteArrayList<>();
    world.observe(event -> all.forEach(observer -> observer.accept(event)));
    observers = all;
  }

  /** A second cluster in the world of another run, with the nodes 11, 12 and so on. */
  protected ClusterRun(ClusterRun first, int nodeCount, Map<String, String> settings) {
    this(first, 11, nodeCount, settings);
  }

  protected ClusterRun(ClusterRun first, int firstId, int nodeCount, Map<String, String> settings) {
    hardware = first.hardware;
    observers = first.observers;
    world = first.world;
    nodes = new Nodes(world, firstId, nodeCount, first.nodes.diskBytes(), settings);
  }

  public boolean hasSlowFsyncs() {
    return hardware.hasSlowFsyncs();
  }

  /** Adds an observer of the world's events. It may start threads, and must not wait. */
  public void observe(Consumer<WorldEvent> observer) {
    observers.add(observer);
  }

  /**
   * Waits until a journal takes records, if this run has journals. A node makes its journal half a
   * second after its first record, and most faults would be over by then.
   */
  void awaitJournal() {
    if (hardware.hasJournals()) {
      boolean[] written = {false};
      observe(event -> written[0] = written[0] || AimedFaults.isJournalWrite(event));
      await("a journal takes records", () -> written[0]);
    }
  }

  public SimulatedWorld world() {
    return world;
  }

  public Nodes nodes() {
    return nodes;
  }

  public History history() {
    return history;
  }

  /** The newest leader epoch of a partition that any node knows of. */
  public int newestEpoch(Uuid topic, int partition) {
    return nodes()
        .newest()
        .partition(topic, partition)
        .map(PartitionImage::leaderEpoch)
        .orElse(Integer.MAX_VALUE);
  }

  /** As the newest image has it. */
  public Optional<PartitionImage> partition(String topic, int number) {
    return nodes().newest().topicByName(topic).map(found -> found.partitions().get(number));
  }

  public Optional<PartitionImage> partition(TopicPartition partition) {
    return partition(partition.topic(), partition.partition());
  }

  /** Empty while no running node knows the topic. */
  public List<TopicPartition> partitions(String topic) {
    int count = nodes().newest().topicByName(topic).map(it -> it.partitions().size()).orElse(0);
    return IntStream.range(0, count).mapToObj(number -> new TopicPartition(topic, number)).toList();
  }

  /** Of the {@link #topics}. */
  public Optional<TopicPartition> somePartition() {
    List<TopicPartition> all = partitions(anyOf(topics()));
    return all.isEmpty() ? Optional.empty() : Optional.of(anyOf(all));
  }

  public List<Integer> assigned(TopicPartition partition) {
    return partition(partition).map(PartitionImage::replicas).orElse(List.of());
  }

  /** A partition's open replicas on the running nodes, by node. */
  public Map<Integer, Replica> replicas(TopicPartition partition) {
    Map<Integer, Replica> found = new TreeMap<>();
    for (int id : nodes.running()) {
      nodes.parts(id).replicas().get(partition).ifPresent(replica -> found.put(id, replica));
    }
    return found;
  }

  /** Of the partition's leader, if that runs. */
  public OptionalLong logEnd(TopicPartition partition) {
    return leader(partition.topic(), partition.partition()).map(replicas(partition)::get).stream()
        .mapToLong(replica -> replica.view().logEndOffset())
        .findFirst();
  }

  /** The node that coordinates a name by an internal topic; -1 if there is none. */
  public int coordinator(String topic, String name) {
    int count = partitions(topic).size();
    return count == 0 ? -1 : leader(topic, Coordinator.partitionOf(name, count)).orElse(-1);
  }

  /** Waits for the internal topic of a coordinator, which the first request creates. */
  public void awaitCoordinator(Client client, CoordinatorType type, String topic) {
    var request =
        new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of("any"));
    await(
        "there are coordinators",
        () ->
            !partitions(topic).isEmpty()
                || (client.ask(client.anyNode(), ApiKeys.FIND_COORDINATOR, 4, request).isPresent()
                    && !partitions(topic).isEmpty()));
  }

  public Optional<Integer> leader(String topic, int number) {
    return partition(topic, number).map(PartitionImage::leader).filter(id -> id >= 0);
  }

  /** Sends a request to a partition's leader. Empty if there is no leader or no response. */
  public <T extends ApiMessage> Optional<T> askLeader(
      Client client, String topic, int number, ApiMessage request, Class<T> response) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    return leader(topic, number)
        .flatMap(node -> client.ask(node, api, api.latestVersion(false), request))
        .map(response::cast);
  }

  /** Repeats an attempt until it has a result. */
  public <T> T awaitResult(String what, Supplier<Optional<T>> attempt) {
    List<T> results = new ArrayList<>();
    await(what, () -> attempt.get().map(results::add).isPresent());
    return results.getFirst();
  }

  /** Starts all nodes, and waits until they take part. */
  protected void startNodes() {
    nodes.ids().forEach(nodes::start);
    await(
        "all nodes take part",
        () ->
            nodes.running().equals(nodes.ids())
                && nodes.newest().brokers().values().stream().filter(BrokerImage::isActive).count()
                    == nodes.ids().size());
  }

  /** Runs it to its end, and throws what was wrong. */
  public final void carryOut() {
    RunEnd end =
        world.run(() -> {
          runAll();
          awaitNoAlarm();
        });
    if (end != RunEnd.FINISHED) {
      throw new AssertionError("the first machine crashed");
    }
    nodes.events().assertSound();
  }

  /** After the faults no task may stay failing, and no object may count as missing. */
  protected void awaitNoAlarm() {
    await("no alarm is left", () -> alarms().isEmpty(), () -> alarms().toString());
  }

  /** These disks are too small for a whole journal. */
  private List<String> alarms() {
    List<String> alarms = new ArrayList<>();
    for (int id : nodes.running()) {
      nodes.on(id).tasks().outcomes().stream()
          .filter(it -> it.isFailing() && !it.task().equals(LogDeclarations.JOURNAL_FILES))
          .forEach(it -> alarms.add(id + ": " + it));
      nodes.parts(id).tiering().stream()
          .flatMap(stats -> stats.partitions().stream())
          .flatMap(partition -> partition.failure().stream())
          .filter(failure -> failure.reason().startsWith("The store lacks objects"))
          .forEach(it -> alarms.add(id + ": " + it));
    }
    return alarms;
  }

  /** All that happens, and all that is checked. */
  protected abstract void runAll();

  /** The topics that things happen to. */
  protected abstract List<String> topics();

  /** Whether a topic begins with one replica: what that replica loses is lost for good. */
  protected boolean isAlone(String topic) {
    return false;
  }

  /** Whether compaction changes a topic during the run, on each replica in its own time. */
  public boolean isCompacted(String topic) {
    return compacted.contains(topic);
  }

  public void expectCompaction(String topic) {
    compacted.add(topic);
  }

  /** Whether a topic may lack acknowledged records by now, because its user has accepted that. */
  public boolean mayLack(String topic) {
    return lacking.contains(topic);
  }

  public void expectLosses(String topic) {
    lacking.add(topic);
  }

  /** Adds a sentence to the story of a run that has one. */
  public void tell(String sentence) {}

  /** Adds to a sum that long runs print. */
  public void count(String what, long more) {}

  /** Runs something that gets its random numbers from a stream of its own. */
  static void drawFrom(Randomness stream, Runnable body) {
    ScopedValue.where(STREAM, stream).run(body);
  }

  static int below(SimulatedWorld world, int bound) {
    return STREAM.orElse(world.randomness()).nextInt(bound);
  }

  public int below(int bound) {
    return below(world, bound);
  }

  public <T> T anyOf(List<T> some) {
    return some.get(below(some.size()));
  }

  public long now() {
    return world.clock().nanoTime();
  }

  public void sleep(long ms) {
    world.threads().sleep(ms * MILLISECOND_NANOS);
  }

  /** Waits for what other faults may prevent. Returns whether it came true in time. */
  public boolean awaitBriefly(long mostMs, BooleanSupplier condition) {
    long begin = now();
    while (!condition.getAsBoolean()) {
      if (now() - begin > mostMs * MILLISECOND_NANOS) {
        return false;
      }
      sleep(20);
    }
    return true;
  }

  public void await(String what, BooleanSupplier condition) {
    await(what, condition, nodes::toString);
  }

  public void await(String what, BooleanSupplier condition, Supplier<String> state) {
    if (!awaitBriefly(RECOVERY_MS, condition)) {
      throw new AssertionError(
          "not within %s ms: %s: %s".formatted(RECOVERY_MS, what, state.get()));
    }
  }
}
