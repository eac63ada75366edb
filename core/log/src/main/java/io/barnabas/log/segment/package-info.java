/**
 * The files that hold a log's batches, and the files that lead to them.
 *
 * <p>Owns segments, their offset, time and transaction indexes, the file of leader epochs, and how
 * segments are exchanged for others. Promises that a reader keeps the file that it reads, also when
 * the segment is removed. Start at {@link io.barnabas.log.segment.Segment}.
 */
@NullMarked
package io.barnabas.log.segment;

import org.jspecify.annotations.NullMarked;
