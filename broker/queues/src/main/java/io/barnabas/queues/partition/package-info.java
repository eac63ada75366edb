/**
 * Owns the share partitions that this node leads: it connects each delivery window with the log,
 * the clock, the share coordinator and the dead letter topic. Start at {@link
 * io.barnabas.queues.partition.SharePartition}.
 */
@NullMarked
package io.barnabas.queues.partition;

import org.jspecify.annotations.NullMarked;
