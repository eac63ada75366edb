package io.barnabas.admin.balance;

import io.barnabas.admin.cluster.BalancerView;
import io.barnabas.balancer.plan.BalancePlan.Move;
import io.barnabas.metadata.Cause;
import io.barnabas.reports.balancer.BalancerReport.Watched;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** The requests that hand moves to the active controller and follow them. */
interface BalancerClient {
  /** The time of one {@link #pause}. */
  long PAUSE_MS = 250;

  /**
   * The balancer and some partitions, by the same metadata.
   *
   * @param watched without the partitions that are deleted
   */
  record Look(BalancerView balancer, Map<TopicPartition, Watched> watched) {}

  /** Returns the moves that the controller has refused, because their partitions have changed. */
  Set<TopicPartition> queue(Cause cause, List<Move> moves);

  /** Empty if no broker responds, or only with older metadata than an earlier look had. */
  Optional<Look> look(List<TopicPartition> partitions);

  void pause();
}
