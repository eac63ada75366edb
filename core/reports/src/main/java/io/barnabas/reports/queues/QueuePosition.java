package io.barnabas.reports.queues;

import org.apache.kafka.common.TopicIdPartition;

/**
 * A share group's position in a partition, according to the share coordinator.
 *
 * @param offset the start offset plus the number of finished records after it. The lag is measured
 *     from this offset
 */
public record QueuePosition(String group, TopicIdPartition partition, long offset) {}
