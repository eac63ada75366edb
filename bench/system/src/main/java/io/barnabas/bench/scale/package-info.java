/**
 * How long an operator waits for a large cluster: for commands, the console, metrics, restarts and
 * failovers. Start reading at {@link io.barnabas.bench.scale.ScaleMeasure}.
 */
@NullMarked
package io.barnabas.bench.scale;

import org.jspecify.annotations.NullMarked;
