/**
 * Owns the requests that nodes exchange beside Raft, to find their cluster, its voters and their
 * addresses. Start at {@link io.barnabas.quorum.ratis.rpc.MembershipRpc}.
 */
@NullMarked
package io.barnabas.quorum.ratis.rpc;

import org.jspecify.annotations.NullMarked;
