/**
 * The storage engine: partitions on local disk, in Kafka's file formats. This package owns a node's
 * data directories, and opens, closes, deletes and moves the logs in them. It knows nothing of the
 * network or of leader elections. Start at {@link io.barnabas.log.LogDirectory}, then read {@link
 * io.barnabas.log.PartitionLog}.
 *
 * <pre>
 * LogDirectories          all data directories of the node
 *   LogDirectory          one disk, with its own threads
 *     Journal             the write-ahead log that the directory's logs share (journal)
 *     DirectoryServices   checkpoints, flushers and the housekeeper (directory, disk)
 *     OpenLogs            opens, recovers and deletes logs
 *       PartitionLog      one replica's log (partition)
 *         Segment         one file of batches, with its indexes (segment)
 * </pre>
 *
 * <p>An append writes to the active segment and to the journal. Its records may be acknowledged
 * once the journal's write or an fsync of the segment has completed. The invariants are that
 * flushed records survive a power failure, complete and in order, and that a data directory accepts
 * no more writes after its first I/O error.
 *
 * <p>Each data directory has its own flusher, journal, housekeeper and cleaner threads, so a hung
 * disk stops only its own logs. A read-write lock in {@code OpenLogs} guards opening and deleting.
 * Each log has its own locks for changes, and reads normally take none.
 */
@NullMarked
package io.barnabas.log;

import org.jspecify.annotations.NullMarked;
