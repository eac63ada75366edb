package io.barnabas.cluster.telemetry;

import io.barnabas.api.Handler;
import io.barnabas.log.batch.Decompression;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.world.Clock;
import io.barnabas.world.RareLog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TelemetryTooLargeException;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles PushTelemetry: passes a client's subscribed metrics to the receiver.
 *
 * <p>Version 0. If the metrics decompress to more than {@code telemetry.max.bytes}, Kafka 4.4.0
 * returns INVALID_RECORD, after which a client never pushes again. Barnabas returns
 * TELEMETRY_TOO_LARGE, after which the client continues.
 */
final class PushTelemetryHandler extends Handler<PushTelemetryRequestData> {
  private static final Logger LOG = LoggerFactory.getLogger(PushTelemetryHandler.class);

  /**
   * Unreadable metrics are logged at most once in this interval for each client address, for up to
   * {@link #MAX_ADDRESSES} addresses.
   */
  private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final int MAX_ADDRESSES = 100;

  private final int maxBytes;
  private final ClientTelemetry telemetry;
  private final ClientMetricsReceiver receiver;
  private final RareLog unreadable;

  /**
   * Creates a handler that passes valid metrics to the receiver.
   *
   * @param maxBytes the maximum size of a push, both before and after decompression
   */
  PushTelemetryHandler(
      Clock clock, int maxBytes, ClientTelemetry telemetry, ClientMetricsReceiver receiver) {
    super(ApiKeys.PUSH_TELEMETRY, 0, 0);
    this.maxBytes = maxBytes;
    this.telemetry = telemetry;
    this.receiver = receiver;
    unreadable = new RareLog(clock, QUIET_NANOS, MAX_ADDRESSES);
  }

  @Override
  public void handle(PushTelemetryRequestData request, Call call) {
    call.respond(new PushTelemetryResponseData().setErrorCode(processPush(request, call).code()));
  }

  private Errors processPush(PushTelemetryRequestData request, Call call) {
    if (Uuid.RESERVED.contains(request.clientInstanceId())) {
      return Errors.INVALID_REQUEST;
    }
    PushingClient client = PushingClient.of(request.clientInstanceId(), call);
    Optional<CompressionType> packing = compression(request.compressionType());
    ClientTelemetry.Verdict verdict =
        telemetry.checkPush(
            client,
            new ClientTelemetry.Push(
                request.subscriptionId(),
                request.terminating(),
                packing.isPresent(),
                request.metrics().remaining() > maxBytes));
    if (verdict.error() != Errors.NONE || packing.isEmpty() || !request.metrics().hasRemaining()) {
      return verdict.error();
    }
    if (verdict.wanted().metrics().isEmpty()) {
      return Errors.NONE;
    }
    try {
      receiver.receive(
          client,
          decompress(packing.get(), request.metrics()),
          verdict.wanted()::includes,
          verdict.keptNanos());
      return Errors.NONE;
    } catch (TelemetryTooLargeException e) {
      return Errors.TELEMETRY_TOO_LARGE;
    } catch (InvalidRecordException e) {
      rateLimitedLogMessage(call.client(), e).ifPresent(LOG::info);
      return Errors.INVALID_RECORD;
    }
  }

  /**
   * Returns the log message for a client's unreadable metrics, or empty if one was logged recently
   * for the same address.
   */
  Optional<String> rateLimitedLogMessage(Client client, InvalidRecordException reason) {
    return unreadable.isDue(client.remoteAddress().getHostString())
        ? Optional.of(
            "A client at %s pushes no more metrics to this node, as they cannot be read: %s"
                .formatted(client.remoteAddress(), reason.getMessage()))
        : Optional.empty();
  }

  private static Optional<CompressionType> compression(byte id) {
    return id < 0 || id > CompressionType.ZSTD.id
        ? Optional.empty()
        : Optional.of(CompressionType.forId(id));
  }

  private ByteBuffer decompress(CompressionType type, ByteBuffer packed) {
    byte[] metrics;
    try (InputStream stream = Decompression.stream(type, packed)) {
      metrics = stream.readNBytes(maxBytes);
      if (metrics.length == maxBytes && stream.read() >= 0) {
        throw new TelemetryTooLargeException("More than %s bytes".formatted(maxBytes));
      }
    } catch (TelemetryTooLargeException e) {
      throw e;
    } catch (IOException | RuntimeException | LinkageError e) {
      throw new InvalidRecordException("they cannot be decompressed with " + type.name, e);
    }
    return ByteBuffer.wrap(metrics);
  }
}
