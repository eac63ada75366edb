package io.barnabas.bench.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.bench.client.Endpoint;
import io.barnabas.bench.client.FirstRecord;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The raw clients against a real broker, which checks their checksums and sequence numbers. */
@Tag("slow")
class TrafficTest {
  private static final Shape SHAPE =
      new Shape(2, 5, 4, 3, 2, Set.of(Shape.Trait.KEYS, Shape.Trait.ZSTD));

  @Test
  void eachBatchArrivesOnceWithItsDueTime(@TempDir Path directory) throws Exception {
    List<String> jvm = List.of("-XX:TieredStopAtLevel=1");
    try (var broker = BrokerProcess.barnabas(ClassPaths.ofBuild(), directory, jvm, Map.of())) {
      Endpoint endpoint = Endpoint.plain(broker.address());
      for (String topic : List.of("stamps", "runs")) {
        broker.clients().createTopic(new NewTopic(topic, SHAPE.partitions(), (short) 1));
        FirstRecord.awaitLeaders(endpoint, topic, SHAPE.partitions());
      }
      Clients clients = new RawClients(endpoint, "stamps", SHAPE);
      List<Long> sent = new ArrayList<>();
      List<Long> arrived = new ArrayList<>();
      try (var sender = clients.sender(1, _ -> {});
          var receiver = clients.receiver(List.of(0, 1, 2, 3, 4), (_, due) -> arrived.add(due))) {
        for (int burst = 0; burst < 9; burst++) {
          sent.addAll(Collections.nCopies(SHAPE.batchesPerBurst(), System.nanoTime()));
          sender.add(sent.getLast());
          if (burst % 4 == 0) {
            sender.send();
          }
        }
        sender.awaitAcknowledged();
        while (arrived.size() < sent.size()) {
          receiver.poll();
        }
      }
      assertThat(arrived).containsExactlyInAnyOrderElementsOf(sent);

      try (Traffic traffic = new Traffic(new RawClients(endpoint, "runs", SHAPE), SHAPE)) {
        assertThat(traffic.atHighestRate(1_200_000, 600).bytes()).isEqualTo(1_200_000);
      }
    }
  }
}
