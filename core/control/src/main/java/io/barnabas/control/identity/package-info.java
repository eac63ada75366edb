/**
 * Owns {@code meta.properties}, which states the node, the cluster and the data format of a data
 * directory, and generates the random IDs of directories and clusters.
 *
 * <p>The file keeps a node from starting on the data of another node or cluster, or on data of a
 * newer format. It is always replaced atomically and durably. Callers use a platform thread, and
 * hold the directory's lock while they change the file. Start at {@link
 * io.barnabas.control.identity.DirectoryIdentity}.
 */
@NullMarked
package io.barnabas.control.identity;

import org.jspecify.annotations.NullMarked;
