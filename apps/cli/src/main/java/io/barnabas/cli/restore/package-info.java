/**
 * The commands that change data directories before their node starts.
 *
 * <p>Owns {@code restore}, which marks older copies, and {@code strays}, which brings back
 * partitions that a node does not know. Promises to change no record, and nothing at all while a
 * node uses the directory. What nodes do with the marks, and how partitions come back, is the
 * server's. Start at {@link io.barnabas.cli.restore.RestoreCommand}.
 */
@NullMarked
package io.barnabas.cli.restore;

import org.jspecify.annotations.NullMarked;
