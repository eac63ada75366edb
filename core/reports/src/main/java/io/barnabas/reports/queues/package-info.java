/**
 * What only a partition's leader knows of a share group: the records that wait, are in flight or
 * have failed. Start at {@link io.barnabas.reports.queues.QueuePartition}.
 */
@NullMarked
package io.barnabas.reports.queues;

import org.jspecify.annotations.NullMarked;
