package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.cluster.Voters;
import io.barnabas.admin.topics.Topics;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ClusterAuthorizationException;

/** A broker that was removed from the cluster. */
public record BrokerRemoval(int node, int movedPartitions) {
  private static final long PAUSE_MS = 500;

  /**
   * The number of polls for which a broker's stale metadata may still show a replica that has moved
   * away.
   */
  private static final long METADATA_LAG_POLLS = Brokers.METADATA_LAG_MS / PAUSE_MS;

  /**
   * Cordons a broker, moves its replicas away, removes it from the voters, waits until it is
   * stopped, and unregisters it. May be repeated after an interruption.
   *
   * @param leaving this broker, and others that are to get none of its replicas
   */
  public static BrokerRemoval run(MoveExecutor executor, int id, List<Integer> leaving) {
    Admin admin = executor.admin();
    Consumer<String> progress = executor.progress();
    boolean wasRegistered = Brokers.find(admin, id).isPresent();
    BalanceInput input = executor.readBalanceInput();
    // Partitions stay assigned to a broker that was unregistered.
    if (!wasRegistered && input.replicasOn(id) == 0) {
      throw new AdminException("The cluster has no broker %s.".formatted(id));
    }
    BrokerDrain.requireSpareBrokers(input, id, leaving);
    try {
      BrokerDrain.cordon(admin, id);
    } catch (ClusterAuthorizationException e) {
      progress.accept(
          "Node %s may get new replicas meanwhile: a cordon needs AlterConfigs on the cluster."
              .formatted(id));
    }
    int moved = BrokerDrain.moveReplicasOff(executor, input, id, leaving);
    moved += moveNewReplicas(executor, id, leaving);
    if (Voters.remove(admin, id).isChanged()) {
      progress.accept("Node %s is not a voter any more.".formatted(id));
      progress.accept(Voters.describeFaultTolerance(Voters.countWithout(admin, id)));
    }
    // The operator may start the broker again, so that a late replica can be copied from it.
    do {
      awaitStop(admin, id, progress);
      moved += moveNewReplicas(executor, id, leaving);
    } while (Brokers.isRunning(admin, id));
    if (wasRegistered || Brokers.find(admin, id).isPresent()) {
      Blocking.await(admin.unregisterBroker(id).all());
    }
    return new BrokerRemoval(id, moved);
  }

  private static void awaitStop(Admin admin, int id, Consumer<String> progress) {
    if (Brokers.isRunning(admin, id)) {
      progress.accept("Stop node %s now. This command waits for that.".formatted(id));
      while (Brokers.isRunning(admin, id)) {
        Blocking.sleep(PAUSE_MS);
      }
    }
  }

  /**
   * Moves away the replicas that the broker has received since it was emptied, and returns how many
   * partitions moved. A broker that is not cordoned still gets replicas of new partitions.
   */
  private static int moveNewReplicas(MoveExecutor executor, int id, List<Integer> leaving) {
    int moved = 0;
    for (int rounds = 0; keepsReplicas(executor.admin(), id); rounds++) {
      if (rounds == QueuedExecution.MAX_ROUNDS) {
        throw new AdminException(
            "Node %s keeps getting new replicas. While it runs, use 'barnabas cluster drain %s'."
                .formatted(id, id));
      }
      moved += BrokerDrain.moveReplicasOff(executor, executor.readBalanceInput(), id, leaving);
    }
    BrokerDrain.requireNoHiddenReplicas(executor, id);
    return moved;
  }

  /**
   * Returns whether the broker still has replicas after allowing for stale metadata. A replica
   * counts as gone only when a response lists its partition without it, not when a response lacks
   * the partition.
   */
  private static boolean keepsReplicas(Admin admin, int id) {
    Set<TopicPartition> kept = new HashSet<>();
    for (int looks = 0; looks < METADATA_LAG_POLLS; looks++) {
      for (TopicDescription topic : Topics.describeAll(admin)) {
        for (TopicPartitionInfo each : topic.partitions()) {
          TopicPartition partition = new TopicPartition(topic.name(), each.partition());
          if (each.replicas().stream().anyMatch(replica -> replica.id() == id)) {
            kept.add(partition);
          } else {
            kept.remove(partition);
          }
        }
      }
      if (kept.isEmpty()) {
        return false;
      }
      Blocking.sleep(PAUSE_MS);
    }
    return true;
  }

  /** Unregisters a node that is gone for good, without copying its replicas. */
  public static void unregister(Admin admin, int id) {
    if (Brokers.isRunning(admin, id)) {
      throw new AdminException(
          "Node %s runs. Remove it with 'barnabas cluster remove-broker %s'.".formatted(id, id));
    }
    if (Voters.isVoter(admin, id)) {
      throw new AdminException(
          "Node %s is a voter. First run 'barnabas cluster remove-controller %s'."
              .formatted(id, id));
    }
    if (Brokers.find(admin, id).isEmpty() && Voters.isRunningObserver(admin, id)) {
      throw new AdminException(
          "Node %s runs, and would register again. Stop it first.".formatted(id));
    }
    Blocking.await(admin.unregisterBroker(id).all());
  }
}
