package io.barnabas.queues.fetch;

import io.barnabas.net.Call;
import io.barnabas.queues.partition.Delivery;
import io.barnabas.queues.partition.FetchClaim;
import io.barnabas.queues.partition.SharePartition;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.window.Acquisition;
import io.barnabas.world.Clock;
import io.barnabas.world.Signal;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;

/**
 * Finds records for one ShareFetch request. It joins the queue of waiting fetches at each partition
 * of its session, until one delivers records or the wait ends. Used by one thread at a time.
 */
final class RecordSearch {
  /**
   * How long beyond its MaxWaitMs a fetch may wait for the state write that lets it acquire
   * records. Otherwise a fetch with a short wait would never get any.
   */
  private static final long CONFIRMATION_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The record, byte and wait limits of a ShareFetch request. */
  record FetchLimitsOfRequest(
      Acquisition.Limits records, int minBytes, int maxBytes, int maxWaitMs) {}

  private final ShareFetchContext parts;
  private final ShareSession session;
  private final Call call;
  private final FetchLimitsOfRequest wanted;
  private final ShareFetchResponseBuilder response;
  private final Clock clock;
  private final Signal signal;
  private final long deadlineNanos;
  private final Map<SharePartitionKey, FetchClaim> claims = new LinkedHashMap<>();
  private final Set<SharePartitionKey> reloaded = new HashSet<>();
  private boolean hasError;

  RecordSearch(
      ShareFetchContext parts,
      ShareSession session,
      Call call,
      FetchLimitsOfRequest wanted,
      ShareFetchResponseBuilder response) {
    this.parts = parts;
    this.session = session;
    this.call = call;
    this.wanted = wanted;
    this.response = response;
    clock = parts.context().world().clock();
    signal = new Signal(parts.context().world());
    deadlineNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(wanted.maxWaitMs());
  }

  /**
   * Opens the session's share partitions and creates this fetch's claim on each. It must run before
   * the request's acknowledgements are applied, so that their state writes also confirm the claims.
   */
  void openPartitions() {
    List<SharePartitionKey> keys = session.beginFetch(signal);
    call.onDisconnect(signal::close);
    call.onDrain(signal::close);
    if (wanted.records().maxRecords() > 0 && wanted.maxBytes() > 0) {
      keys.forEach(this::open);
    } else {
      signal.close();
    }
    if (keys.isEmpty()) {
      signal.close();
    }
  }

  /**
   * Requests the leadership-confirming state write for as many partitions as have enough available
   * records to fill the response.
   */
  void requestConfirmations() {
    long missing = wanted.records().maxRecords();
    for (FetchClaim claim : claims.values()) {
      long found = missing > 0 ? claim.partition().acquirableRecords() : 0;
      if (found > 0) {
        claim.requestConfirmation();
        missing -= found;
      }
    }
  }

  /** Adds records and errors to the response, and waits for them as long as the client allows. */
  void run() {
    parts.waitingFetches().increment();
    try {
      // Waits for all partitions' confirmations first. Otherwise the partition whose records the
      // member has just acknowledged would always be served first.
      claims.values().forEach(FetchClaim::awaitConfirmation);
      awaitMinBytes();
      claims.values().forEach(FetchClaim::joinWaitQueue);
      while (!signal.isClosed()) {
        List.copyOf(claims.values()).forEach(this::tryAcquireFrom);
        long pauseNanos = pauseNanos();
        if (response.records() > 0 || hasError || pauseNanos <= 0) {
          return;
        }
        boolean _ = signal.pause(pauseNanos);
      }
    } catch (RuntimeException e) {
      response.discard();
      throw e;
    } finally {
      claims.values().forEach(FetchClaim::close);
      parts.waitingFetches().decrement();
    }
  }

  private long pauseNanos() {
    long leftNanos = deadlineNanos - clock.nanoTime();
    if (leftNanos > 0 || leftNanos < -CONFIRMATION_NANOS) {
      return leftNanos;
    }
    return claims.values().stream().anyMatch(FetchClaim::awaitsConfirmation) ? POLL_NANOS : 0;
  }

  /**
   * Waits until the partitions have the request's MinBytes available, or its deadline passes. The
   * fetch does not join the queues of waiting fetches yet, where it would block those that ask for
   * less.
   */
  private void awaitMinBytes() {
    long beganNanos = clock.nanoTime();
    while (wanted.minBytes() > 1 && !hasError && !signal.isClosed()) {
      long bytes = 0;
      for (FetchClaim claim : claims.values()) {
        bytes +=
            claim.partition().unloadReason().isPresent()
                ? wanted.minBytes()
                : claim.partition().acquirableBytes();
      }
      long leftNanos = deadlineNanos - clock.nanoTime();
      if (bytes >= wanted.minBytes() || leftNanos <= 0) {
        return;
      }
      long pauseNanos = Math.max(POLL_NANOS, (clock.nanoTime() - beganNanos) / 2);
      boolean _ = signal.pause(Math.min(leftNanos, pauseNanos));
    }
  }

  private Optional<FetchClaim> open(SharePartitionKey key) {
    try {
      String _ = parts.readableTopic(key, call);
      SharePartition partition = parts.partitions().open(key);
      FetchClaim claim = partition.newClaim(signal);
      claims.put(key, claim);
      if (session.join(partition)) {
        // Loads the state, or discovers that the offsets were reset while the group was empty.
        claim.requestConfirmation();
      }
      return Optional.of(claim);
    } catch (ApiException e) {
      fail(key, e);
      return Optional.empty();
    }
  }

  private void tryAcquireFrom(FetchClaim claim) {
    SharePartitionKey key = claim.partition().key();
    try {
      String topic = parts.readableTopic(key, call);
      Optional<ApiException> ended = claim.partition().unloadReason();
      if (ended.isEmpty()) {
        acquire(claim).ifPresent(delivery -> response.addDelivery(key, topic, delivery));
      } else if (ended.get() instanceof NotLeaderOrFollowerException && reloaded.add(key)) {
        // This broker may still lead, with another leader epoch or state epoch.
        claim.close();
        open(key).ifPresent(FetchClaim::joinWaitQueue);
        signal.wake();
      } else {
        fail(key, ended.get());
      }
    } catch (ApiException e) {
      fail(key, e);
    }
  }

  private Optional<Delivery> acquire(FetchClaim claim) {
    Acquisition.Limits records = wanted.records().remainingAfter(response.records());
    int bytes = wanted.maxBytes() - response.sizeBytes();
    return response.isComplete() || records.maxRecords() <= 0 || bytes <= 0
        ? Optional.empty()
        : claim.acquire(session.key().member(), records, bytes, response.records() == 0);
  }

  private void fail(SharePartitionKey key, ApiException failure) {
    response.addError(key, failure);
    Optional.ofNullable(claims.remove(key)).ifPresent(FetchClaim::close);
    // These errors do not end the wait, because clients would refetch at once while the heap, a
    // batch or a disk is still missing.
    hasError |=
        !(failure instanceof ReplicaNotAvailableException
            || failure instanceof KafkaStorageException);
  }
}
