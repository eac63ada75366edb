package io.barnabas.clusters.simulation.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorSource;
import io.barnabas.metadata.MirrorStop;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.replica.Replica;
import io.barnabas.world.WorldThread;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * One seed: three nodes mirror another cluster while both have faults. Then the topics are
 * promoted, as planned or by force, and new producers write. {@link MirroredPartition} has the
 * rules.
 */
public final class MirrorRun extends MirrorSide {
  private static final String NAME = "move";

  /** The default of message.timestamp.after.max.ms. */
  private static final long TIMESTAMP_AFTER_MAX_MS = 3_600_000;

  private final SourceSide source = new SourceSide(this, below(2) == 0 ? 1 : 3);
  private final Operator operator = new Operator(this, new Client(this, "operator"));
  private final List<MirroredPartition> partitions =
      PARTITIONS.stream().map(name -> new MirroredPartition(name, source, this)).toList();

  /** Gets its id before the mirror exists, so a producer of the source may have the same. */
  private final MirrorProducer early = new MirrorProducer(this, "early", false);

  private final MirrorProducer late = new MirrorProducer(this, "late", below(4) == 0);
  private final boolean isForced = below(3) > 0;

  /** Whether the source may delete records that were not copied. Nothing else stops a copy. */
  private final boolean deletesEarly = isForced && below(3) == 0;

  private final Map<String, Long> counts = new TreeMap<>();
  private final long clocksBackMs;
  private boolean isOver;

  private MirrorRun(long seed, long clocksBackMs) {
    super(seed);
    this.clocksBackMs = clocksBackMs;
  }

  public record Result(Map<String, Long> counts, long traceHash) {
    public void addTo(Map<String, Long> totals) {
      counts.forEach((what, count) -> totals.merge(what, count, Long::sum));
    }
  }

  /**
   * Runs a seed.
   *
   * @throws AssertionError if something was wrong; the message has the seed
   */
  public static Result run(long seed) {
    return run(seed, 0);
  }

  /** Also sets the target's clocks back before the promotion. */
  static Result run(long seed, long clocksBackMs) {
    MirrorRun run = new MirrorRun(seed, clocksBackMs);
    run.carryOut();
    return new Result(run.counts, run.world().traceHash());
  }

  @Override
  protected void runAll() {
    long beginNanos = now();
    WorldThread producing = world().threads().startVirtual("source", source::runAll);
    world().threads().startVirtual("watch", this::watch);
    createMirror();
    Faults here = faults(operator, source);
    Faults there = source.faults(source.operator(), this);
    for (int i = 1 + below(4); i > 0; i--) {
      sleep(below(300));
      (below(2) == 0 ? here : there).next();
      if (below(2) == 0) {
        deleteRecords(deletesEarly);
      }
      early.write(anyPartition());
    }
    sleep(below(400));
    source.nodes().heal(machines());
    source.endProducers();
    await("the source's producers end", () -> !producing.isAlive());
    if (clocksBackMs > 0) {
      for (int id : nodes().ids()) {
        nodes().injected(Fault.CLOCK_JUMP, id);
        nodes().on(id).jumpWallClock(-clocksBackMs);
      }
    }
    promote(here);
    correctClocksFarBehind();
    for (TopicPartition partition : PARTITIONS) {
      await("an early producer writes", () -> early.write(partition));
    }
    await("a late producer writes", () -> late.write(anyPartition()));
    await("its transaction ends", late::finish);
    isOver = true;
    check();
    count("simulated ms", (now() - beginNanos) / MILLISECOND_NANOS);
  }

  private void createMirror() {
    nodes().ids().forEach(nodes()::start);
    awaitStart();
    await("a producer has its id", early::initialize);
    int writes = 1 + below(12);
    await("the source has records", () -> source.acknowledged().size() >= writes);
    if (below(2) == 0) {
      deleteRecords(true);
    }
    String servers =
        source.machines().stream()
            .map(host -> host + ":" + Nodes.PORT)
            .collect(Collectors.joining(","));
    MirrorSource from = new MirrorSource(servers, Map.of("request.timeout.ms", "400"));
    Mirror mirror =
        new Mirror(NAME, from, Mirror.ALL_TOPICS, below(4) == 0 ? 2_000 : 0, true, false);
    await(
        "the mirror exists",
        () ->
            ask(new MirrorRequest.Create(mirror))
                || nodes().newest().mirrors().mirror(NAME).isPresent());
    // In the other runs, faults meet the creation of the topics.
    if (below(8) > 0) {
      await("the mirror has its topics", this::hasTopics);
    }
  }

  private boolean hasTopics() {
    return mirrored().size() == topics().size();
  }

  private Collection<MirrorTopic> mirrored() {
    return nodes().newest().mirrors().topicsOf(NAME).values();
  }

  private boolean ask(MirrorRequest request) {
    Client client = operator.client();
    return client
        .ask(
            client.anyNode(),
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            0,
            request.addTo(new AlterPartitionReassignmentsRequestData()))
        .filter(response -> ((AlterPartitionReassignmentsResponseData) response).errorCode() == 0)
        .isPresent();
  }

  private void deleteRecords(boolean alsoUncopied) {
    MirroredPartition partition = partitions.get(below(2));
    long limit =
        Math.min(
            partition.committedEnd(),
            alsoUncopied ? Long.MAX_VALUE : highWatermark(partition.name()));
    if (limit > 0) {
      count("deletions", 1);
      source.deleteRecords(partition, Math.max(1, limit - below(3)));
    }
  }

  private void watch() {
    while (!isOver) {
      sleep(100 + below(200));
      partitions.forEach(MirroredPartition::look);

      for (MirrorTopic topic : mirrored()) {
        for (MirrorStop stop : topic.stopped().values()) {
          counts.put("stopped", 1L);
          assertThat(deletesEarly && stop.reason() == MirrorStop.Reason.DELETED_BEFORE_COPIED)
              .as("stopped without a cause: %s", topic)
              .isTrue();
        }
      }
    }
  }

  private void promote(Faults faults) {
    await("the mirror has its topics", this::hasTopics);
    if (isForced) {
      machines().forEach(node -> source.machines().forEach(other -> world().cut(node, other)));
    }
    boolean endsFirst = !isForced && below(2) == 0;
    if (endsFirst) {
      source.endLastTransaction();
    }
    await("the promotion begins", () -> ask(new MirrorRequest.Promote(NAME, topics(), isForced)));
    if (below(2) == 0) {
      sleep(below(400));
      faults.next();
      sleep(below(400));
    }
    nodes().heal(isForced ? List.of() : source.machines());
    if (!isForced && !endsFirst) {
      source.endLastTransaction();
    }
    await(
        "the topics are promoted",
        () -> hasTopics() && mirrored().stream().noneMatch(MirrorTopic::isReadOnly));
    count(isForced ? "forced" : "planned", 1);
  }

  /** Jumps add up, and a leader rightly refuses records from too far in its future. */
  private void correctClocksFarBehind() {
    for (int id : nodes().ids()) {
      long behindMs = world().clock().wallTimeMillis() - nodes().on(id).clock().wallTimeMillis();
      if (behindMs > TIMESTAMP_AFTER_MAX_MS) {
        nodes().on(id).jumpWallClock(behindMs);
        count("corrected clocks", 1);
      }
    }
  }

  private void awaitSettled() {
    await(
        "all replicas agree, and no transaction is open",
        () -> partitions.stream().filter(this::isSettled).count() == partitions.size());
  }

  private void check() {
    awaitSettled();
    partitions.forEach(MirroredPartition::readAllAgain);
    awaitSettled();
    List<MirrorProducer.Write> kept = new ArrayList<>(early.acknowledged());
    kept.addAll(late.acknowledged());
    if (!isForced) {
      kept.addAll(source.acknowledged());
    }
    for (MirroredPartition partition : partitions) {
      TopicPartition name = partition.name();
      long promotedEnd =
          mirrored().stream()
              .filter(topic -> topic.name().equals(name.topic()))
              .findFirst()
              .orElseThrow()
              .endOffsets()
              .get(name.partition());
      partition.checkPrefixes(promotedEnd);
      kept.stream().filter(write -> write.partition().equals(name)).forEach(partition::checkKept);
      assertThat(isForced || !partition.hasOwnAbort())
          .as("a planned promotion aborts nothing")
          .isTrue();
      count("copied offsets", promotedEnd);
      count("copies checked", partition.copiesSeen());
      count("with gaps", partition.hasGaps() ? 1 : 0);
      count("with a forced abort", partition.hasOwnAbort() ? 1 : 0);
      count(
          "source's elections",
          source.partition(name.topic(), name.partition()).orElseThrow().leaderEpoch());
    }
  }

  private boolean isSettled(MirroredPartition partition) {
    Collection<Replica> replicas = replicas(partition.name()).values();
    long end = highWatermark(partition.name());
    return replicas.size() == nodes().ids().size()
        && replicas.stream()
            .allMatch(each -> each.view().logEndOffset() == end && each.lastStableOffset() == end)
        && source.replicas(partition.name()).values().stream()
            .anyMatch(each -> each.isLeader() && each.highWatermark() == each.view().logEndOffset())
        && partition.look();
  }

  private void count(String what, long amount) {
    counts.merge(what, amount, Long::sum);
  }

  @Override
  protected String seenUntilThen() {
    return " %s, %s, %s"
        .formatted(
            mirrored(), nodes().newest().mirrors().status(NAME).notes(), source.seenUntilThen());
  }
}
