/**
 * Measures of brokers that have run for a while, alone and beside other processes. Start with
 * {@link io.barnabas.bench.steady.LoadsMeasure} and {@link
 * io.barnabas.bench.steady.OverloadMeasure}.
 */
@NullMarked
package io.barnabas.bench.steady;

import org.jspecify.annotations.NullMarked;
