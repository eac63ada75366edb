package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * A group of the consumer protocol whose members come and go, and commit after each poll. It must
 * get every record at least once.
 */
public final class ConsumerGroup {
  private static final String GROUP = "readers";
  private static final int MEMBERS = 2;
  private static final Duration POLL = Duration.ofMillis(200);
  private static final long PAUSE_MS = 200;

  private record Position(TopicPartition partition, long offset) {}

  private final Workload work;
  private final Set<Position> read = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final ClientThreads members;

  public ConsumerGroup(Workload work) {
    this.work = work;
    members = new ClientThreads(stopped, work.findings());
  }

  public void start() {
    for (int i = 0; i < MEMBERS; i++) {
      Random random = new Random(work.seed() * 61 + i);
      members.start(() -> work.repeat("group member", stopped::get, random, this::live));
    }
  }

  private void live(long endMs) throws InterruptedException {
    Map<String, String> settings =
        Map.of("group.id", GROUP, "group.protocol", "consumer", "auto.offset.reset", "earliest");
    try (var consumer = work.clients().consumer(IsolationLevel.READ_UNCOMMITTED, settings)) {
      consumer.subscribe(work.parts().topics());
      while (!stopped.get() && work.acks().nowMs() < endMs) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        // A reader for each poll, because a partition may come back at an earlier offset.
        var reader = work.parts().reader("a member of " + GROUP);
        for (ConsumerRecord<byte[], byte[]> record : records) {
          reader.accept(record);
          read.add(new Position(work.parts().of(record).id(), record.offset()));
        }
        if (!records.isEmpty()) {
          consumer.commitSync();
        }
        Thread.sleep(PAUSE_MS);
      }
    }
  }

  /** Lets the group catch up with the final reading, and judges. */
  public void finish(Admin admin, Map<TopicPartition, Long> ends)
      throws IOException, InterruptedException {
    Until.holds(
        GROUP + " has committed the ends",
        () -> {
          Thread.sleep(PAUSE_MS);
          return Offsets.committed(admin, GROUP).equals(ends);
        });
    stop();
    for (Part part : work.parts().all()) {
      part.history()
          .finalReading()
          .offsets()
          .mapToObj(offset -> new Position(part.id(), offset))
          .filter(position -> !read.contains(position))
          .forEach(position -> work.findings().add(AnomalyKind.POLL_SKIP, GROUP + ": " + position));
    }
  }

  public void stop() throws InterruptedException {
    members.stop();
  }
}
