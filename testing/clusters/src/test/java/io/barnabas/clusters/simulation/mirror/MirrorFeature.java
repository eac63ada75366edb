package io.barnabas.clusters.simulation.mirror;

import io.barnabas.admin.explain.mirror.MirrorCause;
import io.barnabas.admin.mirror.MirrorView;
import io.barnabas.admin.mirror.Mirrors;
import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.tools.CommittedNames;
import io.barnabas.clusters.simulation.tools.SimpleProducer;
import io.barnabas.clusters.simulation.tools.Tools;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorSource;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorsImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.replica.Replica;
import io.barnabas.reports.events.EventKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * A second cluster mirrors the shared topics while both have faults. {@link MirroredPartition} has
 * the rules for the copies, and {@link CutOver} moves the clients in the end.
 */
public final class MirrorFeature implements SimulatedFeature {
  private static final String NAME = MirrorTarget.NAME;
  private static final String EARLY_TRIM = "trim before the mirror's first fetch";
  private static final int EARLY_TRIM_PERCENT = 8;

  private final Simulation source;
  private final MirrorTarget target;
  private final Copies copies;
  private final MovedGroup group;
  private final CutOver cutOver;
  private final long bytesPerSecond;
  private final List<String> shown = new ArrayList<>();
  private Optional<String> taken = Optional.empty();
  private boolean holdsFirstFetch;
  private int trims;

  /** How many of them keep the mirror cut off now. */
  private int missedLosses;

  private boolean isOver;

  public MirrorFeature(Simulation source) {
    this.source = source;
    target = new MirrorTarget(source);
    copies = new Copies(source, target);
    group = new MovedGroup(source, target);
    cutOver = new CutOver(source, target, copies, group);
    bytesPerSecond = source.plan().has("a throttled mirror", 20) ? 20_000 : 0;
    holdsFirstFetch = source.plan().has(EARLY_TRIM, EARLY_TRIM_PERCENT);
    target.nodes().onEntry(this::holdFirstFetch);
    if (source.shared(SharedTopic.SPARSE).isLossy()
        && source.plan().has("the mirror misses a loss", 80)) {
      source.nodes().onEntry((_, _, events) -> events.forEach(this::missLoss));
    }
  }

  @Override
  public void prepare() {
    target.runAll();
    cutOver.prepare();
    group.prepare();
    if (source.plan().has("a name is taken at the mirror", 12)) {
      String topic = source.anyOf(target.topics());
      taken = Optional.of(topic);
      target.await(
          "a client has created the topic",
          () ->
              target.operator().create(topic, 1, 1, Map.of())
                  || !target.partitions(topic).isEmpty());
    }
  }

  @Override
  public void start() {
    var from = new MirrorSource(Tools.servers(source.nodes()), Map.of("request.timeout.ms", "400"));
    var mirror =
        new Mirror(NAME, from, String.join("|", target.topics()), bytesPerSecond, true, false);
    group.start();
    source.startBackground(
        "mirror-watch",
        () -> {
          source.sleep(source.below(700));
          while (target.nodes().newest().mirrors().mirror(NAME).isEmpty()) {
            target.ask(target.operator(), new MirrorRequest.Create(mirror));
            source.sleep(50);
          }
          watch();
        });
  }

  private void watch() {
    Client client = new Client(target, "mirror-reader");
    while (!isOver) {
      source.sleep(100 + source.below(300));
      copies.look();
      for (TopicPartition partition : target.somePartition().stream().toList()) {
        long offset = Math.max(0, target.logEnd(partition).orElse(0) - source.below(40));
        CommittedNames.read(target, client, partition, offset)
            .ifPresent(it -> shown.addAll(it.names()));
      }
    }
  }

  @Override
  public List<Action> actions() {
    return List.of(
        Action.fault("a fault at the mirror", 70, target::fail),
        Action.fault("another fault at the mirror", 30, target::fail),
        Action.ofOperator("pause the mirror", 25, this::pause),
        Action.fault(EARLY_TRIM, EARLY_TRIM_PERCENT, this::trimBeforeFirstFetch),
        // A promoted topic that is deleted is never copied again, so no seed does both.
        source.plan().has("copies are deleted", 12)
            ? Action.ofOperator("delete a copy", 80, _ -> deleteCopy())
            : Action.ofOperator("force a promotion", 25, this::force),
        Action.fault("trim what the mirror lacks", 20, this::trimUncopied),
        Action.ofOperator("promote too early", 12, this::promoteAndCancel));
  }

  private boolean pause(Operator operator) {
    boolean isPaused = target.ask(operator, new MirrorRequest.Pause(NAME));
    source.sleep(source.below(1_500));
    return target.ask(operator, new MirrorRequest.Resume(NAME)) && isPaused;
  }

  /** May first let the copied offsets get ahead of the copied records. */
  private boolean force(Operator operator) {
    if (source.plan().has("the mirror lags before a forced promotion", 50)) {
      // Each change of the rate limit begins a round, which would otherwise take seconds.
      for (int round = 1; round <= 6 && !group.hasCheckpoint(); round++) {
        throttle(operator, 1_000_000 + round);
        source.sleep(400);
      }
      for (int round = 1; round <= 2; round++) {
        throttle(operator, round);
        source.sleep(500);
      }
    }
    return cutOver.force();
  }

  private void throttle(Operator operator, long limit) {
    target.ask(
        operator,
        new MirrorRequest.Update(
            NAME, Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(limit)));
  }

  /** Deletes records of the main topic while the mirror is cut off, after its copy has begun. */
  private boolean trimUncopied() {
    source.awaitBriefly(2_000, () -> copies.topics().contains(SharedTopic.MAIN));
    target.tell("is cut off from the source");
    target.connect(false);
    writeToMain();
    boolean isTrimmed = trimMain();
    target.connect(true);
    return isTrimmed;
  }

  /** Cuts the mirror off as soon as it has created the main topic's copy. */
  private void holdFirstFetch(ClusterImage before, ClusterImage after, List<ClusterEvent> events) {
    if (holdsFirstFetch
        && before.topicByName(SharedTopic.MAIN).isEmpty()
        && after.topicByName(SharedTopic.MAIN).isPresent()) {
      target.tell("is cut off from the source");
      target.connect(false);
    }
  }

  /**
   * Deletes all records of the main topic. The copy of a partition that gets no further records
   * then skips to the source's log start, after it has been idle for long.
   */
  private boolean trimBeforeFirstFetch() {
    writeToMain();
    source.awaitBriefly(1_500, () -> target.copy(SharedTopic.MAIN).isPresent());
    source.sleep((source.hasSlowFsyncs() ? 1_800 : 600) + source.below(400));
    boolean isTrimmed = trimMain();
    holdsFirstFetch = false;
    target.connect(true);
    return isTrimmed;
  }

  private void writeToMain() {
    SimpleProducer producer = new SimpleProducer(source, "trimmed" + trims++, false);
    source.partitions(SharedTopic.MAIN).forEach(producer::write);
  }

  private boolean trimMain() {
    boolean isTrimmed = false;
    for (TopicPartition partition : source.partitions(SharedTopic.MAIN)) {
      long end =
          source.replicas(partition).values().stream()
              .mapToLong(Replica::highWatermark)
              .max()
              .orElse(0);
      Optional<TopicImage> topic = source.nodes().newest().topicByName(partition.topic());
      isTrimmed |=
          end > 0
              && topic
                  .filter(it -> source.operator().trim(it, partition.partition(), end))
                  .isPresent();
    }
    return isTrimmed;
  }

  private boolean deleteCopy() {
    List<String> topics = target.readOnly();
    return !topics.isEmpty()
        && target
            .nodes()
            .newest()
            .topicByName(source.anyOf(topics))
            .filter(target.operator()::delete)
            .isPresent();
  }

  /** The source's producers go on, so the promotion must wait. */
  private boolean promoteAndCancel(Operator operator) {
    boolean hasBegun =
        target.ask(operator, new MirrorRequest.Promote(NAME, List.of(SharedTopic.MAIN), false));
    source.sleep(source.below(1_000));
    return target.ask(operator, new MirrorRequest.CancelPromotion(NAME)) && hasBegun;
  }

  /**
   * After an unclean election, cuts the mirror off until the source has other records at the lost
   * offsets. If the source is tiered, they have left its disk by then.
   */
  private void missLoss(ClusterEvent event) {
    if (event instanceof ClusterEvent.OfPartition change
        && change.transition().unclean()
        && change.kind() == EventKind.LEADER_CHANGED) {
      TopicPartition partition = change.partition().topicPartition();
      long copied = target.logEnd(partition).orElse(0);
      target.tell("is cut off from the source");
      target.connect(false);
      missedLosses++;
      Predicate<Replica> hasPassed =
          it ->
              (source.has("tiering") ? it.log().view().logStartOffset() : it.highWatermark())
                  >= copied;
      source
          .nodes()
          .later(
              0,
              () -> {
                source.awaitBriefly(
                    2_500,
                    () ->
                        source.replicas(partition).values().stream()
                            .filter(Replica::isLeader)
                            .anyMatch(hasPassed));
                target.connect(true);
                missedLosses--;
              });
    }
  }

  @Override
  public Set<String> topicsAtWork() {
    return copies.topics();
  }

  @Override
  public void heal() {
    // An unclean election is often the last fault, and the mirror must stay cut off after it.
    source.await("the mirror has missed its losses", () -> missedLosses == 0);
    target.heal();
  }

  @Override
  public void conclude() {
    target.await("the mirror runs", this::isRunning);
    taken.ifPresent(this::freeName);
    target.await(
        "the mirror has its topics",
        () -> isRunning() && target.topics().stream().allMatch(it -> target.copy(it).isPresent()),
        this::state);
    cutOver.finish();
    isOver = true;
    copies.check();
    for (String topic : target.topics()) {
      target
          .partitions(topic)
          .forEach(
              it -> shown.addAll(CommittedNames.readAll(target, target.operator().client(), it)));
    }
    CommittedNames.requireNoneAborted(source.history(), shown);
    target.end(cutOver.wasForced());
  }

  /** Ends a pause, a rate limit and a planned promotion that the operator has left behind. */
  private boolean isRunning() {
    Optional<Mirror> mirror = target.nodes().newest().mirrors().mirror(NAME);
    boolean isPaused = mirror.filter(Mirror::isPaused).isPresent();
    boolean isPromoting =
        target.readOnly().stream()
            .flatMap(it -> target.copy(it).stream())
            .anyMatch(it -> it.promotion() == MirrorTopic.Promotion.PLANNED);
    boolean isThrottled = mirror.filter(it -> it.bytesPerSecond() != bytesPerSecond).isPresent();
    if (isThrottled) {
      throttle(target.operator(), bytesPerSecond);
    } else if (isPaused) {
      target.ask(target.operator(), new MirrorRequest.Resume(NAME));
    } else if (isPromoting) {
      target.ask(target.operator(), new MirrorRequest.CancelPromotion(NAME));
    }
    return mirror.isPresent() && !isThrottled && !isPaused && !isPromoting;
  }

  /** Clients that moved would find a topic without their records. */
  private void freeName(String topic) {
    target
        .verdicts()
        .awaitWarning("a selected topic is not copied", MirrorCause.MIRROR_TOPIC_NOT_COPIED);
    MirrorView view = target.tools().insist("the mirror's status", it -> Mirrors.named(it, NAME));
    if (view.isCaughtUp()) {
      throw new AssertionError("healthy although a selected topic is not copied: " + view);
    }
    target.operator().awaitDeletion(target.nodes().newest().topicByName(topic).orElseThrow());
  }

  @Override
  public String state() {
    MirrorsImage mirrors = target.nodes().newest().mirrors();
    return "mirror: %s, %s, %s"
        .formatted(mirrors.topicsOf(NAME).values(), mirrors.status(NAME).notes(), target.nodes());
  }
}
