package io.barnabas.harness.released;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** A tiered topic with a segment for each record. Its first segments are only in the store. */
public final class SampleTiering {
  static final String TOPIC = "tiered";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f");

  private SampleTiering() {}

  /** The settings of nodes whose object store is a folder. */
  public static Map<String, String> settings(Path store) {
    return Map.of(
        "remote.log.storage.system.enable", "true",
        "remote.storage.directory", store.toAbsolutePath().toString(),
        "remote.log.metadata.topic.num.partitions", "2",
        "remote.log.manager.task.interval.ms", "100");
  }

  /** Writes it, and waits until the first two segments have left the disks of all nodes. */
  static void write(List<BrokerProcess> nodes)
      throws IOException, InterruptedException, ExecutionException {
    Map<String, String> settings =
        Map.of(
            "remote.storage.enable", "true",
            "retention.ms", "-1",
            "local.retention.bytes", "100",
            "segment.ms", "1",
            "file.delete.delay.ms", "0");
    SampleData.writeKeys(nodes.getFirst().bootstrapServers(), nodes.size(), TOPIC, settings, KEYS);
    for (BrokerProcess node : nodes) {
      Path second = node.dataDirectory().resolve(PARTITION + "/00000000000000000001.log");
      Until.holds("segments leave the disk", () -> !Files.exists(second));
    }
  }

  /** Appends records, and waits until one of them is uploaded. */
  public static void uploadMore(String servers)
      throws IOException, InterruptedException, ExecutionException {
    SampleData.append(servers, TOPIC, List.of("g", "h"));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      Map<TopicPartition, OffsetSpec> tiered = Map.of(PARTITION, OffsetSpec.latestTiered());
      Until.holds(
          "a new segment is uploaded",
          () -> admin.listOffsets(tiered).partitionResult(PARTITION).get().offset() >= KEYS.size());
    }
  }
}
