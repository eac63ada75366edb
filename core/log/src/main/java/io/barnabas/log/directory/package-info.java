/**
 * The files and services that the logs of one data directory share. This package owns the
 * checkpoints and marker files beside the partitions' folders, the names of those folders, and the
 * directory's failure state. Start at {@link io.barnabas.log.directory.DirectoryServices}, then
 * read {@link io.barnabas.log.directory.DirectoryFiles}.
 *
 * <p>Checkpoints are kept in memory and replaced atomically on disk. Recovery uses them as evidence
 * of what a log has contained, so the invariant is that a checkpoint may lag behind its log, but is
 * never ahead of it. A truncation therefore lowers the checkpoints before it changes the log.
 *
 * <p>Each checkpoint has its own lock, which is held while its file is written. The housekeeper's
 * thread does the periodic writes. The first I/O error fails the directory until the node restarts.
 */
@NullMarked
package io.barnabas.log.directory;

import org.jspecify.annotations.NullMarked;
