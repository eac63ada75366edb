/**
 * The disk under a data directory, and the threads that work on it.
 *
 * <p>Owns the space on the disk, the time that calls to it take, and how a small file is replaced
 * so that a crash leaves the old or the new one. Knows nothing of logs. Start at {@link
 * io.barnabas.log.disk.WatchedDisk} and {@link io.barnabas.log.disk.AtomicFiles}.
 */
@NullMarked
package io.barnabas.log.disk;

import org.jspecify.annotations.NullMarked;
