/** The measures of three nodes: the failover of a leader, and consumer groups. */
@NullMarked
package io.barnabas.bench.cluster;

import org.jspecify.annotations.NullMarked;
