/**
 * The commands that repair the data directories of a stopped node.
 *
 * <p>Owns {@code restore}, which marks older copies; {@code strays}, which recovers partitions that
 * a node's metadata does not list; and {@code cluster recover}, which bootstraps a new quorum.
 * Promises to change no record, and nothing at all while a node uses the directory. Start at {@link
 * io.barnabas.cli.restore.RestoreCommand}.
 */
@NullMarked
package io.barnabas.cli.restore;

import org.jspecify.annotations.NullMarked;
