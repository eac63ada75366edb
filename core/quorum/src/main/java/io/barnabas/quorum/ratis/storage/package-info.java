/**
 * Owns the quorum's files beside the Raft log: the cluster's identity, snapshots, and the term and
 * vote. Start at {@link io.barnabas.quorum.ratis.storage.ClusterFile}.
 */
@NullMarked
package io.barnabas.quorum.ratis.storage;

import org.jspecify.annotations.NullMarked;
