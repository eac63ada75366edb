package io.barnabas.clusters.simulation;

import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationException;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.seeds.Seeds;
import io.barnabas.world.tasks.BackgroundTask;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** One seed's cluster, and what all parts of a run use of it. */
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

  private final SimulatedWorld world;
  private final long seed;
  private final Nodes nodes;
  private final History history = new History();

  /** With settings that all nodes get beside the usual ones. */
  protected ClusterRun(long seed, Map<String, String> settings) {
    this(seed, nodeCount(seed), settings);
  }

  protected ClusterRun(long seed, int nodeCount, Map<String, String> settings) {
    this.seed = seed;
    long diskBytes = hasJournals(seed) ? JOURNAL_DISK_BYTES : SMALL_DISK_BYTES;
    SimulationOptions options = hasSlowFsyncs(seed) ? SLOW_FSYNCS : QUICK;
    world = new SimulatedWorld(seed, options.withDiskBytes(diskBytes));
    Map<String, String> all = new HashMap<>(settings);
    all.putIfAbsent("num.replica.fetchers", hasTwoFetchers(seed) ? "2" : "1");
    nodes = new Nodes(world, 1, nodeCount, diskBytes, all);
  }

  /** A second cluster in the world of another run, with the nodes 11, 12 and so on. */
  protected ClusterRun(ClusterRun first, int nodeCount, Map<String, String> settings) {
    seed = first.seed;
    world = first.world;
    nodes = new Nodes(world, 11, nodeCount, first.nodes.diskBytes(), settings);
  }

  private static boolean hasTwoFetchers(long seed) {
    return Math.floorMod(seed, 7L) >= 5;
  }

  public static boolean hasSlowFsyncs(long seed) {
    return seed % 2 != 0;
  }

  /** Half of the seeds, in rows of 16, so that journals meet all else that a seed chooses. */
  private static boolean hasJournals(long seed) {
    return Math.floorMod(seed, 32L) < 16;
  }

  /**
   * Waits until a journal takes records, if this run has journals. A node makes its journal half a
   * second after its first record, and most faults would be over by then. Must precede {@link
   * AimedFaults}, as a world has only one observer.
   */
  void awaitJournal() {
    if (hasJournals(seed)) {
      boolean[] written = {false};
      world.observe(event -> written[0] |= AimedFaults.isJournalWrite(event));
      await("a journal takes records", () -> written[0]);
    }
  }

  /** Mostly three. */
  private static int nodeCount(long seed) {
    return switch ((int) Math.floorMod(seed, 10L)) {
      case 3 -> 4;
      case 6 -> 5;
      default -> 3;
    };
  }

  /** What this run's faults aim at. */
  protected AimedFaults.Moment moment() {
    return AimedFaults.Moment.of(seed);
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

  /** Below it no replica of a partition may have anything in the end. */
  long deletedTo(Part part) {
    return history.deletedTo(part);
  }

  /**
   * Runs it to its end.
   *
   * @throws AssertionError if something was wrong; the message has the seed
   */
  public final void carryOut() {
    try {
      RunEnd end =
          world.run(
              () -> {
                runAll();
                awaitNoAlarm();
              });
      if (end != RunEnd.FINISHED) {
        throw new AssertionError("the first machine crashed");
      }
      nodes.events().assertSound();
    } catch (SimulationException | AssertionError e) {
      throw new AssertionError(
          "seed %s: %s%s%n(again: %s)"
              .formatted(seed, e.getMessage(), seenUntilThen(), Seeds.replayOptions(seed)),
          e);
    }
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
          .filter(it -> it.isFailing() && it.task() != BackgroundTask.JOURNAL_FILES)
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

  /**
   * What was wrong before a run failed for another reason, such as that something took too long.
   */
  protected abstract String seenUntilThen();

  /** The topics that things happen to. */
  protected abstract List<String> topics();

  /** Whether a topic begins with one replica: what that replica loses is lost for good. */
  protected abstract boolean isAlone(String topic);

  /** Whether a topic's records are acknowledged before they are fsynced. */
  protected abstract boolean isUnflushed(String topic);

  /** Whether compaction changes a topic during the run, on each replica in its own time. */
  protected boolean isCompacted(String topic) {
    return false;
  }

  /** The settings that a topic gets beside the usual ones. */
  protected Map<String, String> topicSettings(String topic) {
    return Map.of();
  }

  public int below(int bound) {
    return world.randomness().nextInt(bound);
  }

  public long now() {
    return world.clock().nanoTime();
  }

  public void sleep(long ms) {
    world.threads().sleep(ms * MILLISECOND_NANOS);
  }

  public void await(String what, BooleanSupplier condition) {
    await(what, condition, nodes::toString);
  }

  public void await(String what, BooleanSupplier condition, Supplier<String> state) {
    long begin = now();
    while (!condition.getAsBoolean()) {
      if (now() - begin > RECOVERY_MS * MILLISECOND_NANOS) {
        throw new AssertionError(
            "not within %s ms: %s: %s".formatted(RECOVERY_MS, what, state.get()));
      }
      sleep(20);
    }
  }
}
