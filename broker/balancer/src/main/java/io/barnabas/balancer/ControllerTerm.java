package io.barnabas.balancer;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.balance.BrokerLoads;
import io.barnabas.world.Signal;

/** The cluster as this node reaches it while it is the active controller. For one thread. */
final class ControllerTerm implements ManagedCluster, AutoCloseable {
  private final BalancerFeature node;
  private final Decisions decisions;
  private final LoadReports reports;
  private final VoterReplacement voters;

  /**
   * Sends nothing yet.
   *
   * @param signal ends all waits when it is closed
   */
  ControllerTerm(BalancerFeature node, Signal signal) {
    this.node = node;
    decisions = new Decisions(node.world().clock(), node.controller(), signal);
    reports = new LoadReports(node.client(), signal);
    voters = new VoterReplacement(node.world().clock(), node.controller(), decisions);
  }

  @Override
  public long nowNanos() {
    return node.world().clock().nanoTime();
  }

  @Override
  public ClusterImage image() {
    return node.controller().image();
  }

  @Override
  public BalancerSettings settings(ClusterImage image) {
    return BalancerSettings.of(node.live().asOf(image), image);
  }

  @Override
  public int leastReplicas(String topic, ClusterImage image) {
    return node.internalTopics()
        .apply(topic)
        .map(internal -> internal.replicationFactor().applyAsInt(image))
        .orElse(0);
  }

  @Override
  public BrokerLoads loads(boolean withSizes) {
    return reports.ask(image(), withSizes);
  }

  @Override
  public boolean decide(String what, Command<?> command) {
    return decisions.make(what, command);
  }

  @Override
  public void checkVoters(BalancerSettings settings) {
    voters.check(settings);
  }

  @Override
  public void close() {
    reports.close();
  }
}
