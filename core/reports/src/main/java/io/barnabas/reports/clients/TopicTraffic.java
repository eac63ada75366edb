package io.barnabas.reports.clients;

import java.util.List;

/**
 * What a client produced to one topic, or fetched from it.
 *
 * @param lastMs the last append or read
 * @param partitions only for fetches, and only if the query asks for them
 */
public record TopicTraffic(
    String topic, double bytesPerSecond, long lastMs, List<PartitionFetch> partitions) {}
