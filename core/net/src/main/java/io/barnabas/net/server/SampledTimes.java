package io.barnabas.net.server;

import io.barnabas.net.memory.HeavyRequests;
import io.barnabas.world.Clock;
import io.barnabas.world.Durations;
import io.barnabas.world.World;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Counts two times of some requests: {@code request-queue-time[API]} is the wait in {@link
 * HeavyRequests}, and {@code answer-send-time[API]} lasts from a response's first byte until the
 * connection has taken its last. The other requests cost no reading of the clock and no write to
 * shared memory. Fetch also has the times of {@code FetchConsumer} and {@code FetchFollower}.
 * Thread-safe.
 */
final class SampledTimes {
  /** The least time between two samples of one kind of requests. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * A special due time that means that no sample was taken yet, so that the first is due
   * immediately.
   */
  private static final long AT_ONCE = Long.MIN_VALUE;

  private final World world;

  /**
   * The sampled metrics of each API, indexed by API key. An entry is created with its API's first
   * response.
   */
  private final AtomicReferenceArray<Kind> byApi;

  private final Kind ofConsumers;
  private final Kind ofFollowers;

  SampledTimes(World world, int apiNumbers) {
    this.world = world;
    byApi = new AtomicReferenceArray<>(apiNumbers);
    ofConsumers = new Kind(world, "FetchConsumer");
    ofFollowers = new Kind(world, "FetchFollower");
  }

  private static final class Kind {
    private final Durations queued;
    private final Durations sent;

    /**
     * The earliest time for the next sample of this kind of request. Updates are not atomic, so two
     * threads may both take a sample.
     */
    private volatile long dueNanos = AT_ONCE;

    Kind(World world, String name) {
      queued = world.counters().durations("request-queue-time", name);
      sent = world.counters().durations("answer-send-time", name);
    }

    void add(long queuedNanos, long sentNanos) {
      queued.add(queuedNanos);
      sent.add(sentNanos);
    }
  }

  /** The running measurement of how long one response takes to send. */
  static final class Sample {
    private final Clock clock;
    private final Kind kind;
    private final Kind ofApi;
    private final long queuedNanos;
    private final long beganNanos;

    private Sample(Clock clock, Kind kind, Kind ofApi, long queuedNanos) {
      this.clock = clock;
      this.kind = kind;
      this.ofApi = ofApi;
      this.queuedNanos = queuedNanos;
      beganNanos = clock.nanoTime();
    }

    /** Called once the connection has taken the response's last byte. */
    void recordSent() {
      long sentNanos = clock.nanoTime() - beganNanos;
      kind.add(queuedNanos, sentNanos);
      if (ofApi != kind) {
        ofApi.add(queuedNanos, sentNanos);
      }
    }
  }

  /**
   * Begins to measure a response that is about to be written. Returns null if no sample is due.
   *
   * @param readyNanos when the handler gave the response
   * @param queuedNanos how long the request waited before it was parsed
   */
  @Nullable Sample beginSampleIfDue(
      ApiKeys api, boolean isOfFollower, long readyNanos, long queuedNanos) {
    Kind kind = api != ApiKeys.FETCH ? metricsOf(api) : isOfFollower ? ofFollowers : ofConsumers;
    long dueNanos = kind.dueNanos;
    if (dueNanos != AT_ONCE && readyNanos - dueNanos < 0) {
      return null;
    }
    kind.dueNanos = readyNanos + PAUSE_NANOS;
    return new Sample(world.clock(), kind, metricsOf(api), queuedNanos);
  }

  private Kind metricsOf(ApiKeys api) {
    Kind known = byApi.get(api.id);
    if (known == null) {
      // Two threads may both create this object. That is harmless, because both refer to the same
      // counters.
      known = new Kind(world, api.name);
      byApi.set(api.id, known);
    }
    return known;
  }
}
