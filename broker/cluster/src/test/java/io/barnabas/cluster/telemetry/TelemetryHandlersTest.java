package io.barnabas.cluster.telemetry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.ControlNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Change;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.Op;
import io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs.ResourceResult;
import io.barnabas.metadata.settings.BrokerSettings;
import io.barnabas.metadata.settings.GroupBounds;
import io.barnabas.net.Client;
import io.barnabas.settings.SettingCatalog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What clients are told to push, and which pushes are taken. */
class TelemetryHandlersTest {
  private static final int MAX_BYTES = 1_000;
  private static final int INTERVAL_MS = 10_000;
  private static final String MALFORMED = "malformed";

  /** The client of one test, which can ask and push. */
  private static final class Telemetry {
    private final ControlNode node;
    private final GetTelemetrySubscriptionsHandler subscriptions;
    private final PushTelemetryHandler pushes;
    private final List<String> received = new ArrayList<>();

    Telemetry(ControlNode node) {
      this.node = node;
      ClientTelemetry telemetry = new ClientTelemetry(node.world().clock(), node::image);
      subscriptions =
          new GetTelemetrySubscriptionsHandler(
              node.world().randomness(), node.settings().atStart(), telemetry);
      pushes =
          new PushTelemetryHandler(
              node.world().clock(),
              MAX_BYTES,
              telemetry,
              (client, metrics, isWanted, forNanos) -> {
                String text = UTF_8.decode(metrics).toString();
                if (text.equals(MALFORMED)) {
                  throw new InvalidRecordException("not good");
                }
                if (isWanted.test(text)) {
                  received.add(client.clientId() + ": " + text);
                }
              });
    }

    void subscribe(String name, String match, String metrics) {
      IncrementalAlterConfigs command =
          new IncrementalAlterConfigs(
              List.of(
                  new Change(
                      new ConfigResource(ConfigResource.Type.CLIENT_METRICS, name),
                      List.of(
                          set("interval.ms", Integer.toString(INTERVAL_MS)),
                          set("match", match),
                          set("metrics", metrics)))),
              false,
              Map.of(),
              new BrokerSettings(new ConfigDef(), Set.of(), (_, value) -> value),
              GroupBounds.DEFAULTS);
      assertThat(node.controller().submit(command).join())
          .extracting(ResourceResult::error)
          .containsExactly(Errors.NONE);
    }

    private static Op set(String name, String value) {
      return new Op(name, OpType.SET, Optional.of(value));
    }

    GetTelemetrySubscriptionsResponseData ask(Uuid client) {
      return ControlNode.ask(
          subscriptions,
          0,
          new GetTelemetrySubscriptionsRequestData().setClientInstanceId(client),
          GetTelemetrySubscriptionsResponseData.class);
    }

    Errors push(PushTelemetryRequestData request) {
      return Errors.forCode(
          ControlNode.ask(pushes, 0, request, PushTelemetryResponseData.class).errorCode());
    }

    void sleepAnInterval() {
      node.world().threads().sleep(TimeUnit.MILLISECONDS.toNanos(INTERVAL_MS));
    }
  }

  private static PushTelemetryRequestData push(
      GetTelemetrySubscriptionsResponseData told, String metrics) {
    return new PushTelemetryRequestData()
        .setClientInstanceId(told.clientInstanceId())
        .setSubscriptionId(told.subscriptionId())
        .setMetrics(ByteBuffer.wrap(metrics.getBytes(UTF_8)));
  }

  @Test
  void clientsAreToldWhatTheSubscriptionsSay() {
    ControlNode.run(
        SettingCatalog.of(TelemetryFeature.SETTINGS),
        node -> {
          Telemetry telemetry = new Telemetry(node);
          GetTelemetrySubscriptionsResponseData nothing = telemetry.ask(Uuid.ZERO_UUID);
          assertThat(nothing.requestedMetrics()).isEmpty();
          assertThat(nothing.pushIntervalMs()).isEqualTo(300_000);
          assertThat(Errors.forCode(telemetry.ask(nothing.clientInstanceId()).errorCode()))
              .isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);

          telemetry.subscribe("some", "client_id=te.*,client_software_name=unknown", "b,a");
          telemetry.subscribe("more", "client_source_port=1", "c");
          telemetry.subscribe("others", "client_id=es", "d");
          GetTelemetrySubscriptionsResponseData some = telemetry.ask(nothing.clientInstanceId());
          assertThat(some.clientInstanceId()).isEqualTo(nothing.clientInstanceId());
          assertThat(some.subscriptionId()).isNotEqualTo(nothing.subscriptionId());
          assertThat(some.requestedMetrics()).containsExactly("a", "b", "c");
          assertThat(some.pushIntervalMs()).isEqualTo(INTERVAL_MS);
          assertThat(some.acceptedCompressionTypes())
              .containsExactly((byte) 4, (byte) 3, (byte) 1, (byte) 2);
          assertThat(some.telemetryMaxBytes()).isEqualTo(1 << 20);

          telemetry.subscribe("all", "", "*");
          assertThat(telemetry.ask(some.clientInstanceId()).requestedMetrics())
              .containsExactly("*");
        });
  }

  @Test
  void pushesComeOnceInAnInterval() {
    ControlNode.run(
        SettingCatalog.of(TelemetryFeature.SETTINGS),
        node -> {
          Telemetry telemetry = new Telemetry(node);
          telemetry.subscribe("all", "", "*");
          GetTelemetrySubscriptionsResponseData told = telemetry.ask(Uuid.ZERO_UUID);
          assertThat(telemetry.push(push(told, "1"))).isEqualTo(Errors.NONE);
          assertThat(telemetry.push(push(told, "2"))).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
          telemetry.sleepAnInterval();
          assertThat(telemetry.push(push(told, "3"))).isEqualTo(Errors.NONE);
          assertThat(telemetry.push(push(told, "4").setTerminating(true))).isEqualTo(Errors.NONE);
          telemetry.sleepAnInterval();
          assertThat(telemetry.push(push(told, "5"))).isEqualTo(Errors.INVALID_REQUEST);
          assertThat(telemetry.received).containsExactly("test: 1", "test: 3", "test: 4");
        });
  }

  @Test
  void aClientAsksAgainAtOnceAfterAChange() {
    ControlNode.run(
        SettingCatalog.of(TelemetryFeature.SETTINGS),
        node -> {
          Telemetry telemetry = new Telemetry(node);
          telemetry.subscribe("all", "", "a");
          GetTelemetrySubscriptionsResponseData old = telemetry.ask(Uuid.ZERO_UUID);
          telemetry.subscribe("all", "", "b");
          assertThat(telemetry.push(push(old, "1"))).isEqualTo(Errors.UNKNOWN_SUBSCRIPTION_ID);
          GetTelemetrySubscriptionsResponseData told = telemetry.ask(old.clientInstanceId());
          assertThat(told.requestedMetrics()).containsExactly("b");
          assertThat(telemetry.push(push(told, "2").setCompressionType((byte) 9)))
              .isEqualTo(Errors.UNSUPPORTED_COMPRESSION_TYPE);
          assertThat(telemetry.ask(old.clientInstanceId()).errorCode()).isZero();
          assertThat(telemetry.push(push(told, "b3"))).isEqualTo(Errors.NONE);
          assertThat(telemetry.received).containsExactly("test: b3");
        });
  }

  @Test
  void onlyAnAcceptedLastPushEndsAClientsPushes() {
    ControlNode.run(
        SettingCatalog.of(TelemetryFeature.SETTINGS),
        node -> {
          Telemetry telemetry = new Telemetry(node);
          telemetry.subscribe("all", "", "a");
          GetTelemetrySubscriptionsResponseData old = telemetry.ask(Uuid.ZERO_UUID);
          telemetry.subscribe("all", "", "*");
          assertThat(telemetry.push(push(old, "1").setTerminating(true)))
              .isEqualTo(Errors.UNKNOWN_SUBSCRIPTION_ID);
          GetTelemetrySubscriptionsResponseData told = telemetry.ask(old.clientInstanceId());
          assertThat(telemetry.push(push(told, "2").setTerminating(true))).isEqualTo(Errors.NONE);
          for (String late : List.of("3", "4")) {
            telemetry.sleepAnInterval();
            assertThat(telemetry.push(push(told, late))).isEqualTo(Errors.INVALID_REQUEST);
          }
        });
  }

  @Test
  void aReservedInstanceIdIsRefusedAtOnce() {
    ControlNode.run(
        SettingCatalog.of(TelemetryFeature.SETTINGS),
        node ->
            assertThat(new Telemetry(node).ask(Uuid.ONE_UUID).errorCode())
                .isEqualTo(Errors.INVALID_REQUEST.code()));
  }

  @Test
  void onlyMetricsOfTheClientsSubscriptionsAreKept() {
    ControlNode.run(
        SettingCatalog.of(TelemetryFeature.SETTINGS),
        node -> {
          Telemetry telemetry = new Telemetry(node);
          telemetry.subscribe("others", "client_id=other", "*");
          assertThat(telemetry.push(push(telemetry.ask(Uuid.ZERO_UUID), "a.x")))
              .isEqualTo(Errors.NONE);

          telemetry.subscribe("all", "", "a.,b.");
          for (String metric : List.of("b.x", "c.x")) {
            assertThat(telemetry.push(push(telemetry.ask(Uuid.ZERO_UUID), metric)))
                .isEqualTo(Errors.NONE);
          }
          assertThat(telemetry.received).containsExactly("test: b.x");
        });
  }

  @Test
  void fewerClientsAreRememberedIfEachHasManyNames() {
    ControlNode.run(
        SettingCatalog.of(TelemetryFeature.SETTINGS),
        node -> {
          Telemetry telemetry = new Telemetry(node);
          List<String> names = IntStream.range(0, 5_000).mapToObj(Integer::toString).toList();
          telemetry.subscribe("many", "", String.join(",", names));
          List<Uuid> clients = new ArrayList<>();
          for (int i = 0; i < 101; i++) {
            clients.add(telemetry.ask(Uuid.ZERO_UUID).clientInstanceId());
          }
          assertThat(Errors.forCode(telemetry.ask(clients.get(1)).errorCode()))
              .isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
          assertThat(telemetry.ask(clients.getFirst()).errorCode()).as("forgotten").isZero();
        });
  }

  @Test
  void badPushesAreRefused() {
    ControlNode.run(
        SettingCatalog.of(TelemetryFeature.SETTINGS),
        node -> {
          Telemetry telemetry = new Telemetry(node);
          telemetry.subscribe("all", "", "*");
          GetTelemetrySubscriptionsResponseData told = telemetry.ask(Uuid.ZERO_UUID);
          assertThat(telemetry.push(push(told, "x").setClientInstanceId(Uuid.ZERO_UUID)))
              .isEqualTo(Errors.INVALID_REQUEST);
          assertThat(telemetry.push(push(told, "x".repeat(MAX_BYTES + 1))))
              .isEqualTo(Errors.TELEMETRY_TOO_LARGE);
          telemetry.sleepAnInterval();
          assertThat(telemetry.push(push(told, MALFORMED))).isEqualTo(Errors.INVALID_RECORD);
          telemetry.sleepAnInterval();
          assertThat(telemetry.push(push(told, "x").setCompressionType(CompressionType.LZ4.id)))
              .isEqualTo(Errors.INVALID_RECORD);
          assertThat(telemetry.received).isEmpty();
        });
  }

  /** A client may send as many of these as it likes. */
  @Test
  void anAddressGetsOneLogLineAboutUnreadableMetrics() {
    ControlNode.run(
        SettingCatalog.of(TelemetryFeature.SETTINGS),
        node -> {
          PushTelemetryHandler pushes = new Telemetry(node).pushes;
          Client client = new FakeCall(0).client();
          InvalidRecordException reason = new InvalidRecordException(MALFORMED);
          assertThat(pushes.rateLimitedLogMessage(client, reason).orElseThrow())
              .endsWith(MALFORMED);
          assertThat(pushes.rateLimitedLogMessage(client, reason)).isEmpty();
        });
  }

  @ParameterizedTest
  @EnumSource
  void whatIsPackedIsUnpackedUpToTheLimit(CompressionType type) {
    ControlNode.run(
        SettingCatalog.of(TelemetryFeature.SETTINGS),
        node -> {
          Telemetry telemetry = new Telemetry(node);
          telemetry.subscribe("all", "", "*");
          GetTelemetrySubscriptionsResponseData told = telemetry.ask(Uuid.ZERO_UUID);
          String most = "x".repeat(MAX_BYTES);
          assertThat(telemetry.push(packed(told, type, most))).isEqualTo(Errors.NONE);
          telemetry.sleepAnInterval();
          assertThat(telemetry.push(packed(told, type, most + "x")))
              .isEqualTo(Errors.TELEMETRY_TOO_LARGE);
          assertThat(telemetry.received).containsExactly("test: " + most);
        });
  }

  private static PushTelemetryRequestData packed(
      GetTelemetrySubscriptionsResponseData told, CompressionType type, String metrics)
      throws Exception {
    ByteBufferOutputStream packed = new ByteBufferOutputStream(2 * MAX_BYTES);
    try (var out = Compression.of(type).build().wrapForOutput(packed, (byte) 2)) {
      out.write(metrics.getBytes(UTF_8));
    }
    return push(told, "").setCompressionType(type.id).setMetrics(packed.buffer().flip());
  }
}
