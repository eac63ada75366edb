package io.barnabas.queues.state;

import io.barnabas.api.Feature;
import io.barnabas.api.InternalTopic;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.Route;
import io.barnabas.control.Controller;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.coordinator.runtime.CoordinatorOptions;
import io.barnabas.coordinator.runtime.StateMemory;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ShareStateTopic;
import io.barnabas.queues.settings.QueueDeclarations;
import io.barnabas.queues.settings.ShareSettings;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.queues.QueuePosition;
import io.barnabas.settings.NewTopicSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAllowance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;

/** The share coordinator and its topic. As in Kafka, every broker listener serves its APIs. */
public final class ShareStateFeature implements Feature {
  /**
   * The maximum number of commands queued for each partition of {@code __share_group_state}.
   * Commands normally wait only briefly.
   */
  private static final int MAX_QUEUED = 10_000;

  private final NodeSettings settings;
  private final Controller controller;
  private final HeapAllowance heap;
  private final Coordinator<ShareStates, ShareStateCommand> runtime;

  public ShareStateFeature(
      World world, NodeSettings settings, Controller controller, Replicas replicas) {
    this.settings = settings;
    this.controller = controller;
    heap = world.heap().of(QueueDeclarations.SHARE_STATE);
    runtime =
        new Coordinator<>(
            world,
            replicas,
            settings.nodeId(),
            new ShareStateMachine(
                settings.get(ShareSettings.UPDATES_PER_SNAPSHOT),
                settings.get(ShareSettings.PRUNE_INTERVAL_MS)),
            new CoordinatorOptions(
                ShareStateTopic.NAME,
                settings.get(ShareSettings.WRITE_TIMEOUT_MS),
                settings.get(ShareSettings.LOAD_BUFFER_BYTES),
                MAX_QUEUED,
                ShareStateMachine.MAX_MESSAGE_BYTES / 2,
                new StateMemory(world.clock(), world.heap(), QueueDeclarations.SHARE_STATE)));
  }

  /** The positions of the share partitions that this node coordinates. Does no I/O. */
  public Stream<QueuePosition> positions() {
    ClusterImage image = runtime.image();
    return runtime.loadedStates().values().stream()
        .flatMap(states ->
            states.partitions().keySet().stream()
                .flatMap(key -> position(key, states.summary(key), image).stream()));
  }

  private static Optional<QueuePosition> position(
      SharePartitionKey key, StateSummary summary, ClusterImage image) {
    OptionalLong offset = summary.position();
    return image
        .topicById(key.topicId())
        .filter(_ -> offset.isPresent())
        .map(topic -> new TopicIdPartition(key.topicId(), key.partition(), topic.name()))
        .map(id -> new QueuePosition(key.group(), id, offset.getAsLong()));
  }

  @Override
  public List<Route<?>> routes() {
    ShareCoordinator coordinator = new ShareCoordinator(runtime, heap);
    return List.of(
        Route.local(new InitializeShareGroupStateHandler(coordinator)),
        Route.local(new ReadShareGroupStateHandler(coordinator)),
        Route.local(new WriteShareGroupStateHandler(coordinator)),
        Route.local(new DeleteShareGroupStateHandler(coordinator)),
        Route.local(new ReadShareGroupStateSummaryHandler(coordinator)));
  }

  @Override
  public List<InternalTopic> topics() {
    Map<String, String> configs = new HashMap<>(ShareStateTopic.REQUIRED_SETTINGS);
    configs.put("compression.type", "producer");
    configs.put("unclean.leader.election.enable", "false");
    configs.put("max.message.bytes", Integer.toString(ShareStateMachine.MAX_MESSAGE_BYTES));
    configs.put("segment.bytes", Integer.toString(settings.get(ShareSettings.STATE_SEGMENT_BYTES)));
    settings
        .values()
        .ifGiven(ShareSettings.STATE_MIN_ISR)
        .ifPresent(count -> configs.put("min.insync.replicas", Integer.toString(count)));
    return List.of(
        new InternalTopic(
            ShareStateTopic.NAME,
            settings.get(ShareSettings.STATE_PARTITIONS),
            image ->
                NewTopicSettings.replicas(settings, ShareSettings.STATE_REPLICATION_FACTOR, image),
            configs,
            ShareStateTopic::existsWithUnsafeSettings));
  }

  @Override
  public void start(Lifecycle lifecycle) {
    controller.onImage(lifecycle.add("The share coordinator", runtime)::accept);
  }
}
