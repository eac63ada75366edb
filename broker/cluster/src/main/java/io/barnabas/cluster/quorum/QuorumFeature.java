package io.barnabas.cluster.quorum;

import io.barnabas.api.Feature;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.Route;
import io.barnabas.api.audit.Auditor;
import io.barnabas.control.Controller;
import io.barnabas.control.membership.MembershipRequests;
import io.barnabas.net.ApiHandler;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeQuorumRequestData;

/**
 * The cluster's members and feature levels: voters, registrations, heartbeats and upgrades.
 *
 * @param members answers the registrations and heartbeats of nodes; empty on a lone node
 */
public record QuorumFeature(
    World world, NodeSettings settings, Controller controller, Optional<MembershipRequests> members)
    implements Feature {
  @Override
  public List<Route<?>> routes() {
    Auditor auditor = new QuorumChanges();
    List<Route<?>> routes =
        new ArrayList<>(
            List.of(
                Route.forwarded(new DescribeQuorumHandler(controller, settings))
                    .onArrival(this::fromAnyNode),
                Route.of(
                    new DescribeControllersHandler(controller, settings),
                    Route.Scope.CONTROLLER_LISTENER),
                Route.forwarded(new AddRaftVoterHandler(world, controller)).audited(auditor),
                Route.forwarded(new RemoveRaftVoterHandler(world, controller)).audited(auditor),
                Route.forwarded(new UnregisterBrokerHandler(controller)).audited(auditor),
                Route.forwarded(new UpdateFeaturesHandler(world, controller, settings.nodeId()))
                    .audited(auditor)));
    if (members.isPresent()) {
      routes.add(Route.betweenNodes(new BrokerRegistrationHandler(members.get())));
      routes.add(Route.betweenNodes(new BrokerHeartbeatHandler(members.get())));
      routes.add(Route.betweenNodes(new ControllerRegistrationHandler(members.get())));
    }
    return routes;
  }

  private ApiHandler<DescribeQuorumRequestData> fromAnyNode(
      ApiHandler<DescribeQuorumRequestData> next) {
    return settings.cluster().hasQuorum()
        ? new QuorumFromAnyNodeHandler(world, controller, settings.nodeId(), next)
        : next;
  }

  @Override
  public void startTasks(Lifecycle lifecycle) {
    settings.upgradeDelay().ifPresent(controller.upgrade()::start);
  }
}
