package io.barnabas.queues.deadletter;

import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.queues.settings.QueueDeclarations;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAllowance;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Limits a node's concurrent dead letter writes in number and in buffer bytes, and admits them in
 * order of arrival. Each write gets its own producer, so that a slow topic does not delay others.
 * Thread-safe.
 */
final class ProducerPool implements AutoCloseable {
  private static final int MAX_PRODUCERS = 8;

  /**
   * Limits the concurrent writes to one dead letter topic, so that a stalled topic cannot occupy
   * all producers.
   */
  private static final int MAX_LEASES_PER_TOPIC = 4;

  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final World world;
  private final InternalClient client;
  private final Monitor monitor;
  private final HeapAllowance heap;

  // Guarded by monitor.
  private final List<DeadLetterProducer> all = new ArrayList<>();
  private final Deque<DeadLetterProducer> idle = new ArrayDeque<>();
  private final Deque<Ticket> waitingTickets = new ArrayDeque<>();
  private final List<String> leasedTopics = new ArrayList<>();
  private long nextTicket;
  private int freeBytes;
  private boolean isClosed;

  ProducerPool(World world, InternalClient client, int maxBufferBytes) {
    this.world = world;
    this.client = client;
    monitor = world.threads().newMonitor();
    heap = world.heap().of(QueueDeclarations.DEAD_LETTERS);
    freeBytes = maxBufferBytes;
  }

  private record Ticket(long number, String topic) {}

  /**
   * The producer and the heap reservation for one dead letter write. Closing it returns both to the
   * pool.
   */
  record Lease(DeadLetterProducer producer, Runnable release) implements AutoCloseable {
    @Override
    public void close() {
      release.run();
    }
  }

  /** Waits for a producer and the heap for buffers of this size, or throws an ApiException. */
  Lease lease(String topic, BufferLimit limit) {
    return monitor.locked(() -> {
      awaitTurn(new Ticket(nextTicket++, topic), limit.bytes());
      if (!heap.tryTake(heapBytes(limit.bytes()))) {
        heap.recordRefusal();
        throw new TimeoutException(
            "The broker's heap has no room for these dead letters now. Give it a larger heap.");
      }
      leasedTopics.add(topic);
      if (idle.isEmpty()) {
        all.add(new DeadLetterProducer(world, client));
        idle.push(all.getLast());
      }
      DeadLetterProducer producer = idle.pop();
      freeBytes -= limit.bytes();
      return new Lease(producer, () -> release(producer, topic, limit.bytes()));
    });
  }

  private void awaitTurn(Ticket ticket, int bytes) {
    long deadlineNanos = world.clock().nanoTime() + MAX_WAIT_NANOS;
    waitingTickets.add(ticket);
    try {
      while (!isClosed && (!isNext(ticket) || !hasSpaceFor(bytes))) {
        if (!monitor.awaitUntil(deadlineNanos)) {
          throw new TimeoutException(
              "The broker is busy with the dead letters of other partitions. Check their topics and"
                  + " the quotas of the nodes' principal.");
        }
      }
      if (isClosed) {
        throw new NotLeaderOrFollowerException("The broker is stopping.");
      }
    } finally {
      waitingTickets.remove(ticket);
      monitor.signalAll();
    }
  }

  private boolean isNext(Ticket ticket) {
    return waitingTickets.stream()
        .filter(each -> Collections.frequency(leasedTopics, each.topic()) < MAX_LEASES_PER_TOPIC)
        .findFirst()
        .equals(Optional.of(ticket));
  }

  private boolean hasSpaceFor(int bytes) {
    // If no other write holds heap to release, this one does not wait for heap, which would only
    // delay smaller writes.
    return bytes <= freeBytes
        && all.size() - idle.size() < MAX_PRODUCERS
        && (leasedTopics.isEmpty() || heapBytes(bytes) <= heap.freeBytes());
  }

  private static long heapBytes(int bufferBytes) {
    return (long) BufferLimit.BUFFERS * bufferBytes;
  }

  private void release(DeadLetterProducer producer, String topic, int bytes) {
    monitor.update(() -> {
      idle.push(producer);
      leasedTopics.remove(topic);
      freeBytes += bytes;
      heap.add(-heapBytes(bytes));
    });
  }

  @Override
  public void close() {
    monitor.update(() -> isClosed = true);
    monitor.locked(() -> List.copyOf(all)).forEach(DeadLetterProducer::close);
  }
}
