/**
 * Owns this node's Raft group: the Ratis server, the state machine, proposals and the report of
 * commits. Start at {@link io.barnabas.quorum.ratis.group.RatisGroup}.
 */
@NullMarked
package io.barnabas.quorum.ratis.group;

import org.jspecify.annotations.NullMarked;
