package io.barnabas.reports.replicas;

import io.barnabas.reports.node.PartitionCounts;
import io.barnabas.reports.node.Rates;

/**
 * A topic. Its partitions are those of the cluster; the other numbers are the node's own share.
 *
 * @param bytes of all replicas
 * @param offsets between log start offset and high watermark, in the leaders. Compaction and
 *     transaction markers make them more than the records
 * @param failsCompaction whether the cleaner has given up on a replica
 */
public record TopicReport(
    String topic,
    boolean isInternal,
    int replicationFactor,
    PartitionCounts partitions,
    long bytes,
    long offsets,
    Rates rates,
    boolean isCompacted,
    boolean isTiered,
    boolean isMirrored,
    boolean failsCompaction) {
  /** This topic with another node's share added. */
  public TopicReport plus(TopicReport share) {
    return new TopicReport(
        topic,
        isInternal,
        replicationFactor,
        partitions,
        bytes + share.bytes,
        offsets + share.offsets,
        rates.plus(share.rates),
        isCompacted,
        isTiered,
        isMirrored,
        failsCompaction || share.failsCompaction);
  }
}
