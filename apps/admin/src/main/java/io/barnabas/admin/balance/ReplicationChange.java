package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.metadata.balance.BalancePlan.Move;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;

/** A topic with its new replication factor. */
public record ReplicationChange(String topic, int replicas, int changedPartitions) {
  /** Adds or removes replicas, and waits until the new ones are in sync. */
  public static ReplicationChange run(
      Admin admin, String name, int count, BalanceExecution execution) {
    BalanceInput input = BalanceInput.read(admin);
    if (input.partitions().stream().noneMatch(each -> each.id().topic().equals(name))) {
      throw new AdminException("There is no topic %s.".formatted(name));
    }
    List<Move> moves = new ReplicaPlan(input.brokers(), input.partitions()).withCount(name, count);
    execution.move(moves, input.moving(), BalanceExecution.AT_ONCE);
    return new ReplicationChange(name, count, moves.size());
  }
}
