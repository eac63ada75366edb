/**
 * Owns the decisions that queue, begin, end and cancel the balancer's moves, and that put brokers
 * into maintenance. Start at {@link io.barnabas.metadata.moves.AdvanceMoves}.
 */
@NullMarked
package io.barnabas.metadata.moves;

import org.jspecify.annotations.NullMarked;
