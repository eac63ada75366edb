package io.barnabas.admin.balance;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.units.Times;
import io.barnabas.reports.node.Rates;
import io.barnabas.reports.replicas.TopicsQuery;
import io.barnabas.reports.replicas.TopicsReport;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Estimates the traffic of partitions: the records of the last minutes, times the bytes that
 * clients write and read for each record of the topic. Unlike a leader's counters, this does not
 * change with the leader, so one plan does not undo the last.
 */
final class PartitionTraffic {
  private static final int WINDOW_SECONDS = 300;

  /** A topic with less traffic than this, in and out together, is treated as idle. */
  private static final double MIN_BYTES_PER_SECOND = 256 << 10;

  private PartitionTraffic() {}

  /**
   * Returns the estimated bytes per second of each partition that has traffic. Returns an empty map
   * if a running broker reports no rates, because that broker would appear idle.
   *
   * @param led the partitions that have a leader
   */
  static Map<TopicPartition, Long> read(
      Admin admin, Reports reports, List<Integer> running, Collection<TopicPartition> led) {
    Map<String, Double> bytesPerRecord = bytesPerRecord(reports, running);
    List<TopicPartition> busy =
        led.stream().filter(id -> bytesPerRecord.containsKey(id.topic())).toList();
    if (busy.isEmpty()) {
      return Map.of();
    }
    Map<TopicPartition, Long> traffic = new HashMap<>();
    try {
      Map<TopicPartition, ListOffsetsResultInfo> starts =
          offsets(admin, busy, OffsetSpec.forTimestamp(Times.nowMs() - 1_000L * WINDOW_SECONDS));
      offsets(admin, busy, OffsetSpec.latest())
          .forEach((id, end) -> {
            ListOffsetsResultInfo start = starts.getOrDefault(id, end);
            long records = start.offset() < 0 ? 0 : Math.max(0, end.offset() - start.offset());
            double bytes = records * bytesPerRecord.getOrDefault(id.topic(), 0.0);
            traffic.put(id, (long) (bytes / WINDOW_SECONDS));
          });
    } catch (RetriableException leaderIsGone) {
      return Map.of();
    }
    return Collections.unmodifiableMap(traffic);
  }

  private static Map<TopicPartition, ListOffsetsResultInfo> offsets(
      Admin admin, List<TopicPartition> partitions, OffsetSpec spec) {
    Map<TopicPartition, OffsetSpec> specs = new HashMap<>();
    partitions.forEach(id -> specs.put(id, spec));
    return Blocking.await(admin.listOffsets(specs).all());
  }

  private static Map<String, Double> bytesPerRecord(Reports reports, List<Integer> running) {
    Map<String, Rates> rates = new HashMap<>();
    for (int node : running) {
      for (String after = ""; ; ) {
        Responses<TopicsReport> response = reports.ask(node, new TopicsQuery("", after));
        if (response.first().isEmpty()) {
          return Map.of();
        }
        TopicsReport page = response.firstOrThrow();
        page.topics().forEach(topic -> rates.merge(topic.topic(), topic.rates(), Rates::plus));
        if (page.omitted() == 0) {
          break;
        }
        after = page.topics().getLast().topic();
      }
    }
    Map<String, Double> perRecord = new HashMap<>();
    rates.forEach((topic, rate) -> {
      double bytes = rate.bytesInPerSecond() + rate.bytesOutPerSecond();
      if (bytes >= MIN_BYTES_PER_SECOND && rate.recordsInPerSecond() > 0) {
        perRecord.put(topic, bytes / rate.recordsInPerSecond());
      }
    });
    return Collections.unmodifiableMap(perRecord);
  }
}
