package io.barnabas.console.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The names, numbers and labels as Prometheus reads them. */
class MetricTextTest {
  private static final int MANY = 50_000;

  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private final MetricText text =
      new MetricText(part -> written.write(part.array(), part.position(), part.remaining()));

  @Test
  void numbersAndLabelsAreWritten() throws IOException {
    text.begin("a_metric", MetricType.SUMMARY, "What it is.");
    text.sample(Labels.NONE, Long.MIN_VALUE);
    text.sample(Labels.of("group", "a \"b\"\\\n ö"), 1_234_567_890_123L);
    text.sample(Labels.of("a", "b", "c", "d"), 0.25);
    text.sample(Labels.of("a", "b").andTopic("t").andPartition(120), 3L);
    text.sample(Labels.NONE.andTopic("t").andPartition(0), -10L);
    text.sample(Labels.NONE, Double.POSITIVE_INFINITY);
    text.writeSuffixedSample("_count", Labels.NONE, 7);
    text.flush();
    assertThat(written.toString(UTF_8))
        .isEqualTo(
            """
            # HELP a_metric What it is.
            # TYPE a_metric summary
            a_metric -9223372036854775808
            a_metric{group="a \\"b\\"\\\\\\n ö"} 1234567890123
            a_metric{a="b",c="d"} 0.25
            a_metric{a="b",topic="t",partition="120"} 3
            a_metric{topic="t",partition="0"} -10
            a_metric +Inf
            a_metric_count 7
            """);
  }

  @Test
  void nothingIsLostBetweenTwoParts() throws IOException {
    text.begin("m", MetricType.GAUGE, "Many.");
    for (long i = 0; i < MANY; i++) {
      text.sample(Labels.NONE, i);
    }
    text.flush();
    assertThat(written.toString(UTF_8).lines().skip(2))
        .hasSize(MANY)
        .startsWith("m 0")
        .endsWith("m " + (MANY - 1));
  }

  @Test
  void aSampleMayBeLongerThanAPart() throws IOException {
    String value = "x".repeat(2 * MANY);
    text.begin("m", MetricType.GAUGE, "Long.");
    text.sample(Labels.of("a", value), 1L);
    text.sample(Labels.of("b", value + value), 0.5);
    text.flush();
    assertThat(written.toString(UTF_8).lines().skip(2))
        .containsExactly("m{a=\"" + value + "\"} 1", "m{b=\"" + value + value + "\"} 0.5");
  }

  @ParameterizedTest
  @CsvSource({
    "server,BrokerTopicMetrics,BytesInPerSec,kafka_server_brokertopicmetrics_bytesin_total",
    "server,ReplicaManager,LeaderCount,kafka_server_replicamanager_leadercount",
    "network,SocketServer,NetworkProcessorAvgIdlePercent,"
        + "kafka_network_socketserver_networkprocessoravgidle_percent",
    "server,KafkaServer,linux-disk-read-bytes,kafka_server_kafkaserver_linux_disk_read_bytes",
  })
  void namesFollowTheCustomaryRules(String domain, String type, String name, String expected) {
    assertThat(new KafkaName(domain, type, name).prometheusName()).isEqualTo(expected);
  }
}
