package io.barnabas.clusters.simulation.queues;

import io.barnabas.clusters.simulation.PartitionContent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** The records of a queue's topic and of its dead letter topic. */
record QueueLogs(List<Job> jobs, List<DeadLetter> deadLetters) {
  /** Where a record is in the queue's topic. */
  record Position(int partition, long offset) {
    @Override
    public String toString() {
      return partition + "@" + offset;
    }
  }

  /** Compaction may remove an obsolete one: it is aborted, replaced or a tombstone. */
  record Job(
      Position position, String value, long timestampMs, boolean aborted, boolean isObsolete) {}

  /** Its value is empty if the job was deleted before. */
  record DeadLetter(
      Position source, String value, String cause, int deliveryCount, long timestampMs) {}

  static List<DeadLetter> deadLetters(PartitionContent log) {
    List<DeadLetter> all = new ArrayList<>();
    log.batches().forEach(batch -> batch.forEach(record -> all.add(deadLetter(record))));
    return all;
  }

  /** Reads backwards, so that each marker comes before its transaction's records. */
  static List<Job> jobs(int partition, PartitionContent log) {
    Deque<RecordBatch> batches = new ArrayDeque<>();
    log.batches().forEach(batches::addFirst);
    Map<Long, ControlRecordType> markers = new HashMap<>();
    Map<ByteBuffer, Long> newest = new HashMap<>();
    List<Job> jobs = new ArrayList<>();
    for (RecordBatch batch : batches) {
      boolean aborted =
          batch.isTransactional() && markers.get(batch.producerId()) != ControlRecordType.COMMIT;
      if (!aborted && !batch.isControlBatch()) {
        batch.forEach(record -> newest.merge(record.key(), record.offset(), Math::max));
      }
      for (Record record : batch) {
        if (batch.isControlBatch()) {
          markers.put(batch.producerId(), ControlRecordType.parse(record.key()));
        } else if (record.offset() >= log.start()) {
          jobs.add(
              new Job(
                  new Position(partition, record.offset()),
                  PartitionContent.nameOf(record),
                  record.timestamp(),
                  aborted,
                  aborted
                      || !record.hasValue()
                      || newest.getOrDefault(record.key(), 0L) > record.offset()));
        }
      }
    }
    return jobs;
  }

  private static DeadLetter deadLetter(Record record) {
    return new DeadLetter(
        new Position(
            Integer.parseInt(header(record, "partition")),
            Long.parseLong(header(record, "offset"))),
        record.hasKey() ? PartitionContent.nameOf(record) : "",
        header(record, "cause"),
        Integer.parseInt(header(record, "delivery.count")),
        record.timestamp());
  }

  private static String header(Record record, String name) {
    String key = "__dlq.errors." + name;
    for (var header : record.headers()) {
      if (header.key().equals(key)) {
        return new String(header.value(), StandardCharsets.UTF_8);
      }
    }
    throw new AssertionError("a dead letter lacks " + key);
  }
}
