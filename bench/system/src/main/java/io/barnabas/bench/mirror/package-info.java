/**
 * Measures of mirroring: its throughput beside MirrorMaker 2, and its cost with many partitions.
 */
@NullMarked
package io.barnabas.bench.mirror;

import org.jspecify.annotations.NullMarked;
