/** The measures of three nodes: replicated writes, failover, restart and consumer groups. */
@NullMarked
package io.barnabas.bench.cluster;

import org.jspecify.annotations.NullMarked;
