package io.barnabas.clusters.simulation.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.mirror.MirrorProducer;
import io.barnabas.clusters.simulation.mirror.MirrorProducer.Write;
import io.barnabas.clusters.simulation.mirror.MirrorRun;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedBucket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One seed: clients use a tiered partition while nodes, disks and the store fail and replicas move.
 * When the faults have ended:
 *
 * <ul>
 *   <li>every record that was acknowledged or read is there, unless it was to be deleted
 *   <li>no record is back whose deletion was confirmed
 *   <li>all is uploaded, all replicas are in the ISR, and the bucket has no orphan
 *   <li>in some runs, another cluster restores the same records, or the topic's deletion empties
 *       the bucket
 * </ul>
 */
public final class TieringRun extends TieringCluster {
  private static final List<String> CLIENTS = List.of("producer1", "transactional", "reader");

  /** With slow fsyncs a truncation takes half a second, and a healthy follower may need two. */
  private static final Map<String, String> LONGER_LAG = Map.of("replica.lag.time.max.ms", "1500");

  private final MirrorProducer transactional = new MirrorProducer(this, "transactional", true);
  private final boolean hasTransactions = below(5) == 0;
  private final long retentionBytes = below(4) == 0 ? 300 + below(900) : -1;
  private final List<Write> read = new ArrayList<>();
  private final Map<String, Long> counts = new TreeMap<>();
  private long mayBeDeletedTo;
  private long mustBeDeletedTo;

  private TieringRun(long seed) {
    super(seed, seed % 10 == 3 ? 4 : 3, hasSlowFsyncs(seed) ? LONGER_LAG : Map.of());
  }

  /**
   * Runs a seed.
   *
   * @throws AssertionError if something was wrong; the message has the seed
   */
  public static MirrorRun.Result run(long seed) {
    TieringRun run = new TieringRun(seed);
    run.carryOut();
    return new MirrorRun.Result(run.counts, run.world().traceHash());
  }

  @Override
  protected void runAll() {
    long beginNanos = now();
    super.runAll();
    create(
        anyReplicas(), Map.of("retention.bytes", "" + retentionBytes, "min.insync.replicas", "2"));
    WorldThread producing = world().threads().startVirtual("producer", this::produce);
    WorldThread reading = world().threads().startVirtual("reader", this::consume);
    // In the other runs, faults meet the first claim.
    if (below(10) > 0) {
      awaitState("a segment has left the disk", state -> state.localStartOffset() > 0);
    }
    Operator operator = new Operator(this, client().raw());
    Faults general = new Faults(this, operator, List.of(operator::reassign), CLIENTS);
    for (int i = 2 + below(3); i > 0; i--) {
      nextFault(general);
      sleep(below(300));
    }
    heal();
    producing.join();
    reading.join();
    check();
    count("simulated ms", (now() - beginNanos) / MILLISECOND_NANOS);
  }

  private List<Integer> anyReplicas() {
    List<Integer> all = new ArrayList<>(nodes().ids());
    return IntStream.range(0, 2 + below(2)).mapToObj(_ -> all.remove(below(all.size()))).toList();
  }

  private void produce() {
    while (!nodes().isHealed()) {
      switch (hasTransactions ? below(4) : -1) {
        case 0 -> transactional.endTransaction(below(2) == 0);
        case 1 -> transactional.write(PARTITION);
        default -> producer().write(PARTITION);
      }
      sleep(below(10) == 0 ? 300 : below(40));
    }
    await(
        "the producer goes on",
        () -> producer().write(PARTITION),
        () -> state() + ", " + partition(TOPIC, 0));
    await("the last transaction ends", () -> !hasTransactions || transactional.finish());
  }

  private void consume() {
    TieringClient reader = new TieringClient(this, "reader");
    while (!nodes().isHealed()) {
      reader
          .read(anyOffset())
          .ifPresent(
              some ->
                  some.values()
                      .forEach((offset, value) -> read.add(new Write(PARTITION, offset, value))));
      sleep(below(300));
    }
  }

  private long anyOffset() {
    List<Write> writes = producer().acknowledged();
    return writes.isEmpty() ? 0 : writes.get(below(writes.size())).offset() + below(2);
  }

  private void nextFault(Faults general) {
    switch (below(12)) {
      case 0, 1, 2 -> disturbStore();
      case 3, 4 -> nodes().crash(anyLeader(), Faults.anyMode(this), below(400));
      case 5 -> depose(anyLeader());
      case 6, 7 -> moveReplicas();
      case 8 -> deleteRecords();
      default -> general.next();
    }
  }

  private int anyLeader() {
    return leader(topics().get(below(topics().size())), 0).orElseGet(client().raw()::anyNode);
  }

  private void disturbStore() {
    count("store faults", 1);
    DelayRange delay = DelayRange.ofMicros(500, below(2) == 0 ? 5_000 : 150_000);
    bucket()
        .setFaults(
            below(4) == 0
                ? SimulatedBucket.Faults.DOWN
                : new SimulatedBucket.Faults(delay, 8 * below(2), 6 * below(2), 4 * below(2)));
    nodes().later(200 + below(1_000), this::healStore);
  }

  private void healStore() {
    bucket().setFaults(SimulatedBucket.Faults.NONE);
    bucket().settle();
  }

  /** The node still reaches the store and the others, but does not learn of a successor. */
  private void depose(int node) {
    nodes().injected(Fault.LATE_METADATA, node);
    nodes().quorum().hang(node);
    nodes().later(300 + below(500), () -> nodes().quorum().heal(node));
    moveReplicas();
  }

  private void moveReplicas() {
    List<Integer> replicas = anyReplicas();
    count(
        "new replicas asked for",
        replicas.stream()
            .filter(
                id ->
                    partition(TOPIC, 0).filter(state -> !state.replicas().contains(id)).isPresent())
            .count());
    client().move(replicas);
  }

  private void deleteRecords() {
    long offset = anyOffset();
    mayBeDeletedTo = Math.max(mayBeDeletedTo, offset);
    if (client().deleteRecords(offset)) {
      count("deletions", 1);
      mustBeDeletedTo = Math.max(mustBeDeletedTo, offset);
    }
  }

  private void heal() {
    healStore();
    nodes().heal(CLIENTS);
    for (int id : nodes().ids()) {
      nodes()
          .on(id)
          .jumpWallClock(
              world().clock().wallTimeMillis() - nodes().on(id).clock().wallTimeMillis());
    }
  }

  private void check() {
    if (nodes().hasInjected(Fault.CLOCK_JUMP)) {
      // A segment that was created in the future does not roll by time.
      client().configure(Map.of("local.retention.bytes", "0"));
    }
    await(
        "all replicas are in sync",
        () ->
            partition(TOPIC, 0)
                .filter(
                    state -> state.isr().containsAll(state.replicas()) && !state.isReassigning())
                .isPresent(),
        () -> partition(TOPIC, 0) + ", " + state());
    count("remote segments", awaitUploaded().remoteSegments());
    awaitNoOrphans();
    List<Write> writes =
        Stream.of(producer().acknowledged(), transactional.acknowledged(), read)
            .flatMap(List::stream)
            .toList();
    assertThat(checkContent(assertHas(writes)))
        .as("deleted records are back")
        .isGreaterThanOrEqualTo(mustBeDeletedTo);
    count("acknowledged batches", producer().acknowledged().size());
    count("reads from the store", bucket().reads());
    count("leader epochs", partition(TOPIC, 0).orElseThrow().leaderEpoch());
    switch (below(10)) {
      case 0 -> checkRestore(writes);
      case 1 -> {
        count("deleted topics", 1);
        client().deleteTopic();
        await("no orphan stays of the topic", () -> objects().isEmpty());
      }
      default -> {}
    }
  }

  /** Returns the log start, which only DeleteRecords and retention may have raised. */
  private long checkContent(TieringClient.Content content) {
    if (retentionBytes < 0 || content.sizeBytes() < retentionBytes) {
      assertThat(content.start())
          .as("lost records: %s of %s bytes", content.sizeBytes(), retentionBytes)
          .isLessThanOrEqualTo(mayBeDeletedTo);
    }
    return content.start();
  }

  private void checkRestore(List<Write> writes) {
    count("restores", 1);
    String source = Namespaces.of(nodes().newest()).orElseThrow();
    await(
        "there is a backup",
        () -> bucket().objects().keySet().stream().anyMatch(key -> key.contains("/metadata/")));
    destroy();
    TieringCluster restored = startOther(1, Map.of());
    assertThat(restored.client().restore(source, false).refusal()).isEmpty();
    checkContent(
        restored.assertHas(
            writes.stream().filter(write -> write.offset() >= mayBeDeletedTo).toList()));
  }

  private void count(String what, long more) {
    counts.merge(what, more, Long::sum);
  }
}
