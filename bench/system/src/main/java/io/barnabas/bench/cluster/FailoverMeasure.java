package io.barnabas.bench.cluster;

import io.barnabas.bench.trial.ClusterTrial;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.Fault;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.faults.Disks;
import io.barnabas.harness.faults.Site;
import java.util.List;
import java.util.Optional;

/**
 * How long a steady producer with acks=all and a consumer are without a response when the leader of
 * their partition fails: three nodes, three replicas, two of which must be in sync.
 */
public final class FailoverMeasure implements FreshMeasure {
  private static final Disks.Kind DISK = Disks.Kind.usual(1_024);

  @Override
  public String name() {
    return "failover";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault() || contender == Contender.KAFKA_SHORT_SESSION;
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    List<Fault> faults = turn.faults().stream().filter(FailoverMeasure::isPossible).toList();
    boolean hasNetwork = faults.stream().anyMatch(Fault::needsNetwork);
    Optional<Disks.Kind> disks =
        faults.stream().anyMatch(Fault::needsDisk) ? Optional.of(DISK) : Optional.empty();
    try (Site site = Site.create(turn.directory(), ClusterTrial.SIZE, hasNetwork, disks);
        ClusterProcess cluster = turn.startCluster(ClusterTrial.SIZE, site::host)) {
      ClusterTrial trial = new ClusterTrial(cluster, turn);
      for (Fault fault : faults) {
        new FailoverRound(trial, site, fault).run();
      }
    }
  }

  private static boolean isPossible(Fault fault) {
    fault.missing().ifPresent(why -> System.err.printf("  left out, %s: %s%n", why, fault.title()));
    return fault.missing().isEmpty();
  }
}
