package io.barnabas.clusters.simulation.tiering;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Choices;
import io.barnabas.clusters.simulation.History;
import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.PartitionContent;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.tools.Tools;
import io.barnabas.clusters.simulation.verdict.Verdicts;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedBucket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Tiers the shared topics that are not compacted, so that all workloads read through the store.
 * When the faults have ended, all is uploaded and the bucket has no orphan. Some seeds go on with a
 * failing store, a {@link Restoration} or a {@link PreviewedLoss}.
 */
public final class TieringFeature implements SimulatedFeature {
  private static final String ENABLE = "remote.storage.enable";
  private static final String DELETE_ON_DISABLE = "remote.log.delete.on.disable";
  private static final String COPY_DISABLE = "remote.log.copy.disable";
  static final Map<String, String> OFF = Map.of(ENABLE, "false", DELETE_ON_DISABLE, "true");

  private final Simulation simulation;
  private final Nodes nodes;
  private final Set<String> switchedOff = new HashSet<>();

  /** The highest local start offset of each partition's replicas when tiering was switched off. */
  private final Map<Part, Long> startsAtSwitchOff = new HashMap<>();

  private final SimulatedBucket bucket;
  private final List<String> topics = new ArrayList<>();
  private final StoredSegments stored;

  public TieringFeature(Simulation simulation) {
    this.simulation = simulation;
    nodes = simulation.nodes();
    bucket = simulation.world().bucket();
    TieringCluster.STORE.forEach(nodes::set);
    if (simulation.hasSlowFsyncs()) {
      // A truncation then takes half a second, and a healthy follower may need two.
      nodes.set("replica.lag.time.max.ms", "1500");
    }
    for (SharedTopic topic : simulation.shared()) {
      boolean isLeftOut = topic.name().equals(SharedTopic.RECREATED) && simulation.below(2) == 0;
      if (!topic.isCompacted() && !isLeftOut) {
        topics.add(topic.name());
        topic.set(ENABLE, "true");
        topic.set("local.retention.bytes", "1");
        topic.set("segment.ms", "250");
      }
    }
    nodes.onEntry((before, after, _) -> noteSwitchOff(before, after));
    stored = new StoredSegments(simulation);
  }

  @Override
  public List<Action> actions() {
    return List.of(
        Action.fault("store faults", 45, this::disturbStore),
        Action.fault("store denies", 15, this::deny),
        Action.fault("depose an uploader", 20, this::depose),
        Action.ofOperator("switch tiering off and on", 15, this::switchOffAndOn),
        Action.ofOperator("stop uploads", 10, this::stopUploads));
  }

  private boolean disturbStore() {
    DelayRange delay = DelayRange.ofMicros(500, simulation.below(2) == 0 ? 5_000 : 150_000);
    bucket.setFaults(
        simulation.below(4) == 0
            ? SimulatedBucket.Faults.DOWN
            : new SimulatedBucket.Faults(
                delay, 8 * simulation.below(2), 6 * simulation.below(2), 4 * simulation.below(2)));
    nodes.later(200 + simulation.below(1_000), this::healStore);
    return true;
  }

  private boolean deny() {
    String denied = simulation.anyOf(List.of("put", "get", "delete", "list"));
    simulation.tell("the store refuses each " + denied);
    bucket.refuse((method, _) -> method.equals(denied));
    simulation.sleep(200 + simulation.below(1_000));
    bucket.refuse(SimulatedBucket.Requests.NONE);
    return true;
  }

  private void healStore() {
    bucket.setFaults(SimulatedBucket.Faults.NONE);
    bucket.settle();
  }

  /** The node still reaches the store and the others, but does not learn of a successor. */
  private boolean depose() {
    String topic = simulation.below(3) == 0 ? RemoteSegmentsTopic.NAME : simulation.anyOf(topics);
    TopicPartition partition = new TopicPartition(topic, 0);
    Optional<Integer> node = simulation.leader(topic, 0);
    List<Integer> others =
        simulation.assigned(partition).stream()
            .filter(id -> !node.equals(Optional.of(id)))
            .toList();
    if (node.isEmpty() || others.isEmpty()) {
      return false;
    }
    nodes.injected(Fault.LATE_METADATA, node.get());
    nodes.quorum().hang(node.get());
    nodes.later(300 + simulation.below(500), () -> nodes.quorum().heal(node.get()));
    simulation.operator().makeLeader(partition, simulation.anyOf(others));
    return true;
  }

  private boolean switchOffAndOn(Operator operator) {
    String topic = simulation.anyOf(topics);
    boolean isOff = operator.configure(topic, OFF);
    simulation.sleep(simulation.below(800));
    return operator.configure(topic, Map.of(ENABLE, "true")) && isOff;
  }

  /** The operator has accepted the loss of what is only in the store, below the local starts. */
  private void noteSwitchOff(ClusterImage before, ClusterImage after) {
    for (String topic : topics) {
      for (TopicImage image : after.topicByName(topic).stream().toList()) {
        // One entry can switch tiering off and on again, and then only the generation differs.
        OptionalInt generation = RemoteSegmentsTopic.generation(before, image.id());
        if (generation.isPresent()
            && !generation.equals(RemoteSegmentsTopic.generation(after, image.id()))
            && isSet(after, topic, DELETE_ON_DISABLE)) {
          switchedOff.add(topic);
          simulation.history().openTrim(image.id());
          nodes.later(0, () -> acceptLoss(image, after.version()));
        }
      }
    }
  }

  private void acceptLoss(TopicImage topic, long version) {
    IntPredicate knows = id -> nodes.image(id).filter(it -> it.version() >= version).isPresent();
    do {
      simulation.sleep(50);
    } while (!nodes.ids().stream().allMatch(knows::test) || !isOpenEverywhere(topic.name()));
    boolean isDeleted = nodes.newest().topicById(topic.id()).isEmpty();
    for (int number : topic.partitions().keySet()) {
      long localStart =
          simulation.replicas(new TopicPartition(topic.name(), number)).values().stream()
              .mapToLong(replica -> replica.log().view().logStartOffset())
              .max()
              .orElse(0);
      Part partition = new Part(topic.id(), number);
      startsAtSwitchOff.merge(partition, localStart, Math::max);
      long start = isDeleted ? Long.MAX_VALUE : localStart;
      simulation.history().add(new History.Trim(partition, start));
    }
    simulation.history().closeTrim(topic.id());
  }

  /** A node that has just started knows the image before it has opened its logs. */
  private boolean isOpenEverywhere(String topic) {
    return simulation.partitions(topic).stream()
        .allMatch(it -> simulation.replicas(it).keySet().containsAll(simulation.assigned(it)));
  }

  private boolean stopUploads(Operator operator) {
    String topic = simulation.anyOf(topics);
    boolean isStopped =
        operator.configure(topic, Map.of(COPY_DISABLE, "true", "local.retention.bytes", "-2"));
    simulation.sleep(simulation.below(800));
    return resumeUploads(operator, topic) && isStopped;
  }

  private static boolean resumeUploads(Operator operator, String topic) {
    return operator.configure(topic, Map.of(COPY_DISABLE, "false", "local.retention.bytes", "1"));
  }

  private static boolean isSet(ClusterImage image, String topic, String setting) {
    return "true"
        .equals(image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, topic)).get(setting));
  }

  /** Those that are tiered now. */
  private List<String> tiered() {
    return topics.stream().filter(topic -> isSet(nodes.newest(), topic, ENABLE)).toList();
  }

  @Override
  public Set<String> topicsAtWork() {
    ClusterImage image = nodes.newest();
    return stored
        .segments()
        .flatMap(segment -> image.topicById(segment.topicId()).stream())
        .map(TopicImage::name)
        .collect(Collectors.toSet());
  }

  @Override
  public void heal() {
    healStore();
    nodes.correctClocks();
  }

  @Override
  public void awaitRest() {
    if (nodes.hasInjected(Fault.CLOCK_JUMP)) {
      // A segment that was created in the future does not roll by time.
      for (String topic : tiered()) {
        simulation.await(
            "the settings change",
            () ->
                simulation
                    .operator()
                    .configure(topic, Map.of(COPY_DISABLE, "false", "local.retention.bytes", "0")));
      }
    }
    simulation.await("all is uploaded", this::isUploaded, () -> stored.states().toString());
    stored.awaitNoOrphans();
    simulation.count(
        "remote segments",
        stored.states().stream().mapToLong(TieredPartition::remoteSegments).sum());
    simulation.count("reads from the store", bucket.reads());
  }

  private boolean isUploaded() {
    tiered().stream()
        .filter(topic -> isSet(nodes.newest(), topic, COPY_DISABLE))
        .forEach(topic -> resumeUploads(simulation.operator(), topic));
    List<TieredPartition> states = stored.states();
    states.forEach(this::giveUpGap);
    states.forEach(this::readAgain);
    return states.size() == tiered().stream().mapToInt(it -> simulation.partitions(it).size()).sum()
        && states.stream()
            .allMatch(it ->
                it.failure().isEmpty()
                    && simulation
                        .logEnd(new TopicPartition(it.topic(), it.partition()))
                        .equals(
                            OptionalLong.of(Math.max(it.tieredEndOffset(), it.logStartOffset()))));
  }

  /**
   * A leader reports a failed read for five minutes, unless a read of that offset succeeds. The
   * consumer that made it may have read the offset from another leader meanwhile.
   */
  private void readAgain(TieredPartition state) {
    if (state.failure().isPresent()) {
      var _ =
          PartitionContent.read(
              simulation, simulation.operator().client(), state.topic(), state.partition());
    }
  }

  /**
   * A new leader may have deleted records that were in the store before tiering was switched off,
   * and are not there again yet. It cannot tell that gap from lost entries, so the operator trims,
   * as the failure says. Without an unclean election, the gap must lie within the offsets that the
   * operator has given up.
   */
  private void giveUpGap(TieredPartition state) {
    if (state.failure().isPresent()
        && state.remoteSegments() > 0
        && state.tieredEndOffset() < state.localStartOffset()
        && switchedOff.contains(state.topic())) {
      TopicImage topic = nodes.newest().topicByName(state.topic()).orElseThrow();
      long givenUpBelow =
          startsAtSwitchOff.getOrDefault(new Part(topic.id(), state.partition()), 0L);
      if (state.localStartOffset() <= givenUpBelow || simulation.mayLack(state.topic())) {
        simulation.operator().trim(topic, state.partition(), state.localStartOffset() + 1);
      }
    }
  }

  @Override
  public void conclude() {
    Choices plan = simulation.plan();
    if (tiered().isEmpty()) {
      return;
    }
    if (plan.has("the store denies listings for long", 10)) {
      judgeDeniedListings();
    }
    if (plan.has("a restore", 25)) {
      awaitRest();
      new Restoration(simulation, tiered()).judge();
    } else if (plan.has("a previewed loss", 30)) {
      awaitRest();
      Uuid topic = new PreviewedLoss(simulation, simulation.anyOf(tiered())).judge();
      if (nodes.newest().topicById(topic).isEmpty()) {
        simulation.await(
            "no orphan stays of a deleted topic",
            () -> stored.segments().noneMatch(it -> it.topicId().equals(topic)));
      }
      stored.awaitNoOrphans();
    }
  }

  /** Uploads and reads go on, so no client notices that backups and the sweep fail. */
  private void judgeDeniedListings() {
    Verdicts verdicts = new Verdicts(simulation, new Tools(simulation));
    // A node that has just started delays its backups and sweeps for two intervals.
    simulation.sleep(3 * TieringCluster.BACKUP_MS);
    int[] refusals = {0};
    bucket.refuse((method, _) -> method.equals("list") && ++refusals[0] > 0);
    simulation.sleep(10 * TieringCluster.SWEEP_MS);
    verdicts.requireAlarm("the store refuses listings", () -> refusals[0] > 5);
    bucket.refuse(SimulatedBucket.Requests.NONE);
    simulation.count("verdicts on a failing store", refusals[0] > 5 ? 1 : 0);
    verdicts.awaitQuiet();
  }
}
