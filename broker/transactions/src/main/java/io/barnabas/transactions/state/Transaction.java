package io.barnabas.transactions.state;

import io.barnabas.coordinator.Producer;
import java.util.Optional;

/**
 * A transactional id with its producer and its newest transaction. Immutable.
 *
 * <pre>
 * EMPTY, COMPLETE_*  -- partitions are added --> ONGOING
 * ONGOING            -- end, or time-out      --> PREPARE_COMMIT or PREPARE_ABORT
 * PREPARE_*          -- all markers written   --> COMPLETE_*
 * EMPTY, COMPLETE_*  -- producer initialised  --> EMPTY
 * </pre>
 *
 * <p>From {@code transaction.version} 2 on, the end of a transaction raises the producer's epoch,
 * so that each transaction has its own (KIP-890). Epoch 32767 is for markers only: a producer whose
 * epochs are used up gets another id.
 *
 * @param producer the id and epoch of the open or last transaction, while it ends those of its
 *     markers
 * @param former the id and epoch that the client had before its present ones. A request with them
 *     repeats one whose response was lost. Empty if the client must not go on with them
 * @param nextProducerId the client's next producer id, with epoch 0; {@link #NO_ID} if that stays
 * @param timeoutMs after which the coordinator aborts an open transaction
 * @param partitions of the open transaction; while it ends, those without a marker
 * @param startedMs when it began; -1 if there was none
 * @param changedMs when this was written last
 * @param version Kafka's {@code transaction.version} of the markers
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

  /** The version whose markers have an epoch above that of the records. */
  static final short WITH_OWN_EPOCH = 2;

  /** The last epoch for clients. The next one is left for the markers that fence them. */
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

  /** The id and epoch of the client's next request. */
  Producer current() {
    return nextProducerId == NO_ID ? producer : new Producer(nextProducerId, (short) 0);
  }

  /** Whether the client needs another producer id if its epoch is to grow. */
  boolean isUsedUp() {
    return current().epoch() >= LAST_EPOCH;
  }

  /** Whether a client may use the present epoch. */
  boolean isUsable() {
    return current().epoch() <= LAST_EPOCH;
  }

  /** Open, with all these partitions. The client uses its present epoch, so it has the response. */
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
   * The open transaction ends with markers of the same epoch, as for clients that know no other
   * way.
   */
  Transaction ending(boolean commits, long nowMs) {
    return ending(commits, producer, former, NO_ID, (short) 0, nowMs);
  }

  /**
   * The transaction ends with the next epoch.
   *
   * @param former the id and epoch with which the client may still repeat its request
   * @param nextId the client's next producer id, {@link #NO_ID} if that stays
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

  /** The same, with markers missing in these partitions only. */
  Transaction withLeft(TransactionPartitions left) {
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

  /** All markers are written. */
  Transaction complete(long nowMs) {
    return new Transaction(
        id,
        current(),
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

  /** The work that is left on other nodes; empty if the transaction is not ending. */
  Optional<PendingMarkers> toEnd() {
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
