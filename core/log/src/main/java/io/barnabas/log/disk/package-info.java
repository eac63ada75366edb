/**
 * The disk under a data directory, and the threads that work on it. This package owns free space,
 * heap budgets, the timing of disk calls, and the atomic replacement of small files. It does not
 * depend on logs. Start at {@link io.barnabas.log.disk.WatchedDisk} and {@link
 * io.barnabas.log.disk.AtomicFiles}.
 *
 * <p>A small file is written under a temporary name, fsynced and renamed, so a crash leaves its old
 * or its new content. Records are refused before the disk is completely full, so that startup,
 * truncation and deletion can still write such files. A {@code NotWrittenException} always means
 * that nothing has changed. Any other I/O error may fail the data directory.
 *
 * <p>A {@code Flusher} has a pool of platform threads for fsyncs, and the {@code Housekeeper} has
 * one thread for timed tasks. Their monitors guard only their queues, and are not held during I/O.
 */
@NullMarked
package io.barnabas.log.disk;

import org.jspecify.annotations.NullMarked;
