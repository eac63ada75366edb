/** The measures of a single node: its start, its memory, and many partitions. */
@NullMarked
package io.barnabas.bench.node;

import org.jspecify.annotations.NullMarked;
