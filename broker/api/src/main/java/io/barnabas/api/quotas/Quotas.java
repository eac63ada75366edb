package io.barnabas.api.quotas;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.SecurityImage;
import io.barnabas.metadata.security.AppliedQuota;
import io.barnabas.net.Call;
import io.barnabas.world.Clock;
import io.barnabas.world.Memo;
import io.barnabas.world.TokenBuckets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * Finds the quotas of clients in the newest metadata. All connections to this node under one quota
 * share its token bucket. Thread-safe.
 */
public final class Quotas {
  /**
   * The most token buckets. Clients can choose any number of client IDs, so beyond this limit they
   * share one bucket.
   */
  private static final int MAX_BUCKETS = 10_000;

  private static final int MAX_NAME_CHARACTERS = 200;

  private final Clock clock;
  private final ThrottledConnections throttledForRequestTime;
  private final Supplier<ClusterImage> images;
  private final TokenBuckets<Holder> buckets;
  private final QuotaFetchOrder turns = new QuotaFetchOrder();
  private final Memo<SecurityImage, QuotaKey, Optional<Limit>> limits =
      new Memo<>(Quotas::search, QuotaKey::characters);
  private volatile InUse inUse = new InUse(Map.of(), Set.of());

  /**
   * Identifies the clients that share a token bucket: a kind of quota, and a user, a client ID or
   * both.
   */
  private record Holder(QuotaKind kind, Optional<String> user, Optional<String> clientId) {
    static Holder of(QuotaKind kind, AppliedQuota quota) {
      return new Holder(kind, shortened(quota.user()), shortened(quota.clientId()));
    }

    private static Optional<String> shortened(Optional<String> name) {
      return name.map(all -> all.substring(0, Math.min(all.length(), MAX_NAME_CHARACTERS)));
    }
  }

  /**
   * The cache key for a client's quota. The result is cached because every request needs it, and a
   * search tries up to nine entities.
   */
  private record QuotaKey(QuotaKind kind, String user, String clientId)
      implements Comparable<QuotaKey> {
    /**
     * Orders keys by client ID, so that a hash map stays fast even if clients choose IDs with
     * colliding hash codes.
     */
    @Override
    public int compareTo(QuotaKey other) {
      return clientId.compareTo(other.clientId);
    }

    int characters() {
      return user.length() + clientId.length();
    }
  }

  private record Limit(Holder holder, double perSecond) {}

  /**
   * The kinds of quotas that are configured in a metadata image. Requests skip the search for all
   * other kinds.
   */
  private record InUse(Map<ClientQuotaEntity, ?> quotas, Set<QuotaKind> kinds) {}

  /**
   * The usage of one quota during the last seconds.
   *
   * @param user empty if all users share the quota
   * @param clientId empty if all client IDs share the quota
   * @param perSecond the measured rate, in the unit of the quota
   * @param averagePauseMs the average throttle time; 0 if no client was throttled
   */
  public record Usage(
      QuotaKind kind, String user, String clientId, double perSecond, double averagePauseMs) {}

  public Quotas(Clock clock, Supplier<ClusterImage> images) {
    throttledForRequestTime = new ThrottledConnections(clock);
    this.clock = clock;
    this.images = images;
    buckets =
        new TokenBuckets<>(
            clock,
            MAX_BUCKETS,
            holder -> holder.kind().terms(),
            holder -> new Holder(holder.kind(), Optional.empty(), Optional.empty()));
  }

  /**
   * Returns the quota of this kind that applies to the call's client, or empty if there is none.
   */
  public Optional<Quota> find(QuotaKind kind, Call call) {
    SecurityImage security = images.get().security();
    if (!kindsInUse(security).contains(kind)) {
      return Optional.empty();
    }
    return limits
        .get(security, new QuotaKey(kind, call.client().principal().getName(), call.clientId()))
        .map(limit ->
            new Quota(
                clock,
                kind,
                buckets.bucketOf(limit.holder()),
                limit.perSecond(),
                turns,
                call.activity()));
  }

  private static Optional<Limit> search(SecurityImage security, QuotaKey asked) {
    return AppliedQuota.find(security, asked.kind().key(), asked.user(), asked.clientId())
        .map(found -> new Limit(Holder.of(asked.kind(), found), found.value()));
  }

  @SuppressWarnings("ReferenceEquality") // Unchanged parts of images are the same object.
  private Set<QuotaKind> kindsInUse(SecurityImage security) {
    InUse known = inUse;
    if (known.quotas() != security.quotas()) {
      Set<QuotaKind> kinds = EnumSet.noneOf(QuotaKind.class);
      for (Map<String, Double> each : security.quotas().values()) {
        for (QuotaKind kind : QuotaKind.values()) {
          if (each.containsKey(kind.key())) {
            kinds.add(kind);
          }
        }
      }
      known = new InUse(security.quotas(), kinds);
      inUse = known;
    }
    return known.kinds();
  }

  /** Returns the connections that are paused for the quota request_percentage. */
  public ThrottledConnections throttledForRequestTime() {
    return throttledForRequestTime;
  }

  /** The use of each quota that clients have used lately. */
  public List<Usage> usages() {
    long now = clock.nanoTime();
    List<Usage> usages = new ArrayList<>();
    buckets
        .recentlyUsedBuckets()
        .forEach((holder, bucket) ->
            usages.add(
                new Usage(
                    holder.kind(),
                    holder.user().orElse(""),
                    holder.clientId().orElse(""),
                    bucket.perSecond(now),
                    bucket.averagePauseMs(now))));
    return usages;
  }
}
