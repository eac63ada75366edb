package io.barnabas.cluster.telemetry;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.world.Clock;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Tells clients which metrics to push and how often, and refuses other pushes. Thread-safe. */
public final class ClientTelemetry {
  /**
   * The maximum number of clients whose state is kept, as in Apache Kafka. An evicted client is
   * treated as a new one.
   */
  private static final int MAX_INSTANCES = 16_384;

  /**
   * The maximum total number of entries in all clients' lists of subscribed metric names. It limits
   * these lists to 2 MB.
   */
  private static final int MAX_LISTED_NAMES = 500_000;

  private final Clock clock;
  private final Supplier<ClusterImage> image;
  private final ReentrantLock lock = new ReentrantLock();

  // The following fields are guarded by the lock.
  /** The state of each client by instance ID, with the least recently used first. */
  private final Map<Uuid, ClientInstance> instances = new LinkedHashMap<>(16, 0.75f, true);

  private ClusterImage seen;
  private Subscriptions subscriptions;

  public ClientTelemetry(Clock clock, Supplier<ClusterImage> image) {
    this.clock = clock;
    this.image = image;
    seen = image.get();
    subscriptions = Subscriptions.of(seen);
  }

  /**
   * The metrics that a client must push, and how often.
   *
   * @param id the subscription ID. It changes when the metrics or the interval change, and is the
   *     same on all nodes.
   * @param metrics the prefixes of the metric names; a single {@code *} means all metrics
   */
  public record ClientSubscription(int id, List<String> metrics, int intervalMs) {
    /** Whether the subscriptions ask for the metric of this name. */
    public boolean includes(String metric) {
      return metrics.stream()
          .anyMatch(each -> each.equals(Subscriptions.ALL) || metric.startsWith(each));
    }
  }

  /**
   * The properties of a PushTelemetry request that decide whether it is accepted.
   *
   * @param subscriptionId the ID of the subscription that the client is using
   * @param isTerminating whether this is the client's last push
   * @param isCompressionSupported whether this node supports the compression type
   * @param isTooLarge whether the metrics exceed {@code telemetry.max.bytes}
   */
  public record Push(
      int subscriptionId,
      boolean isTerminating,
      boolean isCompressionSupported,
      boolean isTooLarge) {}

  /**
   * The outcome of a GetTelemetrySubscriptions request.
   *
   * @param wanted the client's subscription; meaningful only if there is no error
   */
  public record Response(Errors error, ClientSubscription wanted) {}

  public Response subscribe(PushingClient client) {
    lock.lock();
    try {
      long now = clock.nanoTime();
      ClientInstance instance = getOrCreateInstance(client, now);
      return new Response(instance.onSubscriptionRequest(now), instance.subscription());
    } finally {
      lock.unlock();
    }
  }

  /**
   * The outcome of a push.
   *
   * @param keptNanos for how long the client counts as running
   */
  public record Verdict(Errors error, ClientSubscription wanted, long keptNanos) {}

  public Verdict checkPush(PushingClient client, Push push) {
    lock.lock();
    try {
      long now = clock.nanoTime();
      ClientInstance instance = getOrCreateInstance(client, now);
      return new Verdict(instance.onPush(push, now), instance.subscription(), instance.keptNanos());
    } finally {
      lock.unlock();
    }
  }

  @SuppressWarnings("ReferenceEquality") // Images share what has not changed.
  private ClientInstance getOrCreateInstance(PushingClient client, long now) {
    ClusterImage newest = image.get();
    if (newest.configs() != seen.configs()) {
      Subscriptions present = subscriptions.updatedFrom(newest);
      if (present != subscriptions) {
        // Discard all clients' state, so that none keeps the metric names of old subscriptions in
        // the heap.
        instances.clear();
        subscriptions = present;
      }
    }
    seen = newest;
    ClientInstance known = instances.get(client.instanceId());
    if (known != null) {
      return known;
    }
    evictOldClients(now);
    ClientInstance added = new ClientInstance(subscriptions.of(client), now);
    instances.put(client.instanceId(), added);
    return added;
  }

  /**
   * Evicts the least recently used clients while they have expired, or while there is no space for
   * a new client.
   */
  private void evictOldClients(long now) {
    int most =
        Math.min(MAX_INSTANCES, MAX_LISTED_NAMES / Math.max(1, subscriptions.metricNameCount()));
    Iterator<ClientInstance> oldest = instances.values().iterator();
    while (oldest.hasNext() && (oldest.next().isExpired(now) || instances.size() >= most)) {
      oldest.remove();
    }
  }
}
