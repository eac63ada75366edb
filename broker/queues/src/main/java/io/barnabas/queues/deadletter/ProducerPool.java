package io.barnabas.queues.deadletter;

import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Bounds the writes of a node in number and in bytes, and admits them in the order of their
 * arrival. Each gets a producer of its own, so that a slow topic does not delay the responses for
 * others. Thread-safe.
 */
final class ProducerPool implements AutoCloseable {
  private static final int MAX_PRODUCERS = 8;
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final World world;
  private final InternalClient client;
  private final Monitor monitor;

  // Under the monitor.
  private final List<DeadLetterProducer> all = new ArrayList<>();
  private final Deque<DeadLetterProducer> idle = new ArrayDeque<>();
  private final Deque<Long> waitingTickets = new ArrayDeque<>();
  private long nextTicket;
  private int freeBytes;
  private boolean isClosed;

  ProducerPool(World world, InternalClient client, int maxBufferBytes) {
    this.world = world;
    this.client = client;
    monitor = world.threads().newMonitor();
    freeBytes = maxBufferBytes;
  }

  /** A producer and the heap for one write. */
  record Lease(DeadLetterProducer producer, Runnable release) implements AutoCloseable {
    @Override
    public void close() {
      release.run();
    }
  }

  /** Waits for a producer and the heap for buffers of this size, or throws an ApiException. */
  Lease lease(BufferLimit limit) {
    return monitor.locked(
        () -> {
          awaitTurn(limit.bytes());
          if (idle.isEmpty()) {
            all.add(new DeadLetterProducer(world, client));
            idle.push(all.getLast());
          }
          DeadLetterProducer producer = idle.pop();
          freeBytes -= limit.bytes();
          return new Lease(producer, () -> release(producer, limit.bytes()));
        });
  }

  private void awaitTurn(int bytes) {
    long deadlineNanos = world.clock().nanoTime() + MAX_WAIT_NANOS;
    long ticket = nextTicket++;
    waitingTickets.add(ticket);
    try {
      while (!isClosed && (waitingTickets.getFirst() != ticket || !hasRoomFor(bytes))) {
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

  private boolean hasRoomFor(int bytes) {
    return bytes <= freeBytes && all.size() - idle.size() < MAX_PRODUCERS;
  }

  private void release(DeadLetterProducer producer, int bytes) {
    monitor.update(
        () -> {
          idle.push(producer);
          freeBytes += bytes;
        });
  }

  @Override
  public void close() {
    monitor.update(() -> isClosed = true);
    monitor.locked(() -> List.copyOf(all)).forEach(DeadLetterProducer::close);
  }
}
