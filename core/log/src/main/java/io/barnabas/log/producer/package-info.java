/**
 * A log's state for its producers and their transactions.
 *
 * <p>Owns the sequence numbers that tell a repeated batch from a new one, the transactions that are
 * open, and the snapshots of both beside the segments. Start at {@link
 * io.barnabas.log.producer.ProducerStates}.
 */
@NullMarked
package io.barnabas.log.producer;

import org.jspecify.annotations.NullMarked;
