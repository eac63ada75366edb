package io.barnabas.console.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.reports.queues.QueuePartition;
import io.barnabas.reports.queues.QueuePosition;
import io.barnabas.reports.queues.QueueStats;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** The samples of queues, and their bounds. */
class QueueMetricsTest {
  private record Stats(
      List<QueuePartition> partitions,
      int sessions,
      int sessionPartitions,
      long lockTimeouts,
      long partitionLoads,
      long heapBytes,
      int waitingFetches)
      implements QueueStats {
    @Override
    public long acknowledged(byte type) {
      return 10L * type;
    }
  }

  private static QueuePartition partition(String group, int number, Optional<String> problem) {
    return new QueuePartition(
        group,
        "t",
        number,
        0,
        100,
        20,
        7,
        3,
        11,
        12,
        13,
        1,
        2_000,
        false,
        Optional.empty(),
        1,
        Optional.empty(),
        problem,
        Optional.empty());
  }

  private interface Page {
    void write(MetricText text) throws IOException;
  }

  private static List<String> samples(List<QueuePartition> partitions) throws IOException {
    return samples(text -> QueueMetrics.write(new Stats(partitions, 1, 2, 3, 4, 5, 6), text));
  }

  private static List<String> samples(Page page) throws IOException {
    var written = new ByteArrayOutputStream();
    var text =
        new MetricText(part ->
            written.write(part.array(), part.arrayOffset() + part.position(), part.remaining()));
    page.write(text);
    text.flush();
    return written.toString(UTF_8).lines().filter(line -> !line.startsWith("#")).toList();
  }

  @Test
  void eachValueHasItsName() throws IOException {
    String labels = "{group=\"a\\\"b\",topic=\"t\",partition=\"4\"} ";
    assertThat(samples(List.of(partition("a\"b", 4, Optional.empty()))))
        .contains(
            "kafka_server_sharesessioncache_sharesessionscount 1",
            "kafka_server_sharesessioncache_sharepartitionscount 2",
            "kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total 3",
            "kafka_server_sharegroupmetrics_partitionloadtimems_count 4",
            "barnabas_queue_heap_bytes 5",
            "barnabas_queue_waiting_fetches 6",
            "kafka_server_sharegroupmetrics_recordacknowledgements_total{ackType=\"Accept\"} 10",
            "kafka_server_sharegroupmetrics_recordacknowledgementspersec{acktype=\"Renew\"} 40",
            "kafka_server_sharepartitionmetrics_inflightmessagecount" + labels + 20,
            "kafka_server_sharepartitionmetrics_redeliverydelayedrecordcount" + labels + 7,
            "barnabas_queue_pending_dead_letters" + labels + 3,
            "barnabas_queue_redeliveries_total" + labels + 11,
            "kafka_server_sharegroupmetrics_deadletterqueuerecordcount_count" + labels + 12,
            "barnabas_queue_discarded_total" + labels + 13,
            "barnabas_queue_writes_failing" + labels + 0);
  }

  @Test
  void aFailingPartitionIsReportedBeyondTheLimit() throws IOException {
    List<QueuePartition> all = new ArrayList<>();
    for (int i = 0; i < QueueMetrics.MAX_PARTITIONS; i++) {
      all.add(partition("a", i, Optional.empty()));
    }
    all.add(partition("z", 0, Optional.of("The topic does not exist.")));
    assertThat(samples(all))
        .contains(
            "barnabas_queue_omitted_partitions 1",
            "barnabas_queue_writes_failing{group=\"z\",topic=\"t\",partition=\"0\"} 1")
        .filteredOn(line -> line.startsWith("barnabas_queue_writes_failing"))
        .hasSize(QueueMetrics.MAX_PARTITIONS);
  }

  @Test
  void lagsAreBoundedAndNeedTheEndOfTheirPartition() throws IOException {
    var known = new TopicIdPartition(Uuid.ONE_UUID, 0, "t");
    var leaderless = new TopicIdPartition(Uuid.ONE_UUID, 1, "t");
    Stream<QueuePosition> positions =
        IntStream.rangeClosed(0, QueueMetrics.MAX_PARTITIONS)
            .mapToObj(i -> new QueuePosition("g" + i, i == 0 ? known : leaderless, 7));
    assertThat(samples(text -> QueueMetrics.writeLags(positions, _ -> Map.of(known, 10L), text)))
        .containsExactly(
            "barnabas_queue_omitted_lags 1",
            "barnabas_queue_lag{group=\"g0\",topic=\"t\",partition=\"0\"} 3");
  }

  @Test
  void longGroupIdsAreShortenedAndStayDistinct() throws IOException {
    String stem = "g".repeat(30_000);
    assertThat(
            samples(
                List.of(
                    partition(stem + 1, 0, Optional.empty()),
                    partition(stem + 2, 0, Optional.empty()))))
        .doesNotHaveDuplicates()
        .allMatch(line -> line.length() < 1_000);
  }
}
