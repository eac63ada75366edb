package io.barnabas.balancer;

import io.barnabas.api.Feature;
import io.barnabas.api.InternalTopic;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.Operation;
import io.barnabas.api.Route;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.balancer.handlers.AlterPartitionReassignmentsHandler;
import io.barnabas.balancer.handlers.ListPartitionReassignmentsHandler;
import io.barnabas.balancer.handlers.ReassignmentChanges;
import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.control.Controller;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.settings.LiveSettings;
import io.barnabas.world.World;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Adds the balancer to a node: its thread, and Kafka's APIs for reassignments, which also carry
 * operators' requests to the balancer.
 *
 * @param internalTopics finds an internal topic's definition by its name
 */
public record BalancerFeature(
    World world,
    LiveSettings live,
    Controller controller,
    InternalClient client,
    Function<String, Optional<InternalTopic>> internalTopics)
    implements Feature {
  @Override
  public List<Route<?>> routes() {
    return List.of(
        Route.forwarded(new AlterPartitionReassignmentsHandler(world, controller))
            .audited(new ReassignmentChanges()),
        Route.local(new ListPartitionReassignmentsHandler(controller::image)));
  }

  @Override
  public List<Operation> operations() {
    var handler = new AlterPartitionReassignmentsHandler(world, controller);
    return List.of(
        Operation.inReassignments(BalancerRequest.class, TaggedField.BALANCER_REQUEST, handler)
            .forwarded()
            .audited(new ReassignmentChanges()));
  }

  @Override
  public void startTasks(Lifecycle lifecycle) {
    BalancerThread thread = lifecycle.add("The balancer", new BalancerThread(this));
    controller.onImage(_ -> thread.wakeOrStart());
    controller.onLeadership(_ -> thread.wakeOrStart());
  }
}
