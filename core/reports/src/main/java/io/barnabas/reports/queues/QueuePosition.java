package io.barnabas.reports.queues;

import org.apache.kafka.common.TopicIdPartition;

/**
 * How far a share group has come in a partition, according to the share coordinator.
 *
 * @param offset the start offset plus the finished records after it. The lag counts from there
 */
public record QueuePosition(String group, TopicIdPartition partition, long offset) {}
