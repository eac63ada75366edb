/**
 * The components of an open log: appends, flushes, reads, truncation, retention and loading. Start
 * at {@link io.barnabas.log.partition.LogParts}, then read {@link
 * io.barnabas.log.partition.LogAppender}.
 *
 * <p>Each piece of the log's state has one owner: {@code LogSegments}, {@code LogFlushes}, {@code
 * LogEpochs}, {@code LogProducers}, {@code LogTransactions} or {@code LogLifecycle}. The other
 * classes are operations on that state. A record is acknowledged only when it is as durable as
 * {@code flush.messages} requires, and these offsets keep their order:
 *
 * <pre>{@code
 * recovery point <= durable end <= acknowledged end <= log end offset
 * (checkpointed     (fsynced in    (fsynced, or in     (written to the
 *  for recovery)     segments)      the journal)        page cache)
 * }</pre>
 *
 * <p>{@code LogContext} has the three locks, which are taken in this order. The maintenance lock
 * guards indexes, snapshots and the removal of segments. The flushing lock is held during an fsync.
 * The log's lock guards every change in memory. An append takes only the log's lock, and a
 * truncation takes all three. Readers normally take none, because they use an immutable {@code
 * LogState}.
 */
@NullMarked
package io.barnabas.log.partition;

import org.jspecify.annotations.NullMarked;
