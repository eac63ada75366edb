/**
 * Owns a quorum of several nodes over Apache Ratis: its bootstrap, changes of the voters, and
 * recovery from failures. The threads, files and sockets of Ratis do not go through {@code World}.
 *
 * <p>Start at {@link io.barnabas.quorum.ratis.RatisQuorum}. {@code Bootstrap} forms a cluster
 * without a format step, and {@code QuorumSupervisor} keeps a node in it.
 */
@NullMarked
package io.barnabas.quorum.ratis;

import org.jspecify.annotations.NullMarked;
