/**
 * The parts that the logs of one data directory share.
 *
 * <p>Owns the small files beside the partitions' folders, the names of these folders, and the
 * directory's failure. Start at {@link io.barnabas.log.directory.DirectoryServices}, which has all
 * of it, then {@link io.barnabas.log.directory.DirectoryFiles}.
 */
@NullMarked
package io.barnabas.log.directory;

import org.jspecify.annotations.NullMarked;
