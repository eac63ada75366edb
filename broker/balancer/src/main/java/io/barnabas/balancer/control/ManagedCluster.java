package io.barnabas.balancer.control;

import io.barnabas.balancer.plan.BrokerLoads;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.history.ClusterHistory;
import java.util.List;

/**
 * The interface through which a {@link Balancer} reads and changes the cluster. Its methods may
 * block.
 */
public interface ManagedCluster {
  long nowNanos();

  /**
   * Returns the wall-clock time in milliseconds, which is comparable with the times of the
   * history's events.
   */
  long nowMs();

  /** The newest committed image. */
  ClusterImage image();

  /**
   * Returns the cluster's event history, which includes all events up to the last image that was
   * read.
   */
  ClusterHistory history();

  /**
   * Returns the IDs of the nodes that stay out of the cluster because they have committed metadata
   * that the quorum lacks. They may have the newest records, so they never count as lost.
   */
  List<Integer> nodesWithConflictingMetadata();

  /**
   * Returns the balancer's settings as of an image. The mode is off where there is nothing to plan,
   * as on a standalone node.
   */
  BalancerSettings settings(ClusterImage image);

  /**
   * Returns the minimum number of replicas that an internal topic should have, or 0 for any other
   * topic.
   */
  int minReplicas(String topic, ClusterImage image);

  /**
   * Returns the disk usage of the active brokers that respond in time.
   *
   * @param withSizes whether to request the size of each replica too
   */
  BrokerLoads loads(boolean withSizes);

  /**
   * Submits a command to the controller and waits for the result.
   *
   * @param what completes the log message "The balancer could not"
   * @return false if the command may not have been carried out
   */
  boolean submitAndWait(String what, Command<?> command);

  /** Logs a warning for the operator. */
  void warn(String sentences);

  /**
   * Takes the next step in replacing a lost voter or in giving a returned one its place back, if a
   * step is due.
   *
   * @param isStill whether the brokers have been unchanged for balancer.settle.ms
   */
  void checkVoters(BalancerSettings settings, boolean isStill);
}
