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

  /** 0 if no node has seen a fetch. That of a share consumer counts only if it got records. */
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

  /** Whether the client has long been silent, or got records here and never came back. */
  boolean hasStopped(long nowMs) {
    return nowMs - (last.wasAtEnd() ? clientFetchMs : last.lastMs()) >= GroupThresholds.STUCK_MS;
  }

  /**
   * Whether the client goes on fetching, and has all but the newest records.
   *
   * @param mark where the newest records begin
   */
  boolean keepsUp(long mark, long nowMs) {
    return !hasStopped(nowMs) && (last.offset() >= mark || (last.wasAtEnd() && isRecent(nowMs)));
  }
}
