package io.barnabas.clusters.simulation.queues;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.History;
import io.barnabas.clusters.simulation.LeaderRequests;
import io.barnabas.clusters.simulation.PartitionContent;
import io.barnabas.clusters.simulation.queues.QueueLogs.Position;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Fills a queue. It sends no batch twice, so each value is in the topic at most once. */
final class QueueProducer {
  private final ClusterRun run;
  private final Client client;
  private final Map<Position, String> acknowledged = new LinkedHashMap<>();
  private int written;

  QueueProducer(ClusterRun run, String name) {
    this.run = run;
    client = new Client(run, name);
  }

  Map<Position, String> acknowledged() {
    return acknowledged;
  }

  /** Writes a batch whose timestamps are in the past. Returns whether it was acknowledged. */
  boolean write(int partition, int count, int ageMs) {
    Compression compression = run.below(10) == 0 ? Compression.gzip().build() : Compression.NONE;
    return send(partition, MemoryRecords.withRecords(compression, records(count, ageMs)));
  }

  private SimpleRecord[] records(int count, int ageMs) {
    long timestampMs = client.machine().clock().wallTimeMillis() - ageMs;
    SimpleRecord[] records = new SimpleRecord[count];
    Arrays.setAll(records, _ -> record("job-" + written++, timestampMs));
    return records;
  }

  /** With a key of its own, so that compaction keeps it. */
  SimpleRecord record(String name, long timestampMs) {
    run.history().announce(name);
    return new SimpleRecord(timestampMs, Utils.utf8(name), Utils.utf8(name));
  }

  /** Returns whether the batch was acknowledged. */
  boolean send(int partition, MemoryRecords batch) {
    if (!batch.firstBatch().isTransactional()) {
      batch
          .records()
          .forEach(it -> run.history().add(new History.Unique(PartitionContent.nameOf(it))));
    }
    Optional<Long> baseOffset =
        LeaderRequests.produce(
            run, client, new TopicPartition(QueueCluster.JOBS, partition), batch);
    if (baseOffset.isPresent()) {
      for (Record record : batch.records()) {
        acknowledged.put(
            new Position(partition, baseOffset.get() + record.offset()),
            PartitionContent.nameOf(record));
      }
    }
    return baseOffset.isPresent();
  }
}
