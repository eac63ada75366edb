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
  /** The duration of one {@link #sleepBetweenPolls} between two polls, in milliseconds. */
  long PAUSE_MS = 250;

  /**
   * The state of the balancer and of the watched partitions, both from the same version of the
   * metadata.
   *
   * @param watched the state of each requested partition; deleted partitions are absent
   */
  record PolledState(BalancerView balancer, Map<TopicPartition, Watched> watched) {}

  /**
   * Submits moves to the active controller's queue. Returns the partitions whose moves were refused
   * because the partitions have changed since the plan.
   */
  Set<TopicPartition> queue(Cause cause, List<Move> moves);

  /**
   * Reads the state of the balancer and of these partitions. Returns empty if no broker responds,
   * or if the responses have older metadata than an earlier call saw.
   */
  Optional<PolledState> pollState(List<TopicPartition> partitions);

  void sleepBetweenPolls();
}
