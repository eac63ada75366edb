/**
 * What limits any broker on this machine, and a node on a larger one: the clients, and the garbage
 * collector. Start with {@link io.barnabas.bench.limits.FloorMeasure}.
 */
@NullMarked
package io.barnabas.bench.limits;

import org.jspecify.annotations.NullMarked;
