/**
 * The parts of an open log: appends, fsync, reads, truncation, retention and recovery.
 *
 * <p>Owns the state of a log in memory. Each piece has one owner: {@code LogSegments}, {@code
 * LogFlushes}, {@code LogEpochs}, {@code LogProducers}, {@code LogTransactions} and {@code
 * LogLifecycle}. {@code LogContext} has the three locks that they share. Promises that acknowledged
 * records are on disk as the topic asks for it, and that readers need no lock. Start at {@link
 * io.barnabas.log.partition.LogParts}, then {@link io.barnabas.log.partition.LogAppender}.
 */
@NullMarked
package io.barnabas.log.partition;

import org.jspecify.annotations.NullMarked;
