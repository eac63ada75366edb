/**
 * What limits a node on a larger machine: the pauses of the garbage collector. Start with {@link
 * io.barnabas.bench.limits.PausesMeasure}.
 */
@NullMarked
package io.barnabas.bench.limits;

import org.jspecify.annotations.NullMarked;
