/**
 * The measures of share groups, on one node and on three. Start reading at {@link
 * io.barnabas.bench.queues.QueueMeasure}.
 */
@NullMarked
package io.barnabas.bench.queues;

import org.jspecify.annotations.NullMarked;
