package io.barnabas.admin.cluster;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.reports.node.DiskReport;
import io.barnabas.reports.node.DiskState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;

/**
 * One data directory of one broker.
 *
 * @param state "ok", or the error. Programs treat any other state as a failure, so a full or
 *     cordoned directory is "ok"
 * @param bytes the size of all its replicas
 */
public record LogDirView(
    int node,
    String directory,
    String state,
    boolean isFull,
    boolean isCordoned,
    int replicas,
    long bytes,
    OptionalLong totalBytes,
    OptionalLong usableBytes,
    Map<String, Long> bytesByTopic) {

  /** Returns the data directories of the given brokers, sorted by node and path. */
  public static List<LogDirView> list(Admin admin, Collection<Integer> brokers) {
    return of(new TreeMap<>(Blocking.await(admin.describeLogDirs(brokers).allDescriptions())));
  }

  /** Returns a copy that is also full if the node's own report says so. */
  public LogDirView withReport(DiskReport report) {
    return new LogDirView(
        node,
        directory,
        state,
        isFull || report.state() == DiskState.FULL,
        isCordoned,
        replicas,
        bytes,
        totalBytes,
        usableBytes,
        bytesByTopic);
  }

  private static List<LogDirView> of(SortedMap<Integer, Map<String, LogDirDescription>> byNode) {
    List<LogDirView> all = new ArrayList<>();
    byNode.forEach((node, directories) ->
        new TreeMap<>(directories)
            .forEach((path, directory) -> all.add(of(node, path, directory))));
    return all;
  }

  private static LogDirView of(int node, String path, LogDirDescription it) {
    Map<String, Long> byTopic = new TreeMap<>();
    it.replicaInfos()
        .forEach((id, replica) -> byTopic.merge(id.topic(), replica.size(), Long::sum));
    return new LogDirView(
        node,
        path,
        it.error() == null ? "ok" : ErrorMessages.of(it.error()),
        BrokerDisks.isFull(it.usableBytes().orElse(-1), it.totalBytes().orElse(-1)),
        it.isCordoned(),
        it.replicaInfos().size(),
        byTopic.values().stream().mapToLong(Long::longValue).sum(),
        it.totalBytes(),
        it.usableBytes(),
        byTopic);
  }
}
