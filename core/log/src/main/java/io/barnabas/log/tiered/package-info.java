/**
 * Selects the parts of a log that are to be copied to tiered storage. Start at {@link
 * io.barnabas.log.tiered.LogUploads}.
 *
 * <p>The invariant is that an upload has only batches of one rolled segment below the last stable
 * offset, whose checksums have just been verified. It comes with the aborted transactions and the
 * producer snapshot that readers and new replicas need.
 *
 * <p>The package has no threads or locks of its own. An upload keeps its segment's file open until
 * it is closed, even if retention removes the segment.
 */
@NullMarked
package io.barnabas.log.tiered;

import org.jspecify.annotations.NullMarked;
