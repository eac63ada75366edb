/**
 * Owns the requests of this node's replicas to other nodes. Fetch gets records from leaders,
 * AlterPartition proposes an ISR to the active controller, and AssignReplicasToDirs reports data
 * directories.
 *
 * <p>A response is never taken for that of a later request. Start at {@link
 * io.barnabas.records.replication.PeerLinks}.
 */
@NullMarked
package io.barnabas.records.replication;

import org.jspecify.annotations.NullMarked;
