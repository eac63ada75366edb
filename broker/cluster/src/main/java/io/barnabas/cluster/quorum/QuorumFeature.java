package io.barnabas.cluster.quorum;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.barnabas.api.Feature;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.Route;
import io.barnabas.api.audit.Auditor;
import io.barnabas.control.Controller;
import io.barnabas.control.membership.MembershipRequests;
import io.barnabas.net.ApiHandler;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeQuorumRequestData;

/**
 * The cluster's members and feature levels: voters, registrations, heartbeats and upgrades.
 *
 * @param members handles the registrations and heartbeats of nodes; empty on a standalone node
 */
public record QuorumFeature(
    World world, NodeSettings settings, Controller controller, Optional<MembershipRequests> members)
    implements Feature {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<Long> UPGRADE_DELAY_MS =
      DECLARE
          .ofLong("barnabas.version.raise.delay.ms", 86_400_000, atLeast(-1))
          .doc(
              "After a rolling upgrade, how long all nodes must have run the new release before the"
                  + " cluster raises barnabas.version. Until then nodes can go back to the previous"
                  + " release. -1 leaves it to `barnabas cluster features`. The time begins again"
                  + " when another controller becomes active.");

  /** The settings that this feature declares, for the node's catalog of settings. */
  public static final Declarations SETTINGS = DECLARE.build();

  @Override
  public List<Route<?>> routes() {
    Auditor auditor = new QuorumChanges();
    List<Route<?>> routes =
        new ArrayList<>(
            List.of(
                Route.forwarded(new DescribeQuorumHandler(controller, settings, world.tasks()))
                    .onArrival(this::withLeaderlessFallback),
                Route.of(
                    new DescribeControllersHandler(controller, settings),
                    Route.Scope.CONTROLLER_LISTENER),
                Route.forwarded(new AddRaftVoterHandler(world, controller)).audited(auditor),
                Route.forwarded(new RemoveRaftVoterHandler(world, controller)).audited(auditor),
                Route.forwarded(MembershipHandlers.unregisterBroker(controller)).audited(auditor),
                Route.forwarded(MembershipHandlers.unregisterController(controller))
                    .audited(auditor),
                Route.forwarded(new UpdateFeaturesHandler(world, controller, settings.nodeId()))
                    .audited(auditor)));
    if (members.isPresent()) {
      routes.add(Route.betweenNodes(MembershipHandlers.registerBroker(members.get())));
      routes.add(Route.betweenNodes(MembershipHandlers.heartbeat(members.get())));
      routes.add(Route.betweenNodes(MembershipHandlers.registerController(members.get())));
    }
    return routes;
  }

  private ApiHandler<DescribeQuorumRequestData> withLeaderlessFallback(
      ApiHandler<DescribeQuorumRequestData> next) {
    return settings.cluster().hasQuorum()
        ? new QuorumFromAnyNodeHandler(world, controller, settings.nodeId(), next)
        : next;
  }

  @Override
  public void startTasks(Lifecycle lifecycle) {
    long delayMs = settings.get(UPGRADE_DELAY_MS);
    if (delayMs >= 0) {
      controller.upgradeClock().start(Duration.ofMillis(delayMs));
    }
  }
}
