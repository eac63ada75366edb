package io.barnabas.console.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.cluster.telemetry.PushingClient;
import io.barnabas.net.ClientSoftware;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Gauge;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Sum;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients push, as the page shows it. */
class ClientMetricsTest {
  private static final long LONG_NANOS = 1_000_000_000_000L;

  /** More than the page can hold, if each pushes as much as it may. */
  private static final int CLIENTS = 5;

  private static final int MAX_BYTES = 1 << 20;

  private static final Uuid ID = new Uuid(1, 2);
  private static final String LABELS =
      "{client_id=\"c\",client_instance_id=\"" + ID + "\",client_software_name=\"java\"";

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final ClientMetrics metrics = new ClientMetrics(world.clock(), MAX_BYTES);

  private void push(Uuid id, long forNanos, Metric... all) {
    metrics.receive(client(id), message(all), _ -> true, forNanos);
  }

  private static ByteBuffer message(Metric... all) {
    MetricsData.Builder data = MetricsData.newBuilder();
    for (Metric each : all) {
      data.addResourceMetrics(
          ResourceMetrics.newBuilder()
              .setResource(Resource.newBuilder().addAttributes(attribute("group_id", "g")))
              .addScopeMetrics(ScopeMetrics.newBuilder().addMetrics(each)));
    }
    return ByteBuffer.wrap(data.build().toByteArray());
  }

  private static PushingClient client(Uuid id) {
    return new PushingClient(
        id, "c", new ClientSoftware("java", "1"), InetSocketAddress.createUnresolved("client", 1));
  }

  private static KeyValue attribute(String name, String value) {
    return KeyValue.newBuilder()
        .setKey(name)
        .setValue(AnyValue.newBuilder().setStringValue(value))
        .build();
  }

  private static Metric gauge(String name, double value, KeyValue... attributes) {
    return Metric.newBuilder()
        .setName(name)
        .setGauge(
            Gauge.newBuilder()
                .addDataPoints(
                    NumberDataPoint.newBuilder()
                        .setAsDouble(value)
                        .addAllAttributes(List.of(attributes))))
        .build();
  }

  private static Metric sum(String name, long value, AggregationTemporality since) {
    return Metric.newBuilder()
        .setName(name)
        .setSum(
            Sum.newBuilder()
                .setIsMonotonic(true)
                .setAggregationTemporality(since)
                .addDataPoints(NumberDataPoint.newBuilder().setAsInt(value)))
        .build();
  }

  private List<String> samples() throws IOException {
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    MetricText text = new MetricText(Channels.newChannel(written)::write);
    metrics.write(text);
    text.flush();
    return written.toString(UTF_8).lines().filter(line -> !line.startsWith("# HELP")).toList();
  }

  @Test
  void valuesHaveTheLabelsOfTheirClient() throws IOException {
    push(
        ID,
        LONG_NANOS,
        sum(
            "org.apache.kafka.producer.record.send.total",
            7,
            AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE),
        sum(
            "org.apache.kafka.producer.grown",
            7,
            AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA),
        gauge("org.apache.kafka.producer.x", 0.5, attribute("node-id", "1")),
        gauge("org.apache.kafka.producer.x", 2, attribute("node.id", "1")),
        gauge(
            "kafka_brokers",
            9,
            attribute("__name__", "kafka_brokers"),
            attribute("client_id", "d")));
    assertThat(samples())
        .containsExactly(
            "# TYPE barnabas_client_metrics_omitted_total counter",
            "barnabas_client_metrics_omitted_total 0",
            "# TYPE client_kafka_brokers gauge",
            "client_kafka_brokers" + LABELS + ",group_id=\"g\",label___name__=\"kafka_brokers\"} 9",
            "# TYPE org_apache_kafka_producer_record_send_total counter",
            "org_apache_kafka_producer_record_send_total" + LABELS + ",group_id=\"g\"} 7",
            "# TYPE org_apache_kafka_producer_x gauge",
            "org_apache_kafka_producer_x" + LABELS + ",group_id=\"g\",node_id=\"1\"} 0.5");
  }

  @Test
  void metricsThatNoSubscriptionAsksForAreDropped() throws IOException {
    metrics.receive(client(ID), message(gauge("a", 1), gauge("b", 2)), "b"::equals, LONG_NANOS);

    assertThat(samples()).hasSize(4).last().asString().startsWith("client_b{");
  }

  @Test
  void onlyTheNewestValuesStayAndNotForEver() throws IOException {
    push(ID, LONG_NANOS, gauge("a", 1), gauge("b", 1));
    push(ID, 0, gauge("a", 2));
    push(new Uuid(3, 4), LONG_NANOS, gauge("a", 3));
    assertThat(samples()).hasSize(5).element(3).asString().endsWith(" 2");
    world.runFor(1);
    assertThat(samples()).hasSize(4).last().asString().endsWith(" 3");
  }

  @Test
  void theMemoryOfClientMetricsIsBounded() throws IOException {
    Metric[] many =
        IntStream.range(0, ClientMetrics.MAX_SAMPLES + 1)
            .mapToObj(i -> gauge("a", i, attribute("l", i + "x".repeat(256))))
            .toArray(Metric[]::new);
    ByteBuffer message = message(many);
    for (int i = 0; i < CLIENTS; i++) {
      metrics.receive(client(new Uuid(5, i)), message, _ -> true, LONG_NANOS);
    }
    List<String> page = samples();
    int shown = (page.size() - 3) / ClientMetrics.MAX_SAMPLES;
    assertThat(shown).isPositive().isLessThan(CLIENTS);
    assertThat(page).hasSize(3 + shown * ClientMetrics.MAX_SAMPLES);
    assertThat(page.get(1)).endsWith(" " + (CLIENTS - shown));
    assertThat(page.stream().mapToLong(String::length).sum()).isLessThan(MAX_BYTES);
  }

  @Test
  void theLongestNamesAreTruncatedAndCounted() throws IOException {
    String longest = "x".repeat(Short.MAX_VALUE);
    ByteBuffer message = message(gauge(longest, 1, attribute(longest, longest)));
    PushingClient usual = client(ID);
    for (int i = 0; i < 1_000; i++) {
      PushingClient client =
          new PushingClient(new Uuid(5, i), longest, usual.software(), usual.address());
      metrics.receive(client, message, _ -> true, LONG_NANOS);
    }
    List<String> page = samples();
    assertThat(page).hasSizeBetween(400, 600).allMatch(line -> line.length() < 1_500);
    assertThat(page.stream().mapToLong(String::length).sum()).isLessThan(MAX_BYTES);
  }

  /** A few bytes can unpack to very many of them, which take long to read. */
  @Test
  void repeatedValuesCountAsOthersDo() throws IOException {
    Metric[] all = new Metric[ClientMetrics.MAX_SAMPLES + 1];
    Arrays.fill(all, gauge("a", 1));
    all[ClientMetrics.MAX_SAMPLES] = gauge("b", 1);
    push(ID, LONG_NANOS, all);
    assertThat(samples()).hasSize(4).last().asString().startsWith("client_a{");
  }

  @Test
  void clientsThatPushNoValuesAreBounded() throws IOException {
    int capacity = MAX_BYTES / ClientMetrics.CLIENT_BYTES;
    for (int i = 0; i < capacity + 2; i++) {
      push(new Uuid(7, i), LONG_NANOS);
    }
    assertThat(samples()).last().asString().endsWith(" 2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"0a", "0a0500", "0b", "0affffffffffffffffff01", "0affffffffffffffffffffff"})
  void malformedMessagesAreRefused(String hex) {
    ByteBuffer message = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    assertThatThrownBy(() -> metrics.receive(client(ID), message, _ -> true, LONG_NANOS))
        .isInstanceOf(InvalidRecordException.class);
  }
}
