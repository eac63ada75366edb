/**
 * Implements the quorum of several nodes with Apache Ratis: its bootstrap, changes of the voters,
 * and recovery from failures. Start at {@link io.barnabas.quorum.ratis.RatisQuorum}.
 *
 * <pre>
 * empty directory     Bootstrap   forms or finds a cluster
 * existing directory  Rejoin      checks that its files are still valid
 * afterwards          QuorumSupervisor   checks the Raft group every 100 ms
 * </pre>
 *
 * <p>A node does not vote before it has compared its cluster and generation (the number of
 * re-bootstraps) with the other voters. Most classes of this package are checks that run on the
 * supervisor's platform thread. The threads, files and sockets of Ratis do not go through {@code
 * World}.
 */
@NullMarked
package io.barnabas.quorum.ratis;

import org.jspecify.annotations.NullMarked;
