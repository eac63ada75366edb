package io.barnabas.clusters.simulation.mirror;

import static java.util.Objects.requireNonNull;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MirrorStatus;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.settings.ShareGroupSettings;
import io.barnabas.replica.Replica;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/**
 * A group that reads the main topic slowly at the source. Any record that was committed there
 * before one of its commits counts as its output. A forced promotion must not leave it beyond
 * missing output without a note. A planned one gives it the source's offset and settings.
 */
final class MovedGroup {
  private static final String NAME = "moved";
  private static final String OFFSETS = Topic.GROUP_METADATA_TOPIC_NAME;
  private static final TopicPartition INPUT = new TopicPartition(SharedTopic.MAIN, 0);
  private static final List<TopicPartition> OUTPUTS =
      List.of(new TopicPartition(SharedTopic.MAIN, 1), new TopicPartition(SharedTopic.SPARSE, 0));
  private static final ConfigResource RESOURCE =
      new ConfigResource(ConfigResource.Type.GROUP, NAME);

  private final Simulation source;
  private final MirrorTarget target;
  private final boolean isActive;
  private final Client client;

  /** The outputs' high watermarks before the first attempt to commit each offset. */
  private final NavigableMap<Long, List<Long>> outputEnds = new TreeMap<>();

  /** The copies whose promotion was forced no later than that of the input. */
  private final Map<String, Uuid> forcedWithInput = new TreeMap<>();

  private boolean hasHadTrial;

  MovedGroup(Simulation source, MirrorTarget target) {
    this.source = source;
    this.target = target;
    isActive = source.plan().has("a group moves to the mirror", 60);
    client = new Client(source, "moved-group");
    target.nodes().onEntry((_, after, _) -> noteForced(after));
  }

  private void noteForced(ClusterImage image) {
    Map<String, Uuid> forced = new TreeMap<>();
    image
        .mirrors()
        .topicsOf(MirrorTarget.NAME)
        .forEach((id, topic) -> {
          if (topic.isForced()) {
            forced.put(topic.name(), id);
          }
        });
    if (forcedWithInput.isEmpty() && forced.containsKey(INPUT.topic())) {
      forcedWithInput.putAll(forced);
    }
  }

  void prepare() {
    if (isActive) {
      source.awaitCoordinator(client, CoordinatorType.GROUP, OFFSETS);
      configure("3");
    }
  }

  private void configure(String deliveries) {
    var settings = Map.of(ShareGroupSettings.DELIVERY_LIMIT, deliveries);
    source.await(
        "the group has its settings", () -> source.operator().configure(RESOURCE, settings));
  }

  void start() {
    if (isActive) {
      source.startClient("moved-group", this::read);
    }
  }

  private void read() {
    long offset = 0;
    while (!source.isOver()) {
      source.sleep(100 + source.below(200));
      if (offset < highWatermark(INPUT)) {
        offset++;
        outputEnds.put(offset, OUTPUTS.stream().map(this::highWatermark).toList());
        commit(source, offset);
      }
    }
  }

  private long highWatermark(TopicPartition partition) {
    return source.replicas(partition).values().stream()
        .mapToLong(Replica::highWatermark)
        .max()
        .orElse(0);
  }

  private boolean commit(ClusterRun run, long offset) {
    var partition = new OffsetCommitRequestPartition().setCommittedOffset(offset);
    var topic = new OffsetCommitRequestTopic().setName(INPUT.topic());
    var request =
        new OffsetCommitRequestData()
            .setGroupId(NAME)
            .setTopics(List.of(topic.setPartitions(List.of(partition))));
    int coordinator = run.coordinator(OFFSETS, NAME);
    return coordinator >= 0
        && client
            .ask(coordinator, ApiKeys.OFFSET_COMMIT, 9, request)
            .map(OffsetCommitResponseData.class::cast)
            .filter(it -> it.topics().getFirst().partitions().getFirst().errorCode() == 0)
            .isPresent();
  }

  private Optional<Long> committed(ClusterRun run) {
    if (run.partitions(OFFSETS).isEmpty()) {
      return Optional.empty();
    }
    var request = new OffsetFetchRequestData().setGroupId(NAME).setTopics(null);
    OffsetFetchResponseData response =
        run.awaitResult(
            "the group's offset can be read",
            () ->
                Optional.of(run.coordinator(OFFSETS, NAME))
                    .filter(coordinator -> coordinator >= 0)
                    .flatMap(node -> client.ask(node, ApiKeys.OFFSET_FETCH, 7, request))
                    .map(OffsetFetchResponseData.class::cast)
                    .filter(it -> it.errorCode() == 0));
    return response.topics().stream()
        .map(topic -> topic.partitions().getFirst().committedOffset())
        .findFirst();
  }

  /** Whether the metadata has offsets to which a forced promotion can return. */
  boolean hasCheckpoint() {
    return !target.nodes().newest().mirrors().group(MirrorTarget.NAME, NAME).complete().isEmpty();
  }

  /** Changes the settings at the source, and may let a trial consumer read all at the mirror. */
  void beforePlannedPromotion(List<String> topics) {
    if (!isActive || !topics.contains(INPUT.topic())) {
      return;
    }
    configure("4");
    source.await(
        "all nodes of the source have the settings",
        () ->
            source.nodes().running().stream()
                .map(node -> source.nodes().parts(node).controller().image())
                .allMatch(image -> image.configsOf(RESOURCE).containsValue("4")));
    hasHadTrial = source.plan().has("a trial consumer", 50) && committed(source).isPresent();
    if (hasHadTrial) {
      target.awaitCoordinator(target.operator().client(), CoordinatorType.GROUP, OFFSETS);
      target.await("the trial commits", () -> commit(target, target.logEnd(INPUT).orElse(0)));
    }
  }

  boolean hasHadTrial() {
    return hasHadTrial;
  }

  /** All topics are promoted. */
  void check() {
    MirrorTopic input = target.copy(INPUT.topic()).orElseThrow();
    if (!isActive || source.mayLack(INPUT.topic()) || source.mayLack(OFFSETS)) {
      return;
    }
    Optional<Long> here = committed(target);
    // The mirror raises an offset to the log start, below which nothing can be read anyway.
    long start =
        target.awaitResult(
            "the input has a leader",
            () ->
                target.replicas(INPUT).values().stream()
                    .filter(Replica::isLeader)
                    .map(leader -> leader.view().logStartOffset())
                    .findAny());
    if (input.isForced()) {
      here.filter(offset -> offset > start && !isNamed()).ifPresent(this::checkOutput);
    } else {
      checkEqual(here, start);
    }
  }

  private boolean isNamed() {
    return target.nodes().newest().mirrors().status(MirrorTarget.NAME).notes().stream()
        .filter(note -> note.subject().isEmpty() || note.subject().equals(NAME))
        .map(MirrorStatus.Note::sentence)
        .filter(it -> !it.contains("has left out lagging topics"))
        .anyMatch(
            it -> it.contains("may skip input") || it.startsWith(MirrorStatus.COMMITTED_HERE));
  }

  private void checkOutput(long offset) {
    Map.Entry<Long, List<Long>> written = outputEnds.floorEntry(offset);
    for (TopicPartition output : OUTPUTS) {
      Uuid id = forcedWithInput.get(output.topic());
      if (written == null || id == null || source.mayLack(output.topic())) {
        continue;
      }
      MirrorTopic copy = requireNonNull(target.copies().get(id));
      long end = copy.endOffsets().get(output.partition());
      // A gap that a leader had skipped may be at the end again after a failover.
      if (end < written.getValue().get(OUTPUTS.indexOf(output))
          && end >= copy.gap(output.partition()).endOffset()) {
        throw new AssertionError(
            "a group skips input: it is at %s, after the output %s, but %s ends at %s"
                .formatted(offset, written.getValue(), output, end));
      }
    }
    source.count("groups checked after a forced promotion", 1);
  }

  private void checkEqual(Optional<Long> here, long start) {
    Optional<Long> there = committed(source);
    boolean isRaised = here.filter(it -> it <= start && it > there.orElse(it)).isPresent();
    if (!here.equals(there) && !isRaised) {
      throw new AssertionError(
          "a group has another offset after the promotion: %s, not %s".formatted(here, there));
    }
    Map<String, String> settings = target.nodes().newest().configsOf(RESOURCE);
    if (!settings.equals(source.nodes().newest().configsOf(RESOURCE))) {
      throw new AssertionError("a group has other settings after the promotion: " + settings);
    }
  }
}
