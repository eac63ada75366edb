package io.barnabas.net.server;

import io.barnabas.net.ClientActivity;
import io.barnabas.world.Counters;
import io.barnabas.world.Durations;
import io.barnabas.world.World;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Counts the requests of all clients: {@code requests[API, version]}, {@code refused-requests[API]}
 * for those that were not admitted, and {@code request-time[API]} from a request's last byte to its
 * response's first byte. Within that, {@code request-local-time[API]} ends with the handler, and
 * {@code answer-queue-time[API]} begins when the response is ready. {@code
 * request-remote-time[API]} is the rest: the wait for disks, other nodes and records. Fetch also
 * has the times of {@code FetchConsumer} and {@code FetchFollower}, as in Kafka. Thread-safe.
 */
final class RequestCounters {
  private final World world;

  /** The counters by API number, each made with its API's first request. */
  private final AtomicReferenceArray<OfApi> all = new AtomicReferenceArray<>(highestApiKey() + 1);

  private final Times ofConsumers;
  private final Times ofFollowers;
  private final SampledTimes sampled;

  RequestCounters(World world) {
    this.world = world;
    ofConsumers = new Times(world.counters(), "FetchConsumer");
    ofFollowers = new Times(world.counters(), "FetchFollower");
    sampled = new SampledTimes(world, all.length());
  }

  /** Counts a connection whose SASL authentication or TLS handshake has failed. */
  void countFailedAuthentication(String listener) {
    world.counters().count("failed-authentications", listener).increment();
  }

  SampledTimes sampled() {
    return sampled;
  }

  private static int highestApiKey() {
    int highest = 0;
    for (ApiKeys api : ApiKeys.values()) {
      highest = Math.max(highest, api.id);
    }
    return highest;
  }

  /**
   * The latency metrics of one kind of request: the total time, and its local, remote and response
   * queue parts.
   */
  private static final class Times {
    private final Durations all;
    private final Durations local;
    private final Durations remote;
    private final Durations queued;

    Times(Counters counters, String kind) {
      all = counters.durations("request-time", kind);
      local = counters.durations("request-local-time", kind);
      remote = counters.durations("request-remote-time", kind);
      queued = counters.durations("answer-queue-time", kind);
    }

    void add(long nanos, long localNanos, long queuedNanos) {
      all.add(nanos);
      local.add(localNanos);
      remote.add(nanos - localNanos - queuedNanos);
      queued.add(queuedNanos);
    }
  }

  private static final class OfApi {
    private final LongAdder[] byVersion;
    private final LongAdder refused;
    private final Times times;
    private final ResponseErrors errors;

    OfApi(Counters counters, ApiKeys api) {
      byVersion = new LongAdder[api.latestVersion(true) + 1];
      for (int i = 0; i < byVersion.length; i++) {
        byVersion[i] = counters.count("requests", api.name, String.valueOf(i));
      }
      refused = counters.count("refused-requests", api.name);
      times = new Times(counters, api.name);
      errors = new ResponseErrors(counters, api);
    }
  }

  private OfApi countersOf(ApiKeys api) {
    OfApi known = all.get(api.id);
    if (known == null) {
      // Two threads may both create this object. That is harmless, because both refer to the same
      // counters.
      known = new OfApi(world.counters(), api);
      all.set(api.id, known);
    }
    return known;
  }

  void countRequest(ApiKeys api, short version) {
    countersOf(api).byVersion[version].increment();
  }

  void countRefusal(ApiKeys api) {
    countersOf(api).refused.increment();
  }

  void countErrors(ApiKeys api, ApiMessage response, ClientActivity client) {
    countersOf(api).errors.count(response, client);
  }

  long nanoTime() {
    return world.clock().nanoTime();
  }

  /**
   * Adds the times of a request, whose response is about to be sent, to the latency metrics.
   *
   * @param handledNanos when the handler returned; {@code receivedNanos} if it has not yet
   * @param readyNanos when the handler gave the response
   * @return the current time in nanoseconds
   */
  long recordRequestTimes(
      ApiKeys api, boolean isOfFollower, long receivedNanos, long handledNanos, long readyNanos) {
    long now = nanoTime();
    long nanos = now - receivedNanos;
    long queuedNanos = Math.min(now - readyNanos, now - handledNanos);
    long localNanos =
        handledNanos == receivedNanos ? nanos - queuedNanos : handledNanos - receivedNanos;
    countersOf(api).times.add(nanos, localNanos, queuedNanos);
    if (api == ApiKeys.FETCH) {
      (isOfFollower ? ofFollowers : ofConsumers).add(nanos, localNanos, queuedNanos);
    }
    return now;
  }
}
