/**
 * Log compaction, which removes records whose key has a newer record. This package chooses the next
 * log to compact, and writes the segments that replace its old ones. Start at {@link
 * io.barnabas.log.compaction.Cleaner}, then read {@link io.barnabas.log.compaction.CleaningPass}.
 *
 * <pre>
 * Cleaner                one thread for each data directory; picks the dirtiest log
 *   CleaningPass         compacts that log once:
 *     TransactionOutcomes  1. finds the aborted transactions
 *     OffsetMap            2. maps each dirty key to its newest offset
 *     SegmentRewriter      3. copies what CleanedBatches keeps into new segments
 * </pre>
 *
 * <p>The invariants are that only replicated records of complete transactions below the recovery
 * point are compacted, and that a new segment ends at the same offset as those that it replaces.
 * Tombstones and transaction markers stay until all replicas have compacted past them.
 *
 * <p>The cleaner's thread reads and writes without the log's locks. The log locks only to swap
 * segments, and discards the new segment if it was truncated or closed meanwhile.
 */
@NullMarked
package io.barnabas.log.compaction;

import org.jspecify.annotations.NullMarked;
