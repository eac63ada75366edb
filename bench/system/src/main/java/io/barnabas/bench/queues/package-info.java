/** The measure of share groups. Start reading at {@link io.barnabas.bench.queues.QueueMeasure}. */
@NullMarked
package io.barnabas.bench.queues;

import org.jspecify.annotations.NullMarked;
