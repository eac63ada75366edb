package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.PartitionHistory;
import io.barnabas.harness.Until;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** Reads partitions from their beginning to their end, when nothing is written any more. */
public final class FinalReading {
  private static final Duration POLL = Duration.ofMillis(500);

  private FinalReading() {}

  /** The end of each partition for readers of this isolation level. */
  public static Map<TopicPartition, Long> ends(
      Admin admin, List<TopicPartition> ids, IsolationLevel isolation)
      throws InterruptedException, ExecutionException {
    Map<TopicPartition, OffsetSpec> latest =
        ids.stream().collect(Collectors.toMap(Function.identity(), _ -> OffsetSpec.latest()));
    return admin
        .listOffsets(latest, new ListOffsetsOptions(isolation))
        .all()
        .get()
        .entrySet()
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, told -> told.getValue().offset()));
  }

  /** Puts the records below these ends into the histories of their partitions. */
  public static void read(Workload work, Map<TopicPartition, Long> ends, IsolationLevel isolation) {
    try (KafkaConsumer<byte[], byte[]> consumer =
        Reader.consumer(Reader.config(work.clients(), isolation))) {
      consumer.assign(ends.keySet());
      consumer.seekToBeginning(ends.keySet());
      List<PartitionHistory.Session> sessions = work.parts().sessions("the final reading");
      Map<TopicPartition, Long> unreached = new HashMap<>(ends);
      unreached.values().removeIf(end -> end == 0);
      long lastMs = work.acks().nowMs();
      while (!unreached.isEmpty()) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        for (ConsumerRecord<byte[], byte[]> record : records) {
          Part part = work.parts().of(new TopicPartition(record.topic(), record.partition()));
          sessions.get(part.index()).readFinally(record.offset(), Reader.value(record));
        }
        // Markers and aborted records move the position, too.
        for (var next : records.nextOffsets().entrySet()) {
          long position = next.getValue().offset();
          unreached.computeIfPresent(next.getKey(), (_, end) -> position < end ? end : null);
          lastMs = work.acks().nowMs();
        }
        if (work.acks().nowMs() - lastMs > Until.LIMIT_MS) {
          work.findings()
              .add(AnomalyKind.NOT_WELL, "the final reading did not reach the ends " + unreached);
          return;
        }
      }
    }
  }
}
