package io.barnabas.admin.cluster;

import io.barnabas.reports.node.DiskReport;
import io.barnabas.reports.node.DiskState;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;

/**
 * The data directories of one broker, as it describes them.
 *
 * @param bytes of all its replicas
 */
public record BrokerDisks(long bytes, List<String> failed, List<String> full, List<String> hung) {
  /**
   * A node that refuses records waits for this much free space, or for this part of a small disk.
   */
  private static final long ENOUGH_BYTES = 128L << 20;

  private static final long ENOUGH_PART = 32;

  public BrokerDisks {
    failed = List.copyOf(failed);
    full = List.copyOf(full);
    hung = List.copyOf(hung);
  }

  public BrokerDisks(long bytes, List<String> failed, List<String> full) {
    this(bytes, failed, full, List.of());
  }

  /** Kafka's protocol has no word for a hung disk, so only the node's report shows it. */
  BrokerDisks with(List<DiskReport> reports) {
    List<String> silent =
        reports.stream()
            .filter(it -> it.state() == DiskState.HUNG)
            .map(DiskReport::directory)
            .toList();
    return new BrokerDisks(bytes, failed, full, silent);
  }

  static BrokerDisks of(DescribeLogDirsResponse response) {
    long bytes = 0;
    List<String> failed = new ArrayList<>();
    List<String> full = new ArrayList<>();
    for (DescribeLogDirsResult directory : response.data().results()) {
      bytes +=
          directory.topics().stream()
              .flatMap(topic -> topic.partitions().stream())
              .mapToLong(partition -> partition.partitionSize())
              .sum();
      if (directory.errorCode() != Errors.NONE.code()) {
        failed.add(directory.logDir());
      } else if (isFull(directory.usableBytes(), directory.totalBytes())) {
        full.add(directory.logDir());
      }
    }
    return new BrokerDisks(bytes, failed, full);
  }

  /** Whether all directories take records. */
  boolean areUsable() {
    return failed.isEmpty() && full.isEmpty() && hung.isEmpty();
  }

  /** Whether a disk is full or nearly so. An unknown size is negative. */
  static boolean isFull(long usableBytes, long totalBytes) {
    return usableBytes >= 0
        && totalBytes > 0
        && usableBytes <= Math.min(ENOUGH_BYTES, totalBytes / ENOUGH_PART);
  }
}
