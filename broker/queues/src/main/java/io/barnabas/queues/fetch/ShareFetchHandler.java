package io.barnabas.queues.fetch;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.quotas.Quota;
import io.barnabas.api.quotas.QuotaKind;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.net.Call;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.window.Acquisition;
import io.barnabas.replica.manager.ReplicaLookup;
import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * ShareFetch, versions 1 and 2: acknowledges records, and acquires the next ones. Version 2 has the
 * acquire mode record_limit (KIP-1206), and can renew locks (KIP-1222).
 *
 * <p>The records count against consumer_byte_rate as those of Fetch do. A throttled fetch acquires
 * none, so no lock runs while its member pauses.
 */
public final class ShareFetchHandler extends Handler<ShareFetchRequestData> {
  private static final byte BATCH_OPTIMIZED = 0;
  private static final byte RECORD_LIMIT = 1;

  private final Supplier<ShareFetchContext> node;
  private final Quotas quotas;
  private final int fetchMaxBytes;

  public ShareFetchHandler(Supplier<ShareFetchContext> node, Quotas quotas, int fetchMaxBytes) {
    super(ApiKeys.SHARE_FETCH, 1, 2);
    this.node = node;
    this.quotas = quotas;
    this.fetchMaxBytes = fetchMaxBytes;
  }

  @Override
  public void handle(ShareFetchRequestData request, Call call) {
    ShareFetchContext parts = node.get();
    ShareFetchResponseBuilder response = new ShareFetchResponseBuilder(parts, call);
    ShareSession session;
    try {
      session = session(parts, request, call);
    } catch (ApiException e) {
      refuse(parts, e, request.maxWaitMs(), call);
      return;
    }
    if (request.shareSessionEpoch() == ShareSessions.OPENING_EPOCH) {
      requestedPartitions(request, session).forEach(response::partition);
    }
    long connectionId = call.client().connectionId();
    Optional<Quota> quota =
        quotas.find(QuotaKind.FETCH, call).filter(_ -> request.maxRecords() > 0);
    long owedNanos = quota.map(each -> each.claimTurn(connectionId)).orElse(0L);
    boolean closes = request.shareSessionEpoch() == ShareSessions.CLOSING_EPOCH;
    int allowedBytes =
        closes || owedNanos > 0
            ? 0
            : quota.map(each -> (int) Math.ceil(each.perSecond())).orElse(fetchMaxBytes);
    RecordSearch search =
        new RecordSearch(parts, session, call, limitsOf(request, allowedBytes), response);
    search.openPartitions();
    Acknowledgements acknowledgements = acknowledge(parts, request, session, call);
    search.requestConfirmations();
    if (closes) {
      parts.sessions().close(session);
    }
    parts.respondLater(
        call,
        () -> {
          acknowledgements.await().forEach(response::addAcknowledgeResult);
          search.run();
          long pauseNanos =
              quota
                  .map(each -> charge(each, connectionId, owedNanos, response.sizeBytes()))
                  .orElse(0L);
          if (pauseNanos > 0) {
            call.pauseReadingFor(pauseNanos);
          }
          return response
              .build(session.lockDurationMs())
              .setThrottleTimeMs((int) TimeUnit.NANOSECONDS.toMillis(pauseNanos));
        });
  }

  /**
   * Charges a response's bytes to the client's quota, and returns the throttle time in nanoseconds.
   * Only a fetch that was already throttled is paused; the bytes charged now delay the next fetch.
   */
  private static long charge(Quota quota, long connectionId, long owedNanos, int bytes) {
    if (owedNanos > 0) {
      return quota.pause(owedNanos);
    }
    long _ = quota.takeInTurn(connectionId, bytes);
    return 0;
  }

  private static ShareSession session(
      ShareFetchContext parts, ShareFetchRequestData request, Call call) {
    ShareSessions sessions = parts.sessions();
    ShareSession.Key key =
        sessions.authorizedSessionKey(request.groupId(), request.memberId(), call);
    check(request);
    awaitAdded(parts, request, call);
    int epoch = request.shareSessionEpoch();
    ShareSession session =
        epoch == ShareSessions.OPENING_EPOCH
            ? sessions.open(key, call.client().connectionId())
            : sessions.continueSession(key, epoch);
    List<SharePartitionKey> forgotten = new ArrayList<>();
    request
        .forgottenTopicsData()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(each -> forgotten.add(session.keyOf(topic.topicId(), each))));
    if (call.access().mayWait()) {
      // The request keeps an authorizer plug-in's verdicts, so it is not asked under the session's
      // lock.
      requestedPartitions(request, session).forEach(each -> parts.isReadable(each, call));
    }
    if (epoch != ShareSessions.CLOSING_EPOCH
        && !session.update(
            requestedPartitions(request, session),
            forgotten,
            each -> parts.isReadable(each, call))) {
      sessions.close(session);
      throw Errors.SHARE_SESSION_LIMIT_REACHED.exception(
          "The broker's heap has no space for this share session.");
    }
    return session;
  }

  /**
   * Waits briefly for this node to open the replicas of the partitions that a request adds to its
   * session, which are those listed without acknowledgements.
   */
  private static void awaitAdded(
      ShareFetchContext parts, ShareFetchRequestData request, Call call) {
    ReplicaLookup lookup =
        parts.replicas().lookup(call.client().hasConnection(), call::recordRemoteWait);
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        if (partition.acknowledgementBatches().isEmpty()) {
          boolean _ = lookup.awaitOpen(topic.topicId(), partition.partitionIndex());
        }
      }
    }
  }

  private static void check(ShareFetchRequestData request) {
    if (request.shareAcquireMode() != BATCH_OPTIMIZED
        && request.shareAcquireMode() != RECORD_LIMIT) {
      throw new InvalidRequestException(
          "There is no acquire mode %s.".formatted(request.shareAcquireMode()));
    }
    if (request.isRenewAck()
        && (request.maxBytes() != 0
            || request.minBytes() != 0
            || request.maxRecords() != 0
            || request.maxWaitMs() != 0)) {
      throw new InvalidRequestException(
          "With IsRenewAck, MaxBytes, MinBytes, MaxRecords and MaxWaitMs must be 0.");
    }
    if (request.shareSessionEpoch() == ShareSessions.OPENING_EPOCH
        && request.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .anyMatch(each -> !each.acknowledgementBatches().isEmpty())) {
      throw new InvalidRequestException(
          "A request that opens a share session cannot acknowledge records.");
    }
  }

  private static List<SharePartitionKey> requestedPartitions(
      ShareFetchRequestData request, ShareSession session) {
    List<SharePartitionKey> keys = new ArrayList<>();
    request
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(each -> keys.add(session.keyOf(topic.topicId(), each.partitionIndex()))));
    return keys;
  }

  private RecordSearch.FetchLimitsOfRequest limitsOf(
      ShareFetchRequestData request, int allowedBytes) {
    int maxBytes = Math.clamp(request.maxBytes(), 0, Math.min(allowedBytes, fetchMaxBytes));
    return new RecordSearch.FetchLimitsOfRequest(
        new Acquisition.Limits(
            request.maxRecords(),
            request.shareAcquireMode() == BATCH_OPTIMIZED,
            request.batchSize()),
        Math.min(request.minBytes(), maxBytes),
        maxBytes,
        Math.max(0, request.maxWaitMs()));
  }

  private static Acknowledgements acknowledge(
      ShareFetchContext parts, ShareFetchRequestData request, ShareSession session, Call call) {
    Acknowledgements acknowledgements =
        new Acknowledgements(parts, session.key().member(), call, request.isRenewAck());
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        if (!partition.acknowledgementBatches().isEmpty()) {
          acknowledgements.apply(
              session.keyOf(topic.topicId(), partition.partitionIndex()),
              partition.acknowledgementBatches().stream()
                  .map(each ->
                      new Acknowledgements.Batch(
                          each.firstOffset(), each.lastOffset(), each.acknowledgeTypes()))
                  .toList());
        }
      }
    }
    return acknowledgements;
  }

  /**
   * Responds to a ShareFetch with a top-level error. SHARE_SESSION_LIMIT_REACHED is delayed by the
   * request's maximum wait, because the client would retry at once.
   */
  private static void refuse(
      ShareFetchContext parts, ApiException reason, int maxWaitMs, Call call) {
    Errors error = Errors.forException(reason);
    var response =
        new ShareFetchResponseData()
            .setErrorCode(error.code())
            .setErrorMessage(reason.getMessage());
    if (error != Errors.SHARE_SESSION_LIMIT_REACHED) {
      call.respond(response);
      return;
    }
    CompletableFuture<ApiMessage> later = new CompletableFuture<>();
    Clock.Timer timer =
        parts
            .context()
            .world()
            .clock()
            .schedule(TimeUnit.MILLISECONDS.toNanos(maxWaitMs), () -> later.complete(response));
    call.onDisconnect(timer::cancel);
    call.onDrain(() -> later.complete(response));
    Futures.respond(call, later);
  }
}
