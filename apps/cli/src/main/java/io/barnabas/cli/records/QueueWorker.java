package io.barnabas.cli.records;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.queues.ShareOffsets;
import io.barnabas.admin.topics.LogPosition;
import io.barnabas.admin.topics.OffsetReset;
import io.barnabas.admin.topics.OffsetTarget;
import io.barnabas.admin.topics.PartitionChoice;
import io.barnabas.admin.topics.Topics;
import io.barnabas.cli.client.ClientFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/**
 * Prints records as a member of a share group, and acknowledges each after it is printed.
 *
 * @param maxRecords {@link Long#MAX_VALUE} for no limit
 * @param follows whether it goes on after the group has finished the topic's present records
 */
record QueueWorker(String group, String topic, Ack ack, long maxRecords, boolean follows) {
  private static final Duration POLL_LIMIT = Duration.ofMillis(200);
  private static final int MAX_POLL_RECORDS = 500;

  /** The acknowledgement types of {@code --ack}, spelled as on the command line. */
  enum Ack {
    accept(AcknowledgeType.ACCEPT),
    release(AcknowledgeType.RELEASE),
    reject(AcknowledgeType.REJECT);

    private final AcknowledgeType type;

    Ack(AcknowledgeType type) {
      this.type = type;
    }
  }

  void run(ClientFactory cluster, RecordPrinter printer, ConsumerShutdown shutdown) {
    try (Admin admin = cluster.admin()) {
      List<OffsetTarget> logs =
          OffsetTarget.read(
              admin,
              new OffsetReset.To(new LogPosition.End()),
              new PartitionChoice(topic, List.of()).of(Topics.describe(admin, topic)),
              Map.of());
      Set<TopicPartition> started = ShareOffsets.read(admin, group).starts().keySet();
      ShareConsumer<byte[], byte[]> consumer = cluster.shareConsumer(settings());
      try {
        consumer.subscribe(List.of(topic));
        long printed =
            printAndAcknowledge(consumer, printer, shutdown, () -> isFinished(admin, logs));
        if (printed == 0
            && logs.stream().anyMatch(it -> it.start() < it.end() && !started.contains(it.id()))) {
          ShellCommand reset =
              ShellCommand.of("groups reset", group)
                  .option("--topic", topic)
                  .option("--to", "beginning");
          printer
              .out()
              .warn(
                  "A share group starts at the end, unless share.auto.offset.reset is set. For the"
                      + " earlier records: "
                      + cluster.withConnectionOptions(reset));
        }
      } finally {
        consumer.close(ClientFactory.closeTimeout());
      }
    }
  }

  private Map<String, String> settings() {
    return Map.of(
        "group.id",
        group,
        "allow.auto.create.topics",
        "false",
        "share.acknowledgement.mode",
        "explicit",
        "share.acquire.mode",
        "record_limit",
        "fetch.max.wait.ms",
        Long.toString(POLL_LIMIT.toMillis()),
        // Limit each poll, because a record that is acquired but not printed would use up one of
        // its delivery attempts.
        "max.poll.records",
        Long.toString(
            maxRecords == Long.MAX_VALUE || ack == Ack.release
                ? Math.clamp(maxRecords, 1, MAX_POLL_RECORDS)
                : 1));
  }

  /**
   * Polls, prints and acknowledges records until the limit is reached or the group has finished.
   * Returns the number of printed records.
   */
  private long printAndAcknowledge(
      ShareConsumer<byte[], byte[]> consumer,
      RecordPrinter printer,
      ConsumerShutdown shutdown,
      BooleanSupplier isFinished) {
    long printed = 0;
    while (printed < maxRecords && !shutdown.isRequested()) {
      ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL_LIMIT);
      List<ConsumerRecord<byte[], byte[]>> wanted =
          StreamSupport.stream(records.spliterator(), false).limit(maxRecords - printed).toList();
      wanted.forEach(record -> printer.printIf(record, _ -> true));
      printed += wanted.size();
      if (!printer.out().flush()) {
        break;
      }
      wanted.forEach(record -> consumer.acknowledge(record, ack.type));
      consumer.commitSync().forEach(QueueWorker::requireConfirmed);
      // Another poll would get the released records again, and use up their deliveries.
      if ((ack == Ack.release && printed > 0) || (!follows && isFinished.getAsBoolean())) {
        break;
      }
    }
    return printed;
  }

  private static void requireConfirmed(TopicIdPartition id, Optional<KafkaException> failure) {
    if (failure.isPresent()) {
      throw new AdminException(
          ("The acknowledgements for %s failed, so the last printed records may be"
                  + " delivered again. %s")
              .formatted(id.topicPartition(), ErrorMessages.of(failure.get())),
          failure.get());
    }
  }

  /**
   * Returns whether the share group's start offsets have reached the given end offsets in all
   * partitions. An empty poll does not prove that: the member may have no assignment yet, or
   * records may be waiting for a retry.
   */
  private boolean isFinished(Admin admin, List<OffsetTarget> logs) {
    Map<TopicPartition, Long> starts = ShareOffsets.read(admin, group).starts();
    return logs.stream()
        .allMatch(log ->
            starts.containsKey(log.id())
                && Math.max(log.start(), starts.get(log.id())) >= log.end());
  }
}
