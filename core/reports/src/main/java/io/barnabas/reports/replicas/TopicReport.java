package io.barnabas.reports.replicas;

import io.barnabas.reports.node.PartitionCounts;
import io.barnabas.reports.node.Rates;

/**
 * The summary of a topic. The partition counts cover the whole cluster; the other numbers cover
 * only the reporting node.
 *
 * @param bytes the total size of the node's replicas
 * @param offsets the number of offsets between log start offset and high watermark in the
 *     partitions that the node leads. With compaction and transaction markers, there are fewer
 *     records than that
 * @param failsCompaction whether the cleaner has stopped compacting a replica after a failure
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
  /**
   * Returns this report with the sizes and rates of another node's report on the same topic added.
   */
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
