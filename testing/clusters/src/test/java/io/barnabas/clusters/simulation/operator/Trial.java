package io.barnabas.clusters.simulation.operator;

import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.records.Producer;
import io.barnabas.world.WorldThread;
import java.util.Set;
import java.util.TreeSet;

/**
 * The operator tries the cluster out before its use: writes to the shared topics, deletes them, and
 * creates them again. No record of that time may return; the history would call it never sent.
 */
public final class Trial implements SimulatedFeature {
  private final Simulation run;
  private final Set<String> tried = new TreeSet<>();

  public Trial(Simulation run) {
    this.run = run;
  }

  @Override
  public void prepare() {
    for (SharedTopic topic : run.shared()) {
      String name = "trial-" + topic.name();
      long beginNanos = run.now();
      Producer producer =
          new Producer(
              run,
              name,
              new Producer.Task(topic.name(), 0, -1, true, false),
              () -> tried.contains(topic.name()));
      WorldThread thread = run.world().machine(name).threads().startVirtual(name, producer);
      run.await("a first record is acknowledged", () -> producer.hasGoneOnSince(beginNanos));
      tried.add(topic.name());
      run.await("its producer ends", () -> !thread.isAlive());
      run.nodes().newest().topicByName(topic.name()).ifPresent(run.operator()::awaitDeletion);
    }
    run.await("there are topics", run::restoreTopics);
  }

  @Override
  public Set<String> topicsAtWork() {
    return tried;
  }
}
