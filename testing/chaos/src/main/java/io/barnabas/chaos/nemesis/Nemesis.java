package io.barnabas.chaos.nemesis;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.Findings;
import io.barnabas.chaos.clients.AckTimes;
import io.barnabas.chaos.clients.Parts;
import io.barnabas.chaos.clients.Workload;
import io.barnabas.chaos.plan.Round;
import io.barnabas.chaos.plan.Step;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.faults.Site;
import io.barnabas.harness.faults.StillShutDownException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

/** Makes the faults of each round, heals them, and looks after the nodes. One thread. */
public final class Nemesis {
  private static final long PROGRESS_LIMIT_MS = 300_000;
  private static final long PAUSE_MS = 20;

  private final ClusterProcess cluster;
  private final AckTimes acks;
  private final Findings findings;
  private final Parts parts;
  private final ProcessFaults processes;
  private final ClusterFaults operator;
  private final FileFaults files;

  /** The changes of this round that could not be undone while its other faults lasted. */
  private final Queue<ActiveFault> unhealed = new ConcurrentLinkedQueue<>();

  private final Site site;
  private final List<FaultInterval> bars = new ArrayList<>();
  private int rounds;

  /**
   * No fault has struck yet.
   *
   * @param topics the faults move the leaders and replicas of these topics
   */
  public Nemesis(
      ClusterProcess cluster, Site site, Admin admin, Workload work, List<String> topics) {
    this.cluster = cluster;
    this.site = site;
    this.acks = work.acks();
    this.findings = work.findings();
    this.parts = work.parts();
    this.processes = new ProcessFaults(cluster, admin);
    this.operator = new ClusterFaults(cluster, admin, topics);
    this.files = new FileFaults(cluster, admin);
  }

  /** The faults so far. */
  public List<FaultInterval> bars() {
    return List.copyOf(bars);
  }

  /** Makes and heals the faults of one round; at its end every node has been started. */
  public void run(Round round) throws IOException, InterruptedException {
    rounds++;
    List<FaultInterval> struck = Collections.synchronizedList(new ArrayList<>());
    List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());
    List<Thread> threads = new ArrayList<>();
    for (Step step : round.steps()) {
      threads.add(
          Thread.ofPlatform()
              .name("fault-" + step.fault().label())
              .start(() -> {
                try {
                  struck.add(run(step));
                } catch (IOException | InterruptedException | RuntimeException e) {
                  failures.add(e);
                }
              }));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    for (Throwable failure : failures) {
      if (failure instanceof StillShutDownException shutDown) {
        throw shutDown;
      }
    }
    if (!failures.isEmpty()) {
      throw new IOException("a fault could not be made", failures.getFirst());
    }
    healTheRest();
    nurse(round.awaitProgress());
    long endMs = acks.nowMs();
    struck.forEach(bar -> bars.add(bar.until(endMs)));
    Thread.sleep(round.restMs());
  }

  private FaultInterval run(Step step) throws IOException, InterruptedException {
    Thread.sleep(step.afterMs());
    long fromMs = acks.nowMs();
    ActiveFault wound;
    try {
      wound = strike(step);
    } catch (ExecutionException e) {
      wound = ActiveFault.over(FaultInterval.REFUSED + e.getCause());
    }
    System.err.printf(
        Locale.ROOT, "%7.1f s  %s: %s%n", fromMs / 1_000.0, step.fault().label(), wound.what());
    Thread.sleep(step.forMs());
    try {
      wound.healing().heal();
    } catch (ExecutionException e) {
      System.err.println("          not undone yet: " + wound.what() + ": " + e.getCause());
      unhealed.add(wound);
    }
    return new FaultInterval(rounds, step, wound.what(), fromMs, acks.nowMs(), 0);
  }

  /** To undo a change may need a node that was away during the round, such as one of two voters. */
  private void healTheRest() throws IOException, InterruptedException {
    for (ActiveFault wound = unhealed.poll(); wound != null; wound = unhealed.poll()) {
      startFallen();
      try {
        wound.healing().heal();
      } catch (ExecutionException e) {
        findings.add(AnomalyKind.NOT_WELL, "not undone: " + wound.what() + ": " + e.getCause());
      }
    }
  }

  private ActiveFault strike(Step step)
      throws IOException, InterruptedException, ExecutionException {
    return switch (step.fault().needs()) {
      case NETWORK -> strikeNetwork(step, new NetworkFaults(site.network().orElseThrow()));
      case DISK -> strikeDisk(step, new DiskFaults(cluster, processes, site.disks().orElseThrow()));
      case NOTHING, OWN_QUORUM, SELF_REPAIR -> strikeAnywhere(step);
    };
  }

  private ActiveFault strikeAnywhere(Step step)
      throws IOException, InterruptedException, ExecutionException {
    return switch (step.fault()) {
      case KILL -> processes.kill(step.node());
      case PAUSE -> processes.pause(step.node());
      case STOP -> processes.stop(step.node());
      case CONTROLLER -> processes.controller(step);
      case RESTART_ALL -> processes.restartAll(step);
      case OVERLOAD -> processes.overload(step);
      case ELECT -> operator.elect(step);
      case REASSIGN -> operator.reassign(step);
      case VOTERS -> operator.voters(step);
      case ROLL -> files.roll(step);
      case DAMAGE -> files.damage(step);
      default -> throw new IllegalStateException(step.toString());
    };
  }

  private static ActiveFault strikeNetwork(Step step, NetworkFaults network)
      throws IOException, InterruptedException {
    return switch (step.fault()) {
      case CUT -> network.cut(step);
      case CUT_PAIR -> network.cutPair(step);
      case CUT_ONE_WAY -> network.cutOneWay(step);
      case FLAP -> network.flap(step);
      case SLOW -> network.slow(step);
      default -> throw new IllegalStateException(step.toString());
    };
  }

  private static ActiveFault strikeDisk(Step step, DiskFaults disks)
      throws IOException, InterruptedException {
    return switch (step.fault()) {
      case FULL -> disks.full(step);
      case HANG -> disks.hang(step);
      case POWER -> disks.power();
      case POWER_ONE -> disks.powerOne(step);
      default -> throw new IllegalStateException(step.toString());
    };
  }

  /**
   * Starts nodes that ended by themselves, which is an anomaly.
   *
   * @param awaitProgress whether every partition must acknowledge something again
   */
  public void nurse(boolean awaitProgress) throws IOException, InterruptedException {
    long healedMs = acks.nowMs();
    startFallen();
    while (awaitProgress && !acks.silentSince(healedMs).isEmpty()) {
      startFallen();
      if (acks.nowMs() - healedMs > PROGRESS_LIMIT_MS) {
        List<String> silent =
            acks.silentSince(healedMs).stream()
                .map(part -> parts.all().get(part).id().toString())
                .toList();
        findings.add(
            AnomalyKind.NOT_WELL,
            "round %s: no acknowledgement for %s s after all was healed: %s"
                .formatted(rounds, PROGRESS_LIMIT_MS / 1_000, silent));
        return;
      }
      Thread.sleep(PAUSE_MS);
    }
  }

  private void startFallen() throws IOException {
    for (int id : cluster.ids()) {
      BrokerProcess node = cluster.node(id);
      if (!node.isAlive()) {
        findings.add(
            AnomalyKind.NOT_WELL,
            "round %s: node %s ended by itself: %s".formatted(rounds, id, node.lastLine()));
        node.relaunch();
      }
    }
  }
}
