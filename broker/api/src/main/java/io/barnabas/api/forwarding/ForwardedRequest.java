package io.barnabas.api.forwarding;

import io.barnabas.api.Futures;
import io.barnabas.api.forwarding.Forwarder.Way;
import io.barnabas.control.ActiveController.Destination;
import io.barnabas.control.FutureFailures;
import io.barnabas.net.Access;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Client;
import io.barnabas.net.peers.NotSentException;
import io.barnabas.net.peers.PeerVersions;
import io.barnabas.net.peers.Peers;
import io.barnabas.net.server.EnclosedRequest;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.world.Clock;
import io.barnabas.world.concurrent.Defects;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request that is being forwarded to the active controller. It has one attempt under way at a
 * time, and retries until its timeout.
 */
final class ForwardedRequest {
  private static final Logger LOG = LoggerFactory.getLogger(ForwardedRequest.class);

  private static final short ENVELOPE_VERSION = 0;

  /** The pause between two attempts to reach the active controller. */
  private static final long PAUSE_NANOS = 50_000_000;

  /** The timeout for requests that carry none. It equals the default of Kafka's clients. */
  private static final int DEFAULT_TIMEOUT_MS = 30_000;

  /**
   * The shortest timeout. Even a request with a timeout of 0 waits this long for the controller, so
   * that a refusal is reported as such instead of as an unknown outcome.
   */
  private static final int MIN_TIMEOUT_MS = 1_000;

  private final Forwarder forwarder;
  private final ApiHandler<?> handler;
  private final EnclosedRequest request;
  private final Client client;
  private final Access access;
  private final Way way;
  private final long deadlineNanos;
  private final CompletableFuture<ApiMessage> response = new CompletableFuture<>();
  private @Nullable ByteBuffer enclosed;
  private short enclosedVersion;

  ForwardedRequest(
      Forwarder forwarder,
      ApiHandler<?> handler,
      EnclosedRequest request,
      Client client,
      Access access,
      Way way) {
    this.forwarder = forwarder;
    this.handler = handler;
    this.request = request;
    this.client = client;
    this.access = access;
    this.way = way;
    deadlineNanos =
        forwarder.world().clock().nanoTime()
            + TimeUnit.MILLISECONDS.toNanos(timeoutMs(request.message()));
  }

  CompletableFuture<ApiMessage> response() {
    return response;
  }

  void start() {
    attempt(true);
  }

  private void attempt(boolean first) {
    if (!first && TimeUnit.NANOSECONDS.toMillis(leftNanos()) <= 0) {
      refuse(Errors.REQUEST_TIMED_OUT);
      return;
    }
    try {
      switch (forwarder.destination()) {
        case Destination.Here() -> executeLocally();
        case Destination.There(InetSocketAddress address) -> sendToController(address);
        case Destination.Unknown() -> retryAfterPause();
      }
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      // This is a bug. The connection is closed, as after any exception of a handler.
      response.completeExceptionally(e);
    }
  }

  private long leftNanos() {
    return deadlineNanos - forwarder.world().clock().nanoTime();
  }

  private void retryAfterPause() {
    Clock.Timer _ =
        forwarder
            .world()
            .clock()
            .schedule(
                Math.clamp(leftNanos(), 0, PAUSE_NANOS),
                // Retry on a new thread, because a slow handler would delay all timers.
                () ->
                    forwarder
                        .world()
                        .threads()
                        .startVirtual("barnabas-forward", () -> attempt(false)));
  }

  private void refuse(Errors error) {
    try {
      response.complete(EnvelopeResponses.refusal(request, error));
    } catch (IllegalArgumentException | KafkaException e) {
      // Kafka's library cannot build an error response for invalid values, so the connection is
      // closed.
      response.completeExceptionally(e);
    }
  }

  private void executeLocally() {
    CompletableFuture<ApiMessage> _ =
        Forwarder.executeLocally(handler, request, client, access)
            .whenComplete((message, failure) ->
                runOrRespondWithError(() -> {
                  if (message == null) {
                    response.completeExceptionally(failure);
                  } else {
                    finishUnlessNotController(message);
                  }
                }));
  }

  /**
   * Runs a step that processes the controller's response. An exception, which the future would
   * swallow, is logged and becomes UNKNOWN_SERVER_ERROR.
   */
  private void runOrRespondWithError(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      LOG.error("The active controller's answer to {} cannot be used", request.api(), e);
      refuse(Errors.UNKNOWN_SERVER_ERROR);
    }
  }

  private void finishUnlessNotController(ApiMessage message) {
    if (leftNanos() > 0
        && EnvelopeResponses.saysNotController(message, request.api(), request.version())) {
      retryAfterPause();
    } else {
      response.complete(message);
    }
  }

  private void sendToController(InetSocketAddress address) {
    Peers peers = forwarder.peers(request.api(), way);
    CompletableFuture<ApiMessage> reply =
        way == Way.DIRECT
            ? peers.send(address, request.api(), request.version(), request.message(), leftMs())
            : limitToDeadline(peers.versions(address))
                .thenCompose(versions ->
                    peers.send(
                        address, ApiKeys.ENVELOPE, ENVELOPE_VERSION, envelope(versions), leftMs()));
    CompletableFuture<ApiMessage> _ =
        reply.whenComplete((message, failure) ->
            runOrRespondWithError(() -> {
              if (message instanceof EnvelopeResponseData opened) {
                onEnvelopeResponse(opened);
              } else if (message != null) {
                finishUnlessNotController(message);
              } else {
                onSendFailure(failure);
              }
            }));
  }

  /**
   * Returns a future with the outcome of the given one, which fails as not sent if the request's
   * deadline passes first.
   */
  private <T> CompletableFuture<T> limitToDeadline(CompletableFuture<T> other) {
    return Futures.within(
        forwarder.world().clock(),
        leftNanos(),
        other,
        () -> new NotSentException("The active controller did not answer in time"));
  }

  private int leftMs() {
    long leftMs = TimeUnit.NANOSECONDS.toMillis(leftNanos());
    return Math.toIntExact(Math.clamp(leftMs, 1, Integer.MAX_VALUE));
  }

  /**
   * Builds the Envelope, with the request in the newest version that the active controller also
   * supports, because the two nodes may run different releases.
   *
   * @throws UnsupportedVersionException if no common version can express the request
   */
  private EnvelopeRequestData envelope(PeerVersions versions) {
    short known = versions.newestCommonVersion(request.api(), request.version());
    ByteBuffer bytes = enclosed;
    if (bytes == null || known != enclosedVersion) {
      bytes = request.write(known);
      enclosed = bytes;
      enclosedVersion = known;
    }
    var envelope = new EnvelopeRequestData();
    client
        .built()
        .ifPresent(built -> TaggedField.BUILT_PRINCIPAL.put(envelope, built.serialized().get()));
    return envelope
        .setRequestData(bytes.duplicate())
        .setRequestPrincipal(Principals.write(client.principal()))
        .setClientHostAddress(Principals.address(client.remoteAddress()));
  }

  private void onSendFailure(Throwable failure) {
    Throwable cause = FutureFailures.cause(failure);
    if (cause instanceof NotSentException) {
      retryAfterPause();
    } else if (cause instanceof UnsupportedVersionException) {
      LOG.warn("A client's {} cannot be forwarded: {}", request.api(), cause.getMessage());
      refuse(Errors.UNSUPPORTED_VERSION);
    } else {
      LOG.debug("The outcome of a request to the active controller is unknown", cause);
      refuse(Errors.REQUEST_TIMED_OUT);
    }
  }

  private void onEnvelopeResponse(EnvelopeResponseData envelope) {
    Errors error = Errors.forCode(envelope.errorCode());
    if (error == Errors.NOT_CONTROLLER) {
      retryAfterPause();
    } else if (error != Errors.NONE) {
      LOG.warn("The active controller refused a client's {}: {}", request.api(), error);
      refuse(Errors.UNKNOWN_SERVER_ERROR);
    } else {
      ApiMessage message =
          EnvelopeResponses.unwrapResponse(envelope, request.api(), enclosedVersion);
      respondWhenImageArrives(message, EnvelopeResponses.imageVersion(envelope).orElse(0));
    }
  }

  /**
   * Responds once this node's metadata image has reached the given version, so that the client can
   * read its own change from this node.
   */
  private void respondWhenImageArrives(ApiMessage message, long imageVersion) {
    Clock.Timer timer =
        forwarder
            .world()
            .clock()
            .schedule(Math.max(0, leftNanos()), () -> refuse(Errors.REQUEST_TIMED_OUT));
    CompletableFuture<Void> _ =
        forwarder
            .controller()
            .awaitVersion(imageVersion)
            .whenComplete((seen, failure) -> {
              timer.cancel();
              if (failure == null) {
                response.complete(message);
              } else {
                refuse(Errors.REQUEST_TIMED_OUT);
              }
            });
  }

  private static int timeoutMs(ApiMessage request) {
    int said =
        switch (request) {
          case CreateTopicsRequestData create -> create.timeoutMs();
          case DeleteTopicsRequestData delete -> delete.timeoutMs();
          case CreatePartitionsRequestData create -> create.timeoutMs();
          case ElectLeadersRequestData elect -> elect.timeoutMs();
          case AlterPartitionReassignmentsRequestData alter -> alter.timeoutMs();
          case UpdateFeaturesRequestData update -> update.timeoutMs();
          default -> DEFAULT_TIMEOUT_MS;
        };
    return Math.max(MIN_TIMEOUT_MS, said);
  }
}
