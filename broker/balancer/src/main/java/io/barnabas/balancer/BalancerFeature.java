package io.barnabas.balancer;

import io.barnabas.api.Feature;
import io.barnabas.api.InternalTopic;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.Route;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.control.Controller;
import io.barnabas.settings.LiveSettings;
import io.barnabas.world.World;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Heals and balances the cluster. It serves no API of its own: operators' requests are fields of
 * AlterPartitionReassignments.
 *
 * @param internalTopics finds a feature's topic by its name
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
    return List.of();
  }

  @Override
  public void startTasks(Lifecycle lifecycle) {
    BalancerThread thread = lifecycle.add("The balancer", new BalancerThread(this));
    controller.onImage(_ -> thread.look());
    controller.onLeadership(_ -> thread.look());
  }
}
