package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.Delivery;
import io.barnabas.harness.Configs;
import io.barnabas.harness.Reads;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** A share group that works on all topics of a run, and its dead letters. */
public final class QueueRun {
  public static final String DEAD_LETTERS = "dlq.chaos";

  /** The topics that the group needs besides those that it consumes. */
  public static final List<String> TOPICS =
      List.of(DEAD_LETTERS, "__share_group_state", "__consumer_offsets");

  /** These allow the group's short times. */
  public static final Map<String, String> NODE_SETTINGS =
      Map.of(
          "group.share.min.record.lock.duration.ms", "1000",
          "group.share.min.heartbeat.interval.ms", "1000",
          "group.share.min.session.timeout.ms", "6000");

  static final String GROUP = "workers";
  static final int LOCK_MS = 3_000;

  private static final Map<String, String> GROUP_SETTINGS =
      Map.of(
          "share.auto.offset.reset",
          "earliest",
          "share.record.lock.duration.ms",
          Integer.toString(LOCK_MS),
          "share.heartbeat.interval.ms",
          "1000",
          "share.session.timeout.ms",
          "6000",
          "share.release.backoff.mode",
          "fixed",
          "share.release.backoff.ms",
          "100",
          "errors.deadletterqueue.topic.name",
          DEAD_LETTERS,
          "errors.deadletterqueue.copy.record.enable",
          "true");

  private final Workload work;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final ClientThreads workers;

  public QueueRun(Workload work) {
    this.work = work;
    this.workers = new ClientThreads(stopped, work.findings());
  }

  /** Starts more workers than partitions, so that they compete for records. */
  public void start(Admin admin, IsolationLevel isolation)
      throws IOException, InterruptedException {
    set(
        admin,
        ConfigResource.Type.TOPIC,
        DEAD_LETTERS,
        Map.of("errors.deadletterqueue.group.enable", "true"));
    set(admin, ConfigResource.Type.GROUP, GROUP, GROUP_SETTINGS);
    set(
        admin,
        ConfigResource.Type.GROUP,
        GROUP,
        Map.of("share.isolation.level", isolation.toString()));
    List<String> topics = work.parts().topics();
    for (int i = 0; i < work.parts().all().size() + topics.size(); i++) {
      workers.start(new QueueWorker(work, i, topics.get(i % topics.size()), stopped::get));
    }
    Until.holds(
        "the coordinators' topics exist",
        () -> admin.describeTopics(TOPICS).allTopicNames().get().size() == TOPICS.size());
  }

  private static void set(
      Admin admin, ConfigResource.Type type, String name, Map<String, String> settings)
      throws IOException, InterruptedException {
    Until.holds(
        name + " has its settings",
        () -> {
          Configs.set(admin, type, name, settings);
          return true;
        });
  }

  public void stopWorkers() throws InterruptedException {
    workers.stop();
  }

  /** Lets the workers catch up with the final reading, reads the dead letters, and judges. */
  public void finish(Admin admin, Map<TopicPartition, Long> ends) throws InterruptedException {
    try {
      awaitFinished(admin, ends);
    } catch (IOException e) {
      work.findings().add(AnomalyKind.NOT_WELL, e.getMessage() + ": " + e.getCause());
    }
    stopWorkers();
    readDeadLetters();
    for (Part part : work.parts().all()) {
      part.history().finalReading().offsets().forEach(part.queue()::check);
      // Most checks rest on confirmations.
      if (part.queue().count(Delivery::confirmed) == 0) {
        work.findings().add(AnomalyKind.NOT_WELL, part.id() + ": no worker's commit was confirmed");
      }
    }
  }

  /** Waits until the group has finished all records below these offsets. */
  public void awaitFinished(Admin admin, Map<TopicPartition, Long> ends)
      throws IOException, InterruptedException {
    Until.holds("the share group has finished all records", () -> hasReached(admin, ends));
  }

  /** Throws instead of returning false, so that the report names the partition. */
  private static boolean hasReached(Admin admin, Map<TopicPartition, Long> ends)
      throws IOException, InterruptedException, ExecutionException {
    var starts =
        admin
            .listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()))
            .partitionsToOffsetInfo(GROUP)
            .get();
    for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
      var start = starts.get(end.getKey());
      if (start == null || start.startOffset() < end.getValue()) {
        throw new IOException(
            "%s ends at %s, and the group is at %s".formatted(end.getKey(), end.getValue(), start));
      }
    }
    return true;
  }

  private void readDeadLetters() {
    try (var consumer = work.clients().consumer(IsolationLevel.READ_UNCOMMITTED, Map.of())) {
      Reads.topic(consumer, DEAD_LETTERS, this::note);
    } catch (IOException e) {
      work.findings().add(AnomalyKind.NOT_WELL, "the dead letters: " + e.getMessage());
    }
  }

  private void note(ConsumerRecord<byte[], byte[]> letter) {
    int partition = Integer.parseInt(header(letter, "partition"));
    Part part = work.parts().of(new TopicPartition(header(letter, "topic"), partition));
    long offset = Long.parseLong(header(letter, "offset"));
    part.queue().deadLetter(offset, header(letter, "cause"));
    if (letter.value() == null) {
      work.findings()
          .add(AnomalyKind.LOST_DEAD_LETTER, part.id() + ": no copy of offset " + offset);
    } else {
      part.history().session("a dead letter").read(offset, Reader.value(letter));
    }
  }

  private static String header(ConsumerRecord<?, ?> letter, String name) {
    return new String(
        letter.headers().lastHeader("__dlq.errors." + name).value(), StandardCharsets.UTF_8);
  }
}
