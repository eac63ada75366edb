/**
 * Record batches of version 2, as clients send them and files hold them.
 *
 * <p>Owns the layout of a batch, the checks that a batch passes before it is appended, and its
 * compression. Knows nothing of logs. Start at {@link io.barnabas.log.batch.BatchFormat}, then
 * {@link io.barnabas.log.batch.BatchValidator}.
 */
@NullMarked
package io.barnabas.log.batch;

import org.jspecify.annotations.NullMarked;
