package io.barnabas.bench.traffic;

import io.barnabas.bench.client.Deadline;
import io.barnabas.bench.client.Latencies;
import io.barnabas.bench.client.Workers;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The clients of one load on one topic. They stay connected between runs. A run ends when each of
 * its records is acknowledged, and consumed by every group.
 */
public final class Traffic implements Closeable {
  /** Producers wait at this lag, because a rate that consumers cannot follow is not sustained. */
  private static final long MAX_LAG_RECORDS = 64_000;

  private static final int MAX_MEMBERS = 4;

  /** The latencies count from the due times, and only a run at a fixed rate has them. */
  public record Outcome(long bytes, double seconds, Latencies acknowledged, Latencies endToEnd) {}

  private final Clients clients;
  private final Shape shape;
  private final List<Clients.Sender> senders = new ArrayList<>();
  private final List<Clients.Receiver> receivers = new ArrayList<>();
  private volatile Run run;

  public Traffic(Clients clients, Shape shape) throws IOException, InterruptedException {
    this.clients = clients;
    this.shape = shape;
    run = new Run(0, 0, 0, 0);
    for (int i = 0; i < shape.producers(); i++) {
      senders.add(clients.sender(i, due -> run.acknowledged.add(System.nanoTime() - due)));
    }
    for (int i = 0; i < shape.groups() * members(); i++) {
      receivers.add(clients.receiver(partitionsOf(i), (records, due) -> run.arrive(records, due)));
    }
  }

  private int members() {
    return Math.min(MAX_MEMBERS, Math.min(shape.producers(), shape.partitions()));
  }

  private List<Integer> partitionsOf(int member) {
    return IntStream.range(0, shape.partitions())
        .filter(partition -> partition % members() == member % members())
        .boxed()
        .toList();
  }

  /** Sends on a fixed schedule, which does not wait for a broker that falls behind. */
  public Outcome atRate(double recordsPerSecond, double seconds) throws Exception {
    long records = Math.round(recordsPerSecond * seconds);
    double intervalNanos = 1e9 * shape.recordsPerBurst() / recordsPerSecond;
    // The time limit only ends the run of a broker that manages less than half of the rate.
    return run(new Run(intervalNanos, records, 2 * seconds + 1, (int) records));
  }

  /** Sends as fast as the broker and the consumers allow, until either limit is reached. */
  public Outcome atHighestRate(long maxBytes, double maxSeconds) throws Exception {
    return run(new Run(0, maxBytes / Shape.RECORD_BYTES, maxSeconds, 0));
  }

  private Outcome run(Run next) throws Exception {
    run = next;
    List<Workers.Job> jobs = new ArrayList<>();
    IntStream.range(0, senders.size()).forEach(i -> jobs.add(() -> next.produce(i)));
    receivers.forEach(receiver -> jobs.add(() -> next.consume(receiver)));
    Workers.run(jobs);
    if (next.lagRecords() != 0) {
      throw new IOException("the consumers have received more records than were sent");
    }
    double seconds = (next.lastNanos.get() - next.firstNanos) / 1e9;
    return new Outcome(
        next.sent.get() * Shape.RECORD_BYTES, seconds, next.acknowledged, next.endToEnd);
  }

  /**
   * Has one more group read the topic's oldest records, and again when it has read them all.
   *
   * @return the bytes of values that it has read
   */
  public long drain(long backlogBytes, BooleanSupplier goesOn) throws Exception {
    AtomicLong all = new AtomicLong();
    List<Workers.Job> jobs = new ArrayList<>();
    for (int member = 0; member < members(); member++) {
      List<Integer> partitions = partitionsOf(member);
      jobs.add(() -> {
        while (goesOn.getAsBoolean()) {
          AtomicLong read = new AtomicLong();
          try (var receiver =
              clients.receiver(partitions, (records, _) -> read.addAndGet(records))) {
            while (goesOn.getAsBoolean()
                && read.get() * Shape.RECORD_BYTES < backlogBytes / members()) {
              receiver.poll();
            }
          }
          all.addAndGet(read.get());
        }
      });
    }
    Workers.run(jobs);
    return all.get() * Shape.RECORD_BYTES;
  }

  @Override
  public void close() throws IOException {
    for (Closeable client : senders) {
      client.close();
    }
    for (Closeable client : receivers) {
      client.close();
    }
  }

  /** The schedule and the counts of one run, which the threads of all clients share. */
  private final class Run {
    /** The clients' threads start before the first burst is due. */
    private static final long START_NANOS = 50_000_000;

    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong consumed = new AtomicLong();
    private final AtomicInteger producing = new AtomicInteger(senders.size());
    private final double intervalNanos;
    private final long maxRecords;
    private final double maxSeconds;
    private final Latencies acknowledged;
    private final Latencies endToEnd;
    private final long firstNanos;
    private final AtomicLong lastNanos;

    Run(double intervalNanos, long maxRecords, double maxSeconds, int timedRecords) {
      this.intervalNanos = intervalNanos;
      this.maxRecords = maxRecords;
      this.maxSeconds = maxSeconds;
      acknowledged = new Latencies(timedRecords);
      endToEnd = new Latencies(timedRecords * shape.groups());
      firstNanos = System.nanoTime() + START_NANOS;
      lastNanos = new AtomicLong(firstNanos);
    }

    void produce(int number) throws IOException, InterruptedException {
      Clients.Sender sender = senders.get(number);
      for (long burst = number;
          burst * shape.recordsPerBurst() < maxRecords
              && System.nanoTime() - firstNanos < maxSeconds * 1e9;
          burst += senders.size()) {
        long dueNanos = firstNanos + (long) (burst * intervalNanos);
        if (dueNanos - System.nanoTime() > 0) {
          sender.send();
          Deadline.awaitTime(dueNanos);
        }
        for (Deadline end = Deadline.fromNow(); lagRecords() > MAX_LAG_RECORDS * shape.groups(); ) {
          end.pause("the consumers get no records");
        }
        sent.addAndGet(shape.recordsPerBurst());
        sender.add(intervalNanos > 0 ? dueNanos : System.nanoTime());
      }
      sender.send();
      sender.awaitAcknowledged();
      lastNanos.accumulateAndGet(System.nanoTime(), Math::max);
      producing.decrementAndGet();
    }

    void consume(Clients.Receiver receiver) throws IOException {
      while (producing.get() > 0 && !Thread.currentThread().isInterrupted()) {
        receiver.poll();
      }
      for (Deadline end = Deadline.fromNow(); producing.get() == 0 && lagRecords() > 0; ) {
        end.check("acknowledged records are not consumed");
        receiver.poll();
      }
    }

    void arrive(int records, long dueNanos) {
      long nowNanos = System.nanoTime();
      endToEnd.add(nowNanos - dueNanos);
      lastNanos.accumulateAndGet(nowNanos, Math::max);
      consumed.addAndGet(records);
    }

    /** The sum over all groups. */
    long lagRecords() {
      return sent.get() * shape.groups() - consumed.get();
    }
  }
}
