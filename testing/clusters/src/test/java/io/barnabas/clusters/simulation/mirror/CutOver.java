package io.barnabas.clusters.simulation.mirror;

import static java.util.Objects.requireNonNull;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.explain.mirror.MirrorCause;
import io.barnabas.admin.mirror.Mirrors;
import io.barnabas.admin.mirror.Promotion;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.tools.SimpleProducer;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorTopic.OffsetChoice;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.mirror.commands.MirrorRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Promotes the copies with the code of {@code mirror promote}, and moves producers there. A planned
 * promotion loses nothing and keeps the source's retention. A forced one loses no more than its
 * preview says. No new producer is taken for one of the source.
 */
final class CutOver {
  private static final String NAME = MirrorTarget.NAME;
  private static final Duration LIMIT = Duration.ofMillis(ClusterRun.RECOVERY_MS);

  private final Simulation source;
  private final long firstWallClockOffsetMs;
  private final MirrorTarget target;
  private final Copies copies;
  private final MovedGroup group;

  /** Gets its id before the mirror exists, so a producer of the source may have the same. */
  private final SimpleProducer early;

  /** By the id of each copy that a forced promotion was begun for. */
  private final Map<Uuid, Promotion> previews = new TreeMap<>();

  CutOver(Simulation source, MirrorTarget target, Copies copies, MovedGroup group) {
    this.source = source;
    firstWallClockOffsetMs = wallClockOffsetMs();
    this.target = target;
    this.copies = copies;
    this.group = group;
    early = new SimpleProducer(target, "early", false);
  }

  void prepare() {
    target.await("a producer has its id", early::initialize);
  }

  /** Forces the promotion of some topics while faults go on. */
  boolean force() {
    List<String> topics = target.readOnly().stream().filter(_ -> source.below(3) > 0).toList();
    return !topics.isEmpty() && target.tools().attempt(it -> promote(it, topics, true)).isPresent();
  }

  private Promotion promote(Reports reports, List<String> topics, boolean isForced) {
    target.tell("promotes %s%s".formatted(topics, isForced ? " by force" : ""));
    // Not from a node's image: the only node may be down just now.
    Map<Uuid, MirrorTopic> known = new TreeMap<>(target.copies());
    Promotion preview =
        Promotion.plan(reports, Mirrors.named(reports, NAME), String.join("|", topics), isForced);
    if (isForced) {
      known.values().removeIf(copy -> !preview.topics().contains(copy.name()));
      known.keySet().forEach(id -> previews.putIfAbsent(id, preview));
    }
    // The source's tombstones expire within a second.
    var options =
        new Promotion.Options(
            /* ignoresMissedTombstones= */ true,
            group.hasHadTrial() ? OffsetChoice.RESTORE : OffsetChoice.DEFAULT,
            /* abortsUnresolved= */ true);
    return preview.execute(reports, options, LIMIT, _ -> {});
  }

  /** The source is at rest. */
  void finish() {
    copies.readSource();
    SimpleProducer moved = new SimpleProducer(source, "moved", false);
    source.await("a producer has its id", moved::initialize);
    boolean isLost = source.plan().has("the source is lost", 30);
    if (isLost) {
      target.connect(false);
    } else {
      awaitCopied();
      promoteAsPlanned();
    }
    promoteUnderFaults(target.readOnly(), true);
    previews.forEach(this::checkPreview);
    group.check();
    moved.moveTo(target);
    write(moved);
  }

  boolean wasForced() {
    return !previews.isEmpty();
  }

  private void awaitCopied() {
    target.await(
        "each copy catches up or stops",
        () -> target.readOnly().stream().allMatch(it -> isStopped(it) || isCaughtUp(it)));
    if (target.readOnly().stream().anyMatch(this::isStopped)) {
      target.verdicts().awaitWarning("a copy has stopped", MirrorCause.MIRROR_STOPPED);
    }
    target
        .readOnly()
        .forEach(topic -> copies.of(topic).forEach(MirroredPartition::checkAgainstEnd));
  }

  private boolean isStopped(String topic) {
    return target.copy(topic).filter(it -> !it.stopped().isEmpty()).isPresent();
  }

  /** Equal ends prove nothing until the leader has compared its last epoch with the source. */
  private boolean isCaughtUp(String topic) {
    return copies.of(topic).size() == source.partitions(topic).size()
        && copies.of(topic).stream().allMatch(MirroredPartition::hasSourcesEnd)
        && target.tools().attempt(it -> Mirrors.named(it, NAME)).stream()
            .flatMap(view -> view.topics().stream())
            .anyMatch(it ->
                it.name().equals(topic)
                    && it.failing() == 0
                    && it.lag().lagRecords().equals(Optional.of(0L)));
  }

  private void promoteAsPlanned() {
    List<String> topics = new ArrayList<>(target.readOnly());
    topics.removeIf(it -> isStopped(it) || target.copy(it).orElseThrow().isForced());
    if (source.plan().has("the source changes its retention", 40)) {
      changeRetention(topics);
    }
    group.beforePlannedPromotion(topics);
    promoteUnderFaults(topics, false);
    for (String topic : topics) {
      copies.of(topic).forEach(MirroredPartition::checkComplete);
      requireSameRetention(topic);
    }
  }

  /** A tiered copy cannot follow to compaction. That topic is then taken out of the list. */
  private void changeRetention(List<String> topics) {
    Optional<String> chosen =
        topics.stream()
            .filter(it -> !MirrorTarget.setting(source, it, "remote.storage.enable").equals("true"))
            .findFirst();
    if (chosen.isEmpty() || source.isCompacted(chosen.get()) || source.has("tiering")) {
      return;
    }
    String topic = chosen.get();
    source.expectCompaction(topic);
    source.await(
        "the settings change",
        () ->
            source
                .operator()
                .configure(topic, Map.of("cleanup.policy", "compact", "retention.ms", "-1")));
    if (target.isTiered(topic)) {
      target.await(
          "the promotion begins",
          () ->
              target.ask(
                  target.operator(), new MirrorRequest.Promote(NAME, List.of(topic), false, true)));
      if (target.awaitBriefly(6_000, () -> !target.readOnly().contains(topic))) {
        requireSameRetention(topic);
      }
      target
          .verdicts()
          .awaitWarning("a copy has another retention", MirrorCause.MIRROR_OTHER_RETENTION);
      target.await(
          "the promotion is called off",
          () -> target.ask(target.operator(), new MirrorRequest.CancelPromotion(NAME)));
      topics.remove(topic);
    }
  }

  private void requireSameRetention(String topic) {
    for (String setting : MirrorRules.OF_RETENTION) {
      String there = MirrorTarget.setting(source, topic, setting);
      String here = MirrorTarget.setting(target, topic, setting);
      if (!there.isEmpty() && !there.equals(here)) {
        throw new AssertionError(
            "promoted with another retention: %s has %s=%s, not %s"
                .formatted(topic, setting, here, there));
      }
    }
  }

  private void promoteUnderFaults(List<String> topics, boolean isForced) {
    if (topics.isEmpty()) {
      return;
    }
    boolean[] isHealed = {true};
    if (source.plan().has("a fault during the promotion", 40)) {
      isHealed[0] = false;
      target
          .nodes()
          .later(
              source.below(isForced ? 400 : 4_000),
              () -> {
                target.fail();
                target.sleep(target.below(400));
                target.nodes().heal(isForced ? List.of() : target.sourceMachines());
                target.nodes().correctClocks();
                isHealed[0] = true;
              });
    }
    Promotion _ =
        target.tools().insist("the topics are promoted", it -> promote(it, topics, isForced));
    target.await("the fault ends", () -> isHealed[0]);
    target.await(
        "the promotion is known",
        () ->
            topics.stream()
                .allMatch(it -> target.copy(it).filter(copy -> !copy.isReadOnly()).isPresent()));
    source.count(isForced ? "forced promotions" : "planned promotions", 1);
  }

  /** Such a jump is not recorded as a fault of the target's nodes. */
  private boolean haveAllClocksJumped() {
    return Math.abs(wallClockOffsetMs() - firstWallClockOffsetMs) > 1;
  }

  private long wallClockOffsetMs() {
    return source.world().clock().wallTimeMillis() - source.now() / Simulation.MILLISECOND_NANOS;
  }

  private void checkPreview(Uuid id, Promotion preview) {
    MirrorTopic copy = requireNonNull(target.copies().get(id));
    if (copy.isReadOnly()
        || source.mayLack(copy.name())
        || !target.copy(copy.name()).equals(Optional.of(copy))) {
      return;
    }
    for (MirroredPartition partition : copies.of(copy.name())) {
      long announced =
          Math.max(
              preview
                  .completeUntilMs()
                  .filter(_ -> !target.nodes().hasInjected(Fault.CLOCK_JUMP))
                  .filter(_ -> !haveAllClocksJumped())
                  .map(partition::sourceEndAt)
                  .orElse(0L),
              preview.behind().stream()
                  .filter(it -> it.id().equals(partition.name()))
                  .mapToLong(it -> it.endOffset().orElse(0L))
                  .sum());
      long end = target.logEnd(partition.name()).orElse(Long.MAX_VALUE);
      // A gap that a leader had skipped may be at the end again after a failover.
      if (end < announced && end >= copy.gap(partition.name().partition()).endOffset()) {
        throw new AssertionError(
            "a loss exceeds its preview: %s ends at %s, not at %s: %s"
                .formatted(partition.name(), end, announced, preview));
      }
    }
  }

  /** Nothing separates the ids of two producers that were both running before the promotion. */
  private void write(SimpleProducer moved) {
    List<SimpleProducer> producers = new ArrayList<>(List.of(early));
    if (moved.id() != early.id()) {
      producers.add(moved);
    }
    SimpleProducer late = new SimpleProducer(target, "late", source.below(4) == 0);
    target.await("a late producer has its id", late::initialize);
    producers.add(late);
    List<MirroredPartition> all =
        target.topics().stream().flatMap(it -> copies.of(it).stream()).toList();
    if (late.id() == moved.id() || all.stream().anyMatch(it -> it.hasProducer(late.id()))) {
      throw new AssertionError("a new producer has the id of one that may move here: " + late.id());
    }
    for (MirroredPartition partition : all) {
      producers.forEach(it ->
          target.await("a producer writes after the promotion", () -> it.write(partition.name())));
    }
    target.await("its transaction ends", late::finish);
    copies.awaitSettled();
    for (MirroredPartition partition : all) {
      partition.checkKept(producers.stream().flatMap(it -> it.acknowledged().stream()).toList());
    }
  }
}
