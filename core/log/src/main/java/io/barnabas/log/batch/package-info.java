/**
 * Record batches of format v2, as clients send them and segments store them. This package owns the
 * layout of a batch, the checks that a batch passes before it is appended, and its compression.
 * Start at {@link io.barnabas.log.batch.BatchFormat}, then read {@link
 * io.barnabas.log.batch.BatchValidator}.
 *
 * <p>Batches stay in their buffers: headers are read and changed in place, and records are
 * decompressed in small chunks without creating objects. The invariant is that a client's batch
 * reaches a log only after its checksum and every record were validated, within a limit on its
 * decompressed size. Of a leader's batch, a follower checks only the framing and the checksum.
 *
 * <p>The package has no threads or locks. Validation runs on the appending thread, before that
 * takes the log's lock.
 */
@NullMarked
package io.barnabas.log.batch;

import org.jspecify.annotations.NullMarked;
