/** Reads what a broker process costs (CPU, memory, metrics). */
@NullMarked
package io.barnabas.bench.meter;

import org.jspecify.annotations.NullMarked;
