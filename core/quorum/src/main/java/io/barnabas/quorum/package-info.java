/**
 * Makes entries durable on a majority, in one order, and elects a leader. Does not read the
 * entries. Start at {@link io.barnabas.quorum.Quorum}: {@link io.barnabas.quorum.SingleNodeQuorum}
 * keeps them on this node alone.
 */
@NullMarked
package io.barnabas.quorum;

import org.jspecify.annotations.NullMarked;
