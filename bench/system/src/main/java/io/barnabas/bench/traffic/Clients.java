package io.barnabas.bench.traffic;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.function.LongConsumer;

/** Makes the producers and consumers of one new topic. Each of them is used by one thread. */
public interface Clients {
  /** An idempotent producer with {@code acks=all}. */
  interface Sender extends Closeable {
    /** Takes one burst of records, which it may hold back until {@link #send}. */
    void add(long dueNanos) throws IOException;

    void send() throws IOException;

    /** Fails unless the broker acknowledges all records. */
    void awaitAcknowledged() throws IOException;
  }

  /** A consumer that begins at offset 0. */
  interface Receiver extends Closeable {
    /** Waits for records, for a fraction of a second at most. */
    void poll() throws IOException;
  }

  /** Is notified of consumed records. */
  interface Arrivals {
    void add(int records, long dueNanos);
  }

  /**
   * Connects a producer.
   *
   * @param acknowledged gets the due time of each record, if this client times acknowledgements
   */
  Sender sender(int number, LongConsumer acknowledged) throws IOException, InterruptedException;

  Receiver receiver(List<Integer> partitions, Arrivals arrivals) throws IOException;
}
