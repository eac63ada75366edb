package io.barnabas.groups;

import io.barnabas.api.Feature;
import io.barnabas.api.InternalTopic;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.OffsetsSnapshot;
import io.barnabas.api.Operation;
import io.barnabas.api.Route;
import io.barnabas.api.audit.Auditor;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.api.verification.TransactionVerifier;
import io.barnabas.control.Controller;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.groups.machine.GroupExtension;
import io.barnabas.groups.reports.GroupReporters;
import io.barnabas.groups.reports.LagSampler;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.settings.NewTopicSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;

/**
 * The feature that serves the APIs of classic, consumer and streams groups and of committed
 * offsets, including transactional offset commits.
 */
public final class GroupsFeature implements Feature {
  private final World world;
  private final NodeSettings settings;
  private final Controller controller;
  private final Replicas replicas;
  private final InternalClient client;
  private final TransactionVerifier verifier;

  private final Groups groups;
  private final LagSampler lags;

  public GroupsFeature(
      World world,
      NodeSettings settings,
      Controller controller,
      Replicas replicas,
      InternalClient client,
      TransactionVerifier verifier,
      Optional<GroupExtension> extension) {
    this.world = world;
    this.settings = settings;
    this.controller = controller;
    this.replicas = replicas;
    this.client = client;
    this.verifier = verifier;

    groups = new Groups(GroupCoordination.of(world, settings, replicas, extension));
    lags =
        new LagSampler(
            world,
            coordinator(),
            replicas,
            extension,
            world.heap().of(GroupDeclarations.LAG_TRENDS));
  }

  /**
   * Returns the group coordinator, which is also used by metrics, transaction markers and the
   * handlers of share groups.
   */
  public Coordinator<GroupsState, GroupCommand> coordinator() {
    return groups.coordinator();
  }

  /**
   * Returns the committed offsets for backups, keyed by the number of each {@code
   * __consumer_offsets} partition that this node has loaded.
   */
  public Map<Integer, OffsetsSnapshot> loadedOffsets() {
    Map<Integer, OffsetsSnapshot> offsets = new TreeMap<>();
    coordinator().loadedStates().forEach((number, state) -> offsets.put(number, state.offsets()));
    return offsets;
  }

  /**
   * Returns, for metrics, the number of partitions in which each group is stuck, by group ID. See
   * {@link LagSampler#overduePartitions}.
   */
  public Map<String, Long> overduePartitions() {
    return lags.overduePartitions();
  }

  @Override
  public List<Route<?>> routes() {

    Supplier<ClusterImage> images = controller::image;
    Auditor auditor = new GroupChanges();
    CoordinatorCheck check = new CoordinatorCheck(world, controller, replicas, settings.nodeId());
    return List.of(
        Route.local(new JoinGroupHandler(images, world.randomness(), groups)),
        Route.local(new SyncGroupHandler(images, groups)),
        Route.local(new HeartbeatHandler(groups)),
        Route.local(new LeaveGroupHandler(groups)),
        Route.local(new ConsumerGroupHeartbeatHandler(world, images, settings, groups)),
        Route.local(new ConsumerGroupDescribeHandler(images, settings, groups)),
        Route.local(new StreamsGroupHeartbeatHandler(world.threads(), images, client, groups)),
        Route.local(new StreamsGroupDescribeHandler(images, groups)),
        Route.local(new StreamsGroupTopologyDescriptionUpdateHandler(images, groups)),
        Route.local(new DescribeGroupsHandler(groups)),
        Route.local(new ListGroupsHandler(groups)),
        Route.local(new DeleteGroupsHandler(groups)).audited(auditor),
        Route.local(new OffsetCommitHandler(groups)).audited(auditor),
        Route.local(new TxnOffsetCommitHandler(world.threads(), replicas, groups, verifier)),
        Route.local(new OffsetFetchHandler(groups, check::confirmLeadership)),
        Route.local(new OffsetDeleteHandler(images, groups)).audited(auditor));
  }

  @Override
  public List<Operation> operations() {
    return GroupReporters.of(world, coordinator(), replicas, lags);
  }

  @Override
  public List<InternalTopic> topics() {
    return List.of(
        new InternalTopic(
            Topic.GROUP_METADATA_TOPIC_NAME,
            settings.get(GroupCoordinatorSettings.PARTITIONS),
            image ->
                NewTopicSettings.replicas(
                    settings, GroupCoordinatorSettings.REPLICATION_FACTOR, image),
            Map.of(
                "cleanup.policy",
                "compact",
                "compression.type",
                "producer",
                "segment.bytes",
                Integer.toString(settings.get(GroupCoordinatorSettings.SEGMENT_BYTES)))));
  }

  @Override
  public void start(Lifecycle lifecycle) {
    controller.onImage(lifecycle.add("The group coordinator", coordinator())::accept);
  }

  @Override
  public void startTasks(Lifecycle lifecycle) {
    lifecycle.add("The sampling of lag", lags.start());
  }
}
