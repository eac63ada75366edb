package io.barnabas.cluster.partitions;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.barnabas.api.Feature;
import io.barnabas.api.Handler;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.Route;
import io.barnabas.control.BrokerRequests;
import io.barnabas.control.Controller;
import io.barnabas.control.PreferredLeaders;
import io.barnabas.control.membership.ReplicaEndOffsets;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AssignReplicasToDirsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Changes the ISR and the leaders of partitions.
 *
 * @param replicaEnds asks other brokers for their log end offsets; empty on a standalone node
 */
public record PartitionsFeature(
    World world,
    NodeSettings settings,
    Controller controller,
    MetadataWriter writer,
    Optional<ReplicaEndOffsets> replicaEnds)
    implements Feature {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<Boolean> AUTO_REBALANCE =
      DECLARE
          .ofBoolean("auto.leader.rebalance.enable", true)
          .doc(
              "Whether a partition's preferred replica automatically leads again once it is back in"
                  + " the ISR.");
  private static final Setting<Long> CHECK_SECONDS =
      DECLARE
          .ofLong("leader.imbalance.check.interval.seconds", 300, atLeast(1))
          .doc(
              "The longest time for which a partition must be unchanged before its preferred"
                  + " replica leads again. The"
                  + " time is 5 s, and four times as long for each further failure of that broker"
                  + " in ten minutes.");

  /** The settings that this feature declares, for the node's catalog of settings. */
  public static final Declarations SETTINGS = DECLARE.build();

  @Override
  public List<Route<?>> routes() {
    BrokerRequests requests = new BrokerRequests(controller);
    return List.of(
        Route.forwarded(new ElectLeadersHandler(controller::image, writer, replicaEnds))
            .audited(new PartitionChanges()),
        Route.betweenNodes(alterPartition(requests)),
        Route.betweenNodes(assignReplicasToDirs(requests)));
  }

  /**
   * Returns the handler of AlterPartition, by which a leader asks the controller to change the ISR.
   * Version 3 has each replica's broker epoch.
   */
  static Handler<AlterPartitionRequestData> alterPartition(BrokerRequests requests) {
    return Handler.of(
        ApiKeys.ALTER_PARTITION, 2, 3, (request, _) -> requests.alterPartition(request));
  }

  /**
   * Returns the handler of AssignReplicasToDirs, by which a broker reports the data directory of
   * each of its replicas.
   */
  static Handler<AssignReplicasToDirsRequestData> assignReplicasToDirs(BrokerRequests requests) {
    return Handler.of(
        ApiKeys.ASSIGN_REPLICAS_TO_DIRS,
        0,
        0,
        (request, _) -> requests.assignReplicasToDirs(request));
  }

  @Override
  public void startTasks(Lifecycle lifecycle) {
    if (settings.get(AUTO_REBALANCE) && settings.cluster().hasQuorum()) {
      Duration maxWait = Duration.ofSeconds(settings.get(CHECK_SECONDS));
      lifecycle.add(
          "The preferred leader election", new PreferredLeaders(world, controller, maxWait));
    }
  }
}
