package io.barnabas.cluster.partitions;

import io.barnabas.api.Feature;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.Route;
import io.barnabas.api.audit.Auditor;
import io.barnabas.control.BrokerRequests;
import io.barnabas.control.Controller;
import io.barnabas.control.PreferredLeaders;
import io.barnabas.control.membership.ReplicaEndOffsets;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.util.List;
import java.util.Optional;

/**
 * Changes the replicas, the ISR and the leaders of partitions.
 *
 * @param replicaEnds asks other brokers for their log end offsets; empty on a lone node
 */
public record PartitionsFeature(
    World world,
    NodeSettings settings,
    Controller controller,
    MetadataWriter writer,
    Optional<ReplicaEndOffsets> replicaEnds)
    implements Feature {
  @Override
  public List<Route<?>> routes() {
    Auditor auditor = new PartitionChanges();
    BrokerRequests requests = new BrokerRequests(controller);
    return List.of(
        Route.forwarded(new AlterPartitionReassignmentsHandler(world, controller)).audited(auditor),
        Route.local(new ListPartitionReassignmentsHandler(controller::image)),
        Route.forwarded(new ElectLeadersHandler(controller::image, writer, replicaEnds))
            .audited(auditor),
        Route.betweenNodes(new AlterPartitionHandler(requests)),
        Route.betweenNodes(new AssignReplicasToDirsHandler(requests)));
  }

  @Override
  public void startTasks(Lifecycle lifecycle) {
    settings
        .preferredLeadersInterval()
        .filter(_ -> settings.cluster().hasQuorum())
        .map(interval -> PreferredLeaders.start(world, controller, interval))
        .ifPresent(timer -> lifecycle.add("The preferred leader election", timer));
  }
}
