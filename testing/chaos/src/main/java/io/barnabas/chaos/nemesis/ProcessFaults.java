package io.barnabas.chaos.nemesis;

import io.barnabas.chaos.plan.Step;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.faults.Neighbours;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

/** Faults by signals, and by other processes. */
final class ProcessFaults {
  private static final int LOOPS_PER_PROCESSOR = 15;
  private static final int WRITERS = 4;
  private static final int WRITER_MIB = 256;

  private final ClusterProcess cluster;
  private final Admin admin;

  ProcessFaults(ClusterProcess cluster, Admin admin) {
    this.cluster = cluster;
    this.admin = admin;
  }

  ActiveFault kill(int node) throws InterruptedException {
    cluster.node(node).kill();
    return new ActiveFault("node " + node + " killed", () -> cluster.node(node).relaunch());
  }

  ActiveFault pause(int node) throws IOException, InterruptedException {
    cluster.node(node).pause();
    return new ActiveFault("node " + node + " frozen", () -> cluster.node(node).resume());
  }

  ActiveFault stop(int node) throws InterruptedException {
    long began = System.nanoTime();
    cluster.node(node).stop();
    long tookMs = (System.nanoTime() - began) / 1_000_000;
    return new ActiveFault(
        "node " + node + " stopped in " + tookMs + " ms", () -> cluster.node(node).relaunch());
  }

  ActiveFault controller(Step step) throws IOException, InterruptedException {
    int node;
    String who;
    try {
      node = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
      who = "active controller: ";
    } catch (ExecutionException e) {
      node = step.node();
      who = "active controller unknown: ";
    }
    ActiveFault wound = step.variant() % 2 == 0 ? kill(node) : pause(node);
    return new ActiveFault(who + wound.what(), wound.healing());
  }

  ActiveFault overload(Step step) throws IOException {
    int loops =
        step.variant() % 3 == 0
            ? 0
            : LOOPS_PER_PROCESSOR * Runtime.getRuntime().availableProcessors();
    int writers = step.variant() % 3 == 1 ? 0 : WRITERS;
    // Above the nodes' folders, which may be small disks of their own.
    Path folder = cluster.node(step.node()).dataDirectory().resolve("../..").normalize();
    Neighbours neighbours = new Neighbours();
    neighbours.startWriters(writers, WRITER_MIB, folder);
    // Last, because no process starts quickly beside them.
    neighbours.startLoops(loops, List.of());
    return new ActiveFault(
        "%s busy loops and %s writers".formatted(loops, writers), neighbours::close);
  }

  ActiveFault restartAll(Step step) throws IOException, InterruptedException {
    if (step.variant() % 2 == 0) {
      killAll();
      return new ActiveFault("all nodes killed", cluster::relaunchAll);
    }
    List<Thread> stopping = new ArrayList<>();
    for (int id : cluster.ids()) {
      stopping.add(Thread.ofPlatform().start(() -> stopQuietly(id)));
    }
    for (Thread thread : stopping) {
      thread.join();
    }
    return new ActiveFault("all nodes stopped", cluster::relaunchAll);
  }

  private void stopQuietly(int id) {
    try {
      cluster.node(id).stop();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** At one instant, as far as a signal after the other is one. */
  void killAll() throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("kill", "-KILL"));
    for (int id : cluster.ids()) {
      command.add(Long.toString(cluster.node(id).pid()));
    }
    // One that ended by itself before is found by whoever looks after the nodes.
    new ProcessBuilder(command).start().waitFor();
    cluster.killAll();
  }
}
