package io.barnabas.clusters.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.History.Seen;
import io.barnabas.clusters.simulation.HistoryChecker.Anomaly;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** What is compared once a cluster is whole again and its clients have ended. */
final class FinalChecks {
  private final WholeClusterRun run;
  private final Operator operator;
  private final HealedClusterChecks wholeness;

  FinalChecks(WholeClusterRun run, Operator operator, HealedClusterChecks wholeness) {
    this.run = run;
    this.operator = operator;
    this.wholeness = wholeness;
  }

  void check() {
    Map<Part, List<Seen>> logs = new HashMap<>();
    ClusterImage image = run.nodes().newest();
    for (TopicImage topic : image.topics().values()) {
      if (run.mayLack(topic.name())) {
        continue;
      }
      for (int number : topic.partitions().keySet()) {
        ByteBuffer bytes = wholeness.bytes(topic, number).orElseThrow();
        logs.put(
            new Part(topic.id(), number), Consumer.seen(MemoryRecords.readableRecords(bytes), 0));
      }
    }
    List<Anomaly> anomalies = HistoryChecker.check(run.promised(), logs);
    assertThat(anomalies.stream().limit(3).map(Anomaly::toString))
        .as("%s anomalies", anomalies.size())
        .isEmpty();
    for (History.Event event : run.promised()) {
      if (event instanceof History.Send send && !logs.containsKey(send.part())) {
        assertThat(operator.wasDeleted(send.part().topic())).as("%s is gone", send.part()).isTrue();
      }
    }
  }
}
