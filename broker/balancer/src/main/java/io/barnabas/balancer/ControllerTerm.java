package io.barnabas.balancer;

import io.barnabas.balancer.control.BalancerSettings;
import io.barnabas.balancer.control.CommandSubmitter;
import io.barnabas.balancer.control.ManagedCluster;
import io.barnabas.balancer.plan.BrokerLoads;
import io.barnabas.balancer.voters.VoterChanges;
import io.barnabas.balancer.voters.VoterReplacement;
import io.barnabas.balancer.voters.VoterSpread;
import io.barnabas.balancer.voters.VotersAndSpares;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.world.Signal;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the balancer access to the real cluster during one term of this node as the active
 * controller. Not thread-safe.
 */
final class ControllerTerm implements ManagedCluster, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerTerm.class);

  private final BalancerFeature node;
  private final CommandSubmitter submitter;
  private final LoadReports reports;
  private final VoterReplacement replacement;
  private final VoterSpread spread;

  /**
   * Creates the balancer's access to the cluster, without sending any request.
   *
   * @param signal ends all waits when it is closed
   */
  ControllerTerm(BalancerFeature node, Signal signal) {
    this.node = node;
    submitter = new CommandSubmitter(node.world(), node.controller(), signal);
    reports = new LoadReports(node.client(), signal, node.world().tasks());
    VoterChanges changes = new VoterChanges(node.controller(), submitter);
    replacement = new VoterReplacement(node.world().clock(), changes);
    spread = new VoterSpread(node.world().clock(), changes);
  }

  @Override
  public long nowNanos() {
    return node.world().clock().nanoTime();
  }

  @Override
  public long nowMs() {
    return node.world().clock().wallTimeMillis();
  }

  @Override
  public ClusterHistory history() {
    return node.controller().history();
  }

  @Override
  public ClusterImage image() {
    return node.controller().image();
  }

  @Override
  public List<Integer> nodesWithConflictingMetadata() {
    return node.controller().quorumStatus().conflicting();
  }

  @Override
  public BalancerSettings settings(ClusterImage image) {
    return BalancerSettings.of(node.live().asOf(image), image);
  }

  @Override
  public int minReplicas(String topic, ClusterImage image) {
    return node.internalTopics()
        .apply(topic)
        .map(internal -> internal.replicationFactor().applyAsInt(image))
        .orElse(0);
  }

  @Override
  public BrokerLoads loads(boolean withSizes) {
    return reports.fetchLoads(image(), withSizes);
  }

  @Override
  public boolean submitAndWait(String what, Command<?> command) {
    return submitter.submitAndWait(what, command);
  }

  @Override
  public void warn(String sentences) {
    LOG.warn("{}", sentences);
  }

  @Override
  public void checkVoters(BalancerSettings settings, boolean isStill) {
    replacement.check(controllers(), settings);
    spread.check(controllers(), settings, isStill);
  }

  private VotersAndSpares controllers() {
    return new VotersAndSpares(image(), node.controller().quorumStatus(), nowMs());
  }

  @Override
  public void close() {
    reports.close();
  }
}
