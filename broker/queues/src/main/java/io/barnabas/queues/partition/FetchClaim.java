package io.barnabas.queues.partition;

import io.barnabas.queues.window.Acquisition;
import io.barnabas.world.Signal;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * One ShareFetch's right to acquire records from one share partition, and its place in the queue of
 * waiting fetches. Used by the fetch's thread.
 *
 * <p>The fetch may acquire only after a state write that began after its arrival has succeeded. A
 * deposed leader's writes are fenced, so it cannot deliver a record that was accepted at the new
 * leader before the fetch arrived. Usually that write is the one that stores the fetch's own
 * acknowledgements.
 */
public final class FetchClaim implements AutoCloseable {
  /**
   * A fetch stops waiting for a partition's state write after this time, so that a slow share
   * coordinator does not delay its other partitions.
   */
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
    ticket = writer.nextTicket();
  }

  public SharePartition partition() {
    return partition;
  }

  /**
   * Requests the state write that confirms this node's leadership, and so allows the fetch to
   * acquire records.
   */
  public void requestConfirmation() {
    requested = true;
    writer.request(ticket);
  }

  /**
   * Returns whether the fetch has requested its leadership-confirming state write, and has not yet
   * seen it succeed.
   */
  public boolean awaitsConfirmation() {
    return requested && !confirmed;
  }

  /**
   * Waits for the requested leadership-confirming state write, but only until the writer has been
   * without success for a second.
   */
  public void awaitConfirmation() {
    if (awaitsConfirmation()) {
      boolean _ = writer.await(ticket, writer.busySinceNanos() + SLOW_WRITE_NANOS);
    }
  }

  /**
   * Joins the partition's queue of waiting fetches. The fetch is woken when it is first and records
   * may be available, or when the share partition is unloaded.
   */
  public void joinWaitQueue() {
    line.enter(fetch);
  }

  /**
   * Acquires records if this fetch is first in the queue and its state write is confirmed, and
   * otherwise returns empty.
   *
   * @throws ApiException if the log cannot be read
   */
  public Optional<Delivery> acquire(
      String member, Acquisition.Limits limits, int maxBytes, boolean atLeastOneBatch) {
    confirmed = writer.isConfirmed(ticket);
    if (!line.isFirst(fetch) || partition.acquirableRecords() == 0) {
      return Optional.empty();
    }
    if (!confirmed) {
      requestConfirmation();
      return Optional.empty();
    }
    return partition.acquire(member, limits, maxBytes, atLeastOneBatch);
  }

  /** Leaves the queue of waiting fetches, and wakes the next fetch if records are available. */
  @Override
  public void close() {
    line.leave(fetch);
    if (line.size() > 0 && partition.acquirableRecords() > 0) {
      line.wakeFirst();
    }
  }
}
