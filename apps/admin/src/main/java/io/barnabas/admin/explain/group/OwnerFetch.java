package io.barnabas.admin.explain.group;

import io.barnabas.admin.clients.ClientView;
import io.barnabas.reports.clients.PartitionFetch;
import io.barnabas.reports.clients.TopicTraffic;
import io.barnabas.reports.groups.GroupThresholds;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A client's last fetch of a partition.
 *
 * @param clientFetchMs when the client last fetched anything
 * @param provesPoll whether the client fetches only when its application polls, as Java's does.
 *     librdkafka goes on fetching for an application that hangs
 */
record OwnerFetch(PartitionFetch last, long clientFetchMs, boolean provesPoll) {
  static final BinaryOperator<OwnerFetch> NEWER =
      BinaryOperator.maxBy(Comparator.comparingLong(each -> each.last().lastMs()));

  private static final long RECENT_MS = 10_000;

  static Map<TopicPartition, OwnerFetch> allOf(ClientView client) {
    boolean isJava = client.software().filter(it -> it.startsWith("apache-kafka-java")).isPresent();
    long clientFetchMs = lastFetchMs(client);
    Map<TopicPartition, OwnerFetch> all = new HashMap<>();
    for (var topic : client.fetched()) {
      for (PartitionFetch fetch : topic.partitions()) {
        all.merge(
            new TopicPartition(topic.topic(), fetch.partition()),
            new OwnerFetch(fetch, clientFetchMs, isJava),
            NEWER);
      }
    }
    return all;
  }

  /**
   * Returns the time of the client's last fetch on any node, or 0 if none was seen. A share
   * consumer's fetch counts only if it returned records.
   */
  static long lastFetchMs(ClientView client) {
    LongStream requests =
        client.times().stream()
            .filter(each -> each.api().equals(ApiKeys.FETCH.name))
            .mapToLong(each -> each.times().lastMs());
    return LongStream.concat(requests, client.fetched().stream().mapToLong(TopicTraffic::lastMs))
        .max()
        .orElse(0);
  }

  boolean isRecent(long nowMs) {
    return nowMs - last.lastMs() < RECENT_MS;
  }

  /**
   * Returns whether the client has stopped fetching the partition. If its last fetch reached the
   * end of the log, a recent fetch of any partition counts as activity.
   */
  boolean hasStopped(long nowMs) {
    return nowMs - (last.wasAtEnd() ? clientFetchMs : last.lastMs()) >= GroupThresholds.STUCK_MS;
  }

  /**
   * Returns whether the client is still fetching, and has fetched all but the newest records.
   *
   * @param mark the offset at which the newest records begin
   */
  boolean keepsUp(long mark, long nowMs) {
    return !hasStopped(nowMs) && (last.offset() >= mark || (last.wasAtEnd() && isRecent(nowMs)));
  }
}
