package io.barnabas.balancer.control;

import io.barnabas.balancer.plan.BrokerLoads;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.history.ClusterHistory;
import java.util.List;

/** The cluster as a {@link Balancer} sees and changes it. Its methods may wait. */
public interface ManagedCluster {
  long nowNanos();

  /** The wall clock, by which the history has its times. */
  long nowMs();

  /** The newest committed image. */
  ClusterImage image();

  /** Has all events up to the image that was read before. */
  ClusterHistory history();

  /**
   * The nodes that stay away because they have committed metadata that the quorum lacks. They may
   * have the newest records, so they never count as lost.
   */
  List<Integer> conflicting();

  /** The mode is off where there is nothing to plan, as on a standalone node. */
  BalancerSettings settings(ClusterImage image);

  /** How many replicas a topic should have at least; 0 unless it is an internal one. */
  int leastReplicas(String topic, ClusterImage image);

  /**
   * The loads of the active brokers that respond in time.
   *
   * @param withSizes whether to ask for the size of each replica too
   */
  BrokerLoads loads(boolean withSizes);

  /**
   * Has a command decided.
   *
   * @param what completes "The balancer could not"
   * @return false if it may not have been carried out
   */
  boolean decide(String what, Command<?> command);

  /** Logs a warning for the operator. */
  void warn(String sentences);

  /**
   * Takes the next step in the replacement or the return of a voter, if one is due.
   *
   * @param isStill whether the brokers have been still for long enough
   */
  void checkVoters(BalancerSettings settings, boolean isStill);
}
