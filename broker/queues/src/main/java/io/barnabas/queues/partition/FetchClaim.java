package io.barnabas.queues.partition;

import io.barnabas.queues.window.Acquisition;
import io.barnabas.world.Signal;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * One fetch's claim on one share partition. For the fetch's thread.
 *
 * <p>The fetch acquires only after a state write that began after its arrival. A deposed leader's
 * writes are fenced, so it cannot deliver a record that a member has accepted at its successor
 * before that arrival. Usually that write is the one that stores the fetch's own acknowledgements.
 */
public final class FetchClaim implements AutoCloseable {
  /** A fetch of several partitions does not wait for a state write that is older than this. */
  private static final long SLOW_WRITE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final SharePartition partition;
  private final StateWriter writer;
  private final WaitingFetches line;
  private final Signal fetch;
  private final long ticket;
  private boolean requested;
  private boolean confirmed;

  FetchClaim(SharePartition partition, StateWriter writer, WaitingFetches line, Signal fetch) {
    this.partition = partition;
    this.writer = writer;
    this.line = line;
    this.fetch = fetch;
    ticket = writer.ticket();
  }

  public SharePartition partition() {
    return partition;
  }

  /** Asks for the state write that allows this fetch to acquire. */
  public void requestConfirmation() {
    requested = true;
    writer.request(ticket);
  }

  /** Whether the fetch has asked for that write, and has not tried to acquire since it ended. */
  public boolean awaitsConfirmation() {
    return requested && !confirmed;
  }

  /** Waits for that write, unless the share coordinator is slow. */
  public void awaitConfirmation() {
    if (awaitsConfirmation()) {
      boolean _ = writer.await(ticket, writer.busySinceNanos() + SLOW_WRITE_NANOS);
    }
  }

  /**
   * Joins the line. The fetch is woken when it is first and may find records, or when the partition
   * ends.
   */
  public void enter() {
    line.enter(fetch);
  }

  /**
   * Acquires records, if this fetch is first in the line.
   *
   * @throws ApiException if the log cannot be read
   */
  public Optional<Delivery> acquire(
      String member, Acquisition.Limits limits, int maxBytes, boolean atLeastOneBatch) {
    confirmed = writer.isConfirmed(ticket);
    if (!line.isFirst(fetch) || partition.acquirable() == 0) {
      return Optional.empty();
    }
    if (!confirmed) {
      requestConfirmation();
      return Optional.empty();
    }
    return partition.acquire(member, limits, maxBytes, atLeastOneBatch);
  }

  /** Leaves the line. */
  @Override
  public void close() {
    line.leave(fetch);
    if (line.size() > 0 && partition.acquirable() > 0) {
      line.wakeFirst();
    }
  }
}
