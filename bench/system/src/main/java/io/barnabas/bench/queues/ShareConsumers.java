package io.barnabas.bench.queues;

import io.barnabas.bench.client.Deadline;
import io.barnabas.bench.client.Latencies;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;

/** The members of one share group, each on its own thread. They accept every record at once. */
final class ShareConsumers implements AutoCloseable {
  static final String GROUP = "workers";

  private static final Duration POLL = Duration.ofSeconds(1);

  private final QueueTopic topic;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> members = new ArrayList<>();
  private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);
  private volatile boolean closed;

  /** Lets one member at a time note its records. */
  private final ReentrantLock lock = new ReentrantLock();

  private final BitSet offsets = new BitSet();
  private final AtomicInteger delivered = new AtomicInteger();
  private volatile Latencies latencies = new Latencies(0);

  ShareConsumers(QueueTopic topic) {
    this.topic = topic;
  }

  /** Adds members, and waits until the partition is assigned to all. */
  void growTo(int size, Admin admin) throws IOException, InterruptedException {
    while (members.size() < size) {
      members.add(threads.submit(this::consume));
    }
    Until.holds(size + " members have the partition", () -> assigned(admin) == size);
  }

  private static long assigned(Admin admin) throws InterruptedException, ExecutionException {
    return admin.describeShareGroups(List.of(GROUP)).all().get().values().stream()
        .flatMap(group -> group.members().stream())
        .filter(member -> !member.assignment().topicPartitions().isEmpty())
        .count();
  }

  private void consume() {
    try (KafkaShareConsumer<byte[], byte[]> consumer = topic.consumer(GROUP, Map.of())) {
      while (!closed) {
        note(consumer.poll(POLL));
        resumed.join();
      }
    }
  }

  private void note(ConsumerRecords<byte[], byte[]> records) {
    long nowNanos = System.nanoTime();
    lock.lock();
    try {
      for (ConsumerRecord<byte[], byte[]> record : records) {
        int offset = Math.toIntExact(record.offset());
        if (offsets.get(offset)) {
          throw new IllegalStateException("offset " + offset + " was delivered twice");
        }
        offsets.set(offset);
        long dueNanos = ByteBuffer.wrap(record.value()).getLong();
        if (dueNanos != QueueTopic.UNTIMED) {
          latencies.add(nowNanos - dueNanos);
        }
      }
      delivered.addAndGet(records.count());
    } finally {
      lock.unlock();
    }
  }

  /** The members stay in the group, but begin no further poll. */
  void pause() {
    resumed = new CompletableFuture<>();
  }

  /** The latencies of the next timed records, complete after {@link #drain}. */
  Latencies time(int records) {
    latencies = new Latencies(records);
    return latencies;
  }

  /** Resumes, and waits until every record has come. Returns how many came in this call. */
  int drain() throws IOException, InterruptedException, ExecutionException {
    int before = delivered.get();
    resumed.complete(null);
    Deadline deadline = Deadline.fromNow();
    do {
      deadline.pause(delivered + " of " + topic.endOffset() + " records were delivered");
      checkMembers();
    } while (delivered.get() < topic.endOffset());
    return topic.endOffset() - before;
  }

  private void checkMembers() throws ExecutionException {
    for (Future<?> member : members) {
      if (member.state() == Future.State.FAILED) {
        throw new ExecutionException(member.exceptionNow());
      }
    }
  }

  @Override
  public void close() throws ExecutionException {
    closed = true;
    resumed.complete(null);
    threads.close();
    checkMembers();
  }
}
