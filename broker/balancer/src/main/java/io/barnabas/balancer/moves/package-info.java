/**
 * Owns the decisions that queue, begin, end and cancel the balancer's moves, and that put brokers
 * into maintenance. Start at {@link io.barnabas.balancer.moves.AdvanceMoves}.
 */
@NullMarked
package io.barnabas.balancer.moves;

import org.jspecify.annotations.NullMarked;
