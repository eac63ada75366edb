package io.barnabas.reports.replicas;

import io.barnabas.reports.Query;
import java.util.OptionalInt;

/**
 * Asks why the oldest records have not been removed from the partitions of a topic that the node
 * leads. Needs Describe and DescribeConfigs on the topic.
 */
public record RetentionQuery(String topic, OptionalInt partition)
    implements Query<RetentionReport> {}
