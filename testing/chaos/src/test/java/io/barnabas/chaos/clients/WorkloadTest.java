package io.barnabas.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.chaos.check.Findings;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class WorkloadTest {
  private static final String TOPIC = "chaos-0";

  @Test
  void onlyMarkersMayFollowTheFinalReading(@TempDir Path directory) throws Exception {
    List<String> launcher =
        JavaProcess.command(
            List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
            ClassPaths.ofBuild().barnabas(),
            "io.barnabas.cli.Main",
            List.of());
    try (ClusterProcess node = ClusterProcess.barnabas(launcher, directory, 1, Map.of())) {
      ClientAccess access = node.clients();
      writeRecordAndAbortMarker(access);

      assertThat(anomaliesAfter(1, access)).isEmpty();
      assertThat(anomaliesAfter(2, access)).isEmpty();
      assertThat(anomaliesAfter(0, access)).singleElement().asString().contains("got offset 0");
      assertThat(anomaliesAfter(3, access)).singleElement().asString().contains("and then at 2");
    }
  }

  private static void writeRecordAndAbortMarker(ClientAccess access) throws Exception {
    access.createTopic(new NewTopic(TOPIC, 1, (short) 1));
    try (Admin admin = access.admin();
        var producer = access.producer(Map.of("transactional.id", "writer"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(TOPIC, new byte[1])).get();
      producer.abortTransaction();
      Until.holds("the marker is there", () -> Offsets.sum(admin, TOPIC, OffsetSpec.latest()) == 2);
    }
  }

  private static List<String> anomaliesAfter(long end, ClientAccess access) throws IOException {
    Findings findings = new Findings();
    Clients clients = new Clients(access.bootstrapServers(), Optional.empty());
    Parts parts = new Parts(List.of(TOPIC), 1, findings);
    new Workload(clients, parts, new AckTimes(1, 0), findings, 0, 1)
        .checkOnlyMarkersFollow(Map.of(new TopicPartition(TOPIC, 0), end));
    return findings.forbidden();
  }
}
