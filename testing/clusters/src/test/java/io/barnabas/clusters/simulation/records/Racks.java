package io.barnabas.clusters.simulation.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** The nodes stand in two racks. Replicas are spread over both, and a consumer reads in its own. */
public final class Racks implements SimulatedFeature {
  private final Simulation run;
  private final Consumer consumer;

  public Racks(Simulation run) {
    this.run = run;
    // The operator may add nodes.
    IntStream.range(1, 20).forEach(id -> run.nodes().set(id, "broker.rack", of(id)));
    consumer = new Consumer(run, "nearby", run.below(2) == 0, of(run.below(2)));
  }

  static String of(int node) {
    return "rack" + node % 2;
  }

  @Override
  public void prepare() {
    for (SharedTopic topic : run.shared()) {
      for (TopicPartition partition : run.partitions(topic.name())) {
        assertThat(run.assigned(partition).stream().map(Racks::of).distinct())
            .as("racks of a new partition")
            .hasSize(Math.min(2, topic.replicas()));
      }
    }
  }

  @Override
  public void start() {
    run.startClient("nearby", consumer);
  }

  @Override
  public Set<String> topicsAtWork() {
    return consumer.readNearby();
  }
}
