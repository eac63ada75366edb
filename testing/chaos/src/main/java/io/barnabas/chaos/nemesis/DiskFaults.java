package io.barnabas.chaos.nemesis;

import io.barnabas.chaos.plan.Step;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.faults.Disks;
import java.io.IOException;
import java.util.List;

/** Faults of disks and of the power that they run on. */
final class DiskFaults {
  private final ClusterProcess cluster;
  private final ProcessFaults processes;
  private final Disks disks;

  DiskFaults(ClusterProcess cluster, ProcessFaults processes, Disks disks) {
    this.cluster = cluster;
    this.processes = processes;
    this.disks = disks;
  }

  ActiveFault full(Step step) throws IOException, InterruptedException {
    disks.fill(step.node());
    return new ActiveFault(
        "disk of node " + step.node() + " full, " + disks.freeBytes(step.node()) + " bytes left",
        () -> disks.free(step.node()));
  }

  ActiveFault hang(Step step) throws IOException {
    disks.hang(step.node());
    return new ActiveFault(
        "disk of node " + step.node() + " hangs", () -> disks.release(step.node()));
  }

  ActiveFault powerOne(Step step) throws IOException, InterruptedException {
    cluster.node(step.node()).kill();
    disks.cutPower(List.of(step.node()));
    return new ActiveFault(
        "power of node " + step.node() + " cut", () -> cluster.node(step.node()).relaunch());
  }

  ActiveFault power() throws IOException, InterruptedException {
    processes.killAll();
    disks.cutPower(cluster.ids());
    return new ActiveFault("power of all nodes cut", cluster::relaunchAll);
  }
}
