/**
 * Segments and their indexes. This package owns the segment files, their offset, time and
 * transaction indexes, the leader epoch checkpoint, and the swap of compacted segments. Start at
 * {@link io.barnabas.log.segment.Segment}.
 *
 * <pre>
 * Segment
 *   SegmentFile        .log        the batches; open only while it is used
 *   OffsetIndex        .index      offset to position; in memory, written at a roll
 *   TimeIndex          .timeindex  timestamp to offset; likewise
 *   TransactionIndex   .txnindex   aborted transactions; mostly on disk
 *   SegmentTail                    the newest batches, in the TailCache while readers tail the log
 * </pre>
 *
 * <p>The indexes can always be rebuilt from the batches. Segment files are reference counted, and
 * the invariant is that a reader keeps its open file even if the segment is removed or replaced.
 *
 * <p>One thread at a time changes a segment, under the log's lock. Readers take no lock: they use
 * only the sizes and index counts that were published through volatile fields.
 */
@NullMarked
package io.barnabas.log.segment;

import org.jspecify.annotations.NullMarked;
