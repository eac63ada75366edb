package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.Delivery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Members of the share group, one after the other, on one thread. They accept most records, release
 * or reject some, sometimes stall until their locks have expired, and leave with records in hand.
 */
final class QueueWorker implements Runnable {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration CLOSE = Duration.ofSeconds(3);
  private static final int POLLS_PER_STALL = 200;

  /** One in so many records is always released, and so reaches the delivery limit. */
  private static final int RECORDS_PER_POISON = 500;

  private final Workload work;
  private final int index;
  private final String topic;
  private final BooleanSupplier stopped;
  private final Random random;
  private int lives;

  private record Member(String name, long joinedMs, KafkaShareConsumer<byte[], byte[]> consumer) {}

  private record Choice(Part part, long offset, AcknowledgeType type) {}

  QueueWorker(Workload work, int index, String topic, BooleanSupplier stopped) {
    this.work = work;
    this.index = index;
    this.topic = topic;
    this.stopped = stopped;
    this.random = new Random(work.seed() * 53 + index);
  }

  @Override
  public void run() {
    work.repeat("queue worker", stopped, random, this::live);
  }

  private void live(long endMs) throws InterruptedException {
    lives++;
    Member member =
        new Member("worker " + index + ", life " + lives, work.acks().nowMs(), consumer());
    try {
      member.consumer().subscribe(List.of(topic));
      while (!stopped.getAsBoolean() && work.acks().nowMs() < endMs) {
        ConsumerRecords<byte[], byte[]> records = member.consumer().poll(POLL);
        if (!records.isEmpty()) {
          process(member, records);
        }
      }
      abandon(member, member.consumer().poll(POLL));
    } finally {
      member.consumer().close(random.nextBoolean() ? Duration.ZERO : CLOSE);
    }
  }

  private void process(Member member, ConsumerRecords<byte[], byte[]> records)
      throws InterruptedException {
    long receivedMs = work.acks().nowMs();
    boolean stalls = random.nextInt(POLLS_PER_STALL) == 0;
    Thread.sleep(
        stalls ? QueueRun.LOCK_MS / 2 + random.nextInt(QueueRun.LOCK_MS) : random.nextInt(40));
    List<Choice> choices = new ArrayList<>();
    for (ConsumerRecord<byte[], byte[]> record : records) {
      AcknowledgeType type = choose(record.offset());
      member.consumer().acknowledge(record, type);
      choices.add(new Choice(read(member, record), record.offset(), type));
    }
    long sentMs = work.acks().nowMs();
    Set<TopicPartition> confirmed = Set.of();
    try {
      confirmed = commit(member);
    } finally {
      Delivery.Poll poll =
          new Delivery.Poll(
              member.name(), member.joinedMs(), receivedMs, sentMs, work.acks().nowMs());
      for (Choice choice : choices) {
        Delivery delivery =
            new Delivery(poll, choice.type(), confirmed.contains(choice.part().id()));
        choice.part().queue().delivered(choice.offset(), delivery);
      }
    }
  }

  private AcknowledgeType choose(long offset) {
    int percentile = random.nextInt(100);
    if (offset % RECORDS_PER_POISON == 0 || percentile < 8) {
      return AcknowledgeType.RELEASE;
    }
    return percentile < 10 ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT;
  }

  /** Returns the partitions whose acknowledgements were confirmed. */
  private Set<TopicPartition> commit(Member member) {
    Set<TopicPartition> confirmed = new HashSet<>();
    for (var result : member.consumer().commitSync().entrySet()) {
      if (result.getValue().isPresent()) {
        work.trouble().add("queue worker's commit", result.getValue().get());
      } else {
        confirmed.add(result.getKey().topicPartition());
      }
    }
    return confirmed;
  }

  private void abandon(Member member, ConsumerRecords<byte[], byte[]> records) {
    long nowMs = work.acks().nowMs();
    Delivery.Poll poll = new Delivery.Poll(member.name(), member.joinedMs(), nowMs, nowMs, nowMs);
    Delivery delivery = new Delivery(poll, AcknowledgeType.RELEASE, false);
    records.forEach(record -> read(member, record).queue().delivered(record.offset(), delivery));
  }

  /** Has the value checked. Each record gets a session of its own, because a queue has no order. */
  private Part read(Member member, ConsumerRecord<byte[], byte[]> record) {
    Part part = work.parts().of(record);
    part.history().session(member.name()).read(record.offset(), Reader.value(record));
    return part;
  }

  private KafkaShareConsumer<byte[], byte[]> consumer() {
    String mode = index % 2 == 0 ? "batch_optimized" : "record_limit";
    return work.clients()
        .shareConsumer(
            Map.of(
                "group.id",
                QueueRun.GROUP,
                "share.acknowledgement.mode",
                "explicit",
                "share.acquire.mode",
                mode,
                "fetch.max.wait.ms",
                100));
  }
}
