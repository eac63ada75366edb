/**
 * The journal: a write-ahead log that all partitions of a data directory share. One synchronous
 * write, a round, makes the records of all waiting partitions durable, where an fsync of each
 * segment would need one disk access for each. Start at {@link io.barnabas.log.journal.Journal}.
 * {@link io.barnabas.log.journal.JournalRound} has the format.
 *
 * <pre>
 * append --> segment (page cache) --- later, in the background ---> fsync
 *    |                                                                |
 *    +-----> round --> JournalRing --> acknowledgement     journal file is reusable
 * </pre>
 *
 * <p>After a crash, {@link io.barnabas.log.journal.JournalReplay} writes the journal's records back
 * into their segments. There are two invariants. A journal file is reused only after all of its
 * records are fsynced in their segments. And before anything but an append changes a log's files,
 * an invalidation marker for its entries is durable, so that a replay never overwrites newer
 * records.
 *
 * <p>Appending threads add entries to the newest round of the {@code RoundQueue}. {@code
 * WriteTurns} lets one thread at a time write a round: an appending platform thread, or one of the
 * {@code WriterThreads}. The thread of {@code JournalSpaceManager} creates and deletes files, and
 * requests fsyncs of segments.
 */
@NullMarked
package io.barnabas.log.journal;

import org.jspecify.annotations.NullMarked;
