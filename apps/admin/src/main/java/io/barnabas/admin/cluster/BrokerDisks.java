package io.barnabas.admin.cluster;

import io.barnabas.reports.node.DiskReport;
import io.barnabas.reports.node.DiskState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;

/**
 * A summary of one broker's data directories, with the paths of those that are failed, full or
 * hung.
 *
 * @param bytes the size of all the broker's replicas
 */
public record BrokerDisks(long bytes, List<String> failed, List<String> full, List<String> hung) {
  /**
   * The least free space at which a full node accepts records again. On a small disk, a fraction of
   * the disk's size is enough.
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

  /**
   * Returns a copy with the hung and full directories in the node's disk reports. Kafka's
   * DescribeLogDirs cannot express a hung disk, or the free space that a large journal needs.
   */
  BrokerDisks withReports(List<DiskReport> reports) {
    return new BrokerDisks(
        bytes,
        failed,
        Stream.concat(full.stream(), directoriesIn(DiskState.FULL, reports)).distinct().toList(),
        directoriesIn(DiskState.HUNG, reports).toList());
  }

  private static Stream<String> directoriesIn(DiskState state, List<DiskReport> reports) {
    return reports.stream().filter(it -> it.state() == state).map(DiskReport::directory);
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

  /** Returns whether no data directory is failed, full or hung. */
  boolean areUsable() {
    return failed.isEmpty() && full.isEmpty() && hung.isEmpty();
  }

  /**
   * Returns whether a disk is full or nearly full. Returns false if a size is unknown, which is
   * passed as a negative number.
   */
  static boolean isFull(long usableBytes, long totalBytes) {
    return usableBytes >= 0
        && totalBytes > 0
        && usableBytes <= Math.min(ENOUGH_BYTES, totalBytes / ENOUGH_PART);
  }
}
