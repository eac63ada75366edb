/** The measures of a single node: throughput, latency, start, memory, partitions and security. */
@NullMarked
package io.barnabas.bench.node;

import org.jspecify.annotations.NullMarked;
