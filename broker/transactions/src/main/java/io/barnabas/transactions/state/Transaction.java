package io.barnabas.transactions.state;

import io.barnabas.coordinator.Producer;
import java.util.Optional;

/**
 * A transactional ID with its producer and its latest transaction. Immutable.
 *
 * <pre>
 * EMPTY, COMPLETE_*  -- partitions are added --> ONGOING
 * ONGOING            -- end, or timeout      --> PREPARE_COMMIT or PREPARE_ABORT
 * PREPARE_*          -- all markers written  --> COMPLETE_*
 * EMPTY, COMPLETE_*  -- producer initialized --> EMPTY
 * </pre>
 *
 * <p>From {@code transaction.version} 2 on, ending a transaction raises the producer epoch, so that
 * each transaction has its own (KIP-890). Epoch 32767 is reserved for markers: a producer whose
 * epochs are exhausted gets a new producer ID.
 *
 * @param producer the producer ID and epoch of the open or last transaction, or of its markers
 *     while it is ending
 * @param former the client's previous producer ID and epoch, which identify a retried request;
 *     empty if a client with them is fenced
 * @param nextProducerId the client's next producer ID, with epoch 0, or {@link #NO_ID} if it keeps
 *     its ID
 * @param timeoutMs the time after which the coordinator aborts an open transaction
 * @param partitions the open transaction's partitions, or those without a marker while it is ending
 * @param startedMs when the transaction began, or -1 if there was none
 * @param changedMs when this state was last written
 * @param version the {@code transaction.version} of the markers
 */
public record Transaction(
    String id,
    Producer producer,
    Optional<Producer> former,
    long nextProducerId,
    int timeoutMs,
    TransactionStatus status,
    TransactionPartitions partitions,
    long startedMs,
    long changedMs,
    short version) {
  static final long NO_ID = -1;

  /**
   * The first {@code transaction.version} in which a marker's producer epoch is above that of the
   * transaction's records.
   */
  static final short WITH_OWN_EPOCH = 2;

  /**
   * The highest producer epoch that a client may use. The next is reserved for the markers that
   * fence it.
   */
  static final short LAST_EPOCH = Short.MAX_VALUE - 1;

  private static final long NEVER = -1;

  static Transaction initialised(
      String id, Producer producer, Optional<Producer> former, int timeoutMs, long nowMs) {
    return new Transaction(
        id,
        producer,
        former,
        NO_ID,
        timeoutMs,
        TransactionStatus.EMPTY,
        TransactionPartitions.NONE,
        NEVER,
        nowMs,
        (short) 0);
  }

  /** Returns the producer ID and epoch that the client must use in its next request. */
  Producer currentProducer() {
    return nextProducerId == NO_ID ? producer : new Producer(nextProducerId, (short) 0);
  }

  /**
   * Returns whether the producer epoch is exhausted, so that raising it requires a new producer ID.
   */
  boolean isEpochExhausted() {
    return currentProducer().epoch() >= LAST_EPOCH;
  }

  /**
   * Returns whether the current producer epoch is one that a client may use, and not the one
   * reserved for markers.
   */
  boolean isUsable() {
    return currentProducer().epoch() <= LAST_EPOCH;
  }

  /**
   * Returns the transaction as ongoing with the given partitions. The previous epoch is dropped,
   * because the client has shown that it has the current one.
   */
  Transaction open(TransactionPartitions all, short clientVersion, long nowMs) {
    boolean isOpen = status == TransactionStatus.ONGOING;
    return new Transaction(
        id,
        producer,
        Optional.empty(),
        NO_ID,
        timeoutMs,
        TransactionStatus.ONGOING,
        all,
        isOpen ? startedMs : nowMs,
        nowMs,
        clientVersion);
  }

  /**
   * Returns the transaction in PREPARE_COMMIT or PREPARE_ABORT with an unchanged producer epoch, as
   * for clients before {@code transaction.version} 2. Without partitions it is complete at once.
   */
  Transaction ending(boolean commits, long nowMs) {
    return ending(commits, producer, former, NO_ID, (short) 0, nowMs);
  }

  /**
   * Returns the transaction in PREPARE_COMMIT or PREPARE_ABORT with the next producer epoch.
   * Without partitions it is complete at once.
   *
   * @param former the producer ID and epoch with which the client may retry its request
   * @param nextId the client's next producer ID, or {@link #NO_ID} if it keeps its ID
   */
  Transaction endingWithNextEpoch(
      boolean commits, Optional<Producer> former, long nextId, long nowMs) {
    Producer marker = new Producer(producer.id(), (short) (producer.epoch() + 1));
    return ending(commits, marker, former, nextId, WITH_OWN_EPOCH, nowMs);
  }

  private Transaction ending(
      boolean commits,
      Producer marker,
      Optional<Producer> before,
      long nextId,
      short markerVersion,
      long nowMs) {
    Transaction ending =
        new Transaction(
            id,
            marker,
            before,
            nextId,
            timeoutMs,
            commits ? TransactionStatus.PREPARE_COMMIT : TransactionStatus.PREPARE_ABORT,
            partitions,
            startedMs == NEVER ? nowMs : startedMs,
            nowMs,
            markerVersion);
    // The transaction has written nothing.
    return partitions.isEmpty() ? ending.complete(nowMs) : ending;
  }

  /** Returns the ending transaction with only the given partitions still lacking a marker. */
  Transaction withUnmarkedPartitions(TransactionPartitions left) {
    return new Transaction(
        id,
        producer,
        former,
        nextProducerId,
        timeoutMs,
        status,
        left,
        startedMs,
        changedMs,
        version);
  }

  /**
   * Returns the transaction in COMPLETE_COMMIT or COMPLETE_ABORT, after all its markers are
   * written.
   */
  Transaction complete(long nowMs) {
    return new Transaction(
        id,
        currentProducer(),
        former,
        NO_ID,
        timeoutMs,
        status == TransactionStatus.PREPARE_COMMIT
            ? TransactionStatus.COMPLETE_COMMIT
            : TransactionStatus.COMPLETE_ABORT,
        TransactionPartitions.NONE,
        startedMs,
        nowMs,
        version);
  }

  /**
   * The same transactional id with a new producer id, because the old id has no epoch left for the
   * client.
   */
  Transaction withProducerId(long other, long nowMs) {
    return new Transaction(
        id,
        new Producer(other, (short) 0),
        former,
        NO_ID,
        timeoutMs,
        status,
        partitions,
        startedMs,
        nowMs,
        version);
  }

  /**
   * Returns the markers that remain to be written, or empty unless the transaction is in
   * PREPARE_COMMIT or PREPARE_ABORT.
   */
  Optional<PendingMarkers> pendingMarkers() {
    return status.isEnding()
        ? Optional.of(
            new PendingMarkers(
                id,
                producer,
                status == TransactionStatus.PREPARE_COMMIT,
                version,
                partitions,
                changedMs))
        : Optional.empty();
  }
}
