package io.barnabas.reports.replicas;

import java.util.List;

/**
 * A page of topics, as one node knows them.
 *
 * @param metadataVersion the version of the node's metadata; a higher version is newer
 * @param omitted the number of matching topics after this page
 */
public record TopicsReport(long metadataVersion, List<TopicReport> topics, int omitted) {}
