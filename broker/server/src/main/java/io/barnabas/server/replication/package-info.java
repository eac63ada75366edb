/**
 * The requests of this node's replicas to other nodes. Fetch gets records from leaders,
 * AlterPartition proposes in-sync replicas to the active controller, and AssignReplicasToDirs
 * reports data directories.
 *
 * <p>A reply is never taken for the answer to a later request. Start at {@link
 * io.barnabas.server.replication.PeerFetch} and {@link
 * io.barnabas.server.replication.PeerProposals}.
 */
@NullMarked
package io.barnabas.server.replication;

import org.jspecify.annotations.NullMarked;
