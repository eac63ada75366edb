package io.barnabas.cluster.telemetry;

import io.barnabas.api.Handler;
import io.barnabas.control.identity.NewIds;
import io.barnabas.net.Call;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.Randomness;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Handles GetTelemetrySubscriptions: tells a client which metrics to push and how often, and
 * assigns it an instance ID if it has none.
 *
 * <p>Version 0. Kafka requests deltas for its plugins. Barnabas requests cumulative values, because
 * its metrics page needs totals that stay correct after a client has pushed to another node for a
 * while.
 */
final class GetTelemetrySubscriptionsHandler extends Handler<GetTelemetrySubscriptionsRequestData> {
  /**
   * The compression types accepted for pushed metrics, in order of preference. A client uses the
   * first that it supports.
   */
  private static final List<Byte> COMPRESSIONS =
      List.of(
          CompressionType.ZSTD.id,
          CompressionType.LZ4.id,
          CompressionType.GZIP.id,
          CompressionType.SNAPPY.id);

  private final Randomness randomness;
  private final NodeSettings settings;
  private final ClientTelemetry telemetry;

  GetTelemetrySubscriptionsHandler(
      Randomness randomness, NodeSettings settings, ClientTelemetry telemetry) {
    super(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, 0, 0);
    this.randomness = randomness;
    this.settings = settings;
    this.telemetry = telemetry;
  }

  @Override
  public void handle(GetTelemetrySubscriptionsRequestData request, Call call) {
    Uuid id =
        request.clientInstanceId().equals(Uuid.ZERO_UUID)
            ? NewIds.generate(randomness)
            : request.clientInstanceId();
    if (Uuid.RESERVED.contains(id)) {
      call.respond(
          new GetTelemetrySubscriptionsResponseData().setErrorCode(Errors.INVALID_REQUEST.code()));
      return;
    }
    ClientTelemetry.Response outcome = telemetry.subscribe(PushingClient.of(id, call));
    GetTelemetrySubscriptionsResponseData response = new GetTelemetrySubscriptionsResponseData();
    if (outcome.error() == Errors.NONE) {
      response
          .setClientInstanceId(id)
          .setSubscriptionId(outcome.wanted().id())
          .setRequestedMetrics(outcome.wanted().metrics())
          .setAcceptedCompressionTypes(COMPRESSIONS)
          .setPushIntervalMs(outcome.wanted().intervalMs())
          .setTelemetryMaxBytes(settings.get(TelemetryFeature.MAX_BYTES))
          .setDeltaTemporality(false);
    }
    call.respond(response.setErrorCode(outcome.error().code()));
  }
}
