package io.barnabas.clusters.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;

/** The steps of {@link FailingTasksTest}. */
final class TaskFaults {
  static final long LIMIT_MS = 300_000;

  private TaskFaults() {}

  static void run(int nodes, Map<String, String> settings, SimulatedCluster.Body body) {
    Map<String, String> all =
        new HashMap<>(
            Map.of(
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1",
                "share.coordinator.state.topic.num.partitions", "1"));
    all.putAll(settings);
    SimulatedCluster.run(1, nodes, all, body);
  }

  static Stream<TaskStatus.Outcomes> outcomes(SimulatedCluster cluster) {
    return IntStream.rangeClosed(1, 4)
        .mapToObj(id -> cluster.world().machine(SimulatedCluster.machine(id)))
        .filter(machine -> !machine.isCrashed())
        .flatMap(machine -> machine.tasks().outcomes().stream());
  }

  static List<TaskStatus.Outcomes> failing(SimulatedCluster cluster) {
    return outcomes(cluster).filter(TaskStatus.Outcomes::isFailing).toList();
  }

  static void sleep(SimulatedCluster cluster, long ms) {
    cluster.world().threads().sleep(TimeUnit.MILLISECONDS.toNanos(ms));
  }

  static void await(
      SimulatedCluster cluster, long limitMs, Predicate<List<TaskStatus.Outcomes>> condition) {
    for (long ms = 0; !condition.test(failing(cluster)); ms += 200) {
      assertThat(ms)
          .as("%s", outcomes(cluster).filter(it -> it.failedAttempts() > 0).toList())
          .isLessThan(limitMs);
      sleep(cluster, 200);
    }
  }

  /** Waits until a task fails for this reason, and checks that the report is steady. */
  static void fails(BackgroundTask task, SimulatedCluster cluster, String reason) {
    Predicate<List<TaskStatus.Outcomes>> isReported =
        all ->
            all.stream().anyMatch(it -> it.task().equals(task) && it.toString().contains(reason));
    await(cluster, LIMIT_MS, isReported);
    for (int second = 0; second < 15; second++) {
      sleep(cluster, 1_000);
      assertThat(isReported.test(failing(cluster))).as("reported after %s s", second).isTrue();
    }
  }

  static void recovers(SimulatedCluster cluster, long withinSeconds) {
    await(cluster, TimeUnit.SECONDS.toMillis(withinSeconds), List::isEmpty);
  }

  static SimulatedDisk disk(SimulatedCluster cluster, int node) {
    return cluster.world().machine(SimulatedCluster.machine(node)).disk();
  }

  static int leader(SimulatedCluster cluster, String topic) {
    return MirroredPair.partition(cluster, topic).leader();
  }

  static void configure(SimulatedCluster cluster, String topic, String name, String value) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    MirroredPair.apply(
        cluster, new MetadataRecord.ConfigChanged(resource, name, Optional.of(value)));
  }

  /** A topic whose only replica is on node 4, which is no voter. */
  static void createOnFourthNode(
      SimulatedCluster cluster, String topic, Map<String, String> settings) throws IOException {
    cluster.begin(4).join();
    cluster.await("node 4 takes part", LIMIT_MS, () -> cluster.takesPart(4));
    cluster.createTopic(Requests.topicOn(topic, List.of(4), settings));
  }
}
