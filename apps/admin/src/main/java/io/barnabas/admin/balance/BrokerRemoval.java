package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.cluster.Voters;
import io.barnabas.admin.units.Amounts;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.metadata.Cause;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;

/** A broker that was removed from the cluster. */
public record BrokerRemoval(int node, int movedPartitions) {
  private static final long PAUSE_MS = 500;

  /**
   * Moves a broker's replicas down, removes it from the voters, waits until it is stopped, and
   * unregisters it. May be repeated after an interruption.
   */
  public static BrokerRemoval run(MoveExecutor executor, int id) {
    Admin admin = executor.admin();
    Consumer<String> progress = executor.progress();
    boolean isRegistered = Brokers.find(admin, id).isPresent();
    Function<BalanceInput, List<Move>> planner =
        now -> new ReplicaPlan(now.brokers(), now.partitions()).without(id);
    BalanceInput input = executor.input();
    List<Move> moves = planner.apply(input);
    boolean isBeingEmptied =
        input.moving().values().stream().anyMatch(way -> way.replicas().contains(id));
    // Partitions stay assigned to a broker that was unregistered.
    if (!isRegistered && moves.isEmpty() && !isBeingEmptied) {
      throw new AdminException("The cluster has no broker %s.".formatted(id));
    }
    progress.accept(
        "%s to be copied to other brokers.".formatted(Amounts.countIs(moves.size(), "partition")));
    executor.run(
        new MoveExecutor.Task(
            Cause.of(Cause.Type.REMOVAL_REQUESTED, id),
            planner,
            (_, way) -> way.replicas().contains(id)),
        new MoveExecutor.Round(moves, input.moving()));
    if (Voters.remove(admin, id).isChanged()) {
      progress.accept("Node %s is not a voter any more.".formatted(id));
      progress.accept(Voters.tolerance(Voters.countWithout(admin, id)));
    }
    if (Brokers.runs(admin, id)) {
      progress.accept("Stop node %s now. This command waits for that.".formatted(id));
      while (Brokers.runs(admin, id)) {
        Blocking.sleep(PAUSE_MS);
      }
    }
    if (isRegistered) {
      Blocking.await(admin.unregisterBroker(id).all());
    }
    return new BrokerRemoval(id, moves.size());
  }

  /** Unregisters a node that is gone for good, without copying its replicas. */
  public static void unregister(Admin admin, int id) {
    if (Brokers.runs(admin, id)) {
      throw new AdminException(
          "Node %s runs. Remove it with 'barnabas cluster remove-broker %s'.".formatted(id, id));
    }
    if (Voters.has(admin, id)) {
      throw new AdminException(
          "Node %s is a voter. First run 'barnabas cluster remove-controller %s'."
              .formatted(id, id));
    }
    if (Brokers.find(admin, id).isEmpty() && Voters.observes(admin, id)) {
      throw new AdminException(
          "Node %s runs, and would register again. Stop it first.".formatted(id));
    }
    Blocking.await(admin.unregisterBroker(id).all());
  }
}
