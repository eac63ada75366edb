package io.barnabas.reports.replicas;

import java.util.List;

/**
 * Topics, as one node knows them.
 *
 * @param metadataVersion as in {@link PartitionsReport}
 * @param omitted how many more follow
 */
public record TopicsReport(long metadataVersion, List<TopicReport> topics, int omitted) {}
