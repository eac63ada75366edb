/**
 * Reads what a broker process costs (CPU, memory, metrics), and what the disk can do without one.
 */
@NullMarked
package io.barnabas.bench.meter;

import org.jspecify.annotations.NullMarked;
