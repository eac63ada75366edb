/**
 * A log's state for its producers and their transactions. This package owns the sequence numbers
 * that distinguish a retried batch from a new one, the open transactions, and the snapshots of
 * both. Start at {@link io.barnabas.log.producer.ProducerStates}.
 *
 * <p>The state is derived from the log: loading reads the newest snapshot, and replays the batches
 * after it. The invariants are that a producer's last five batches are recognized as duplicates,
 * even after a restart, and that a producer with an open transaction is never forgotten. Other
 * producers expire by the node's clock, or earlier if they exceed the log's heap budget.
 *
 * <p>The package has no threads, and the log's lock guards its mutable classes. Readers compute the
 * last stable offset without a lock, from the immutable {@code UnstableTransactions}.
 */
@NullMarked
package io.barnabas.log.producer;

import org.jspecify.annotations.NullMarked;
