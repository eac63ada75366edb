package io.barnabas.schemas.validation;

import io.barnabas.schemas.topic.Snapshot;
import io.barnabas.schemas.topic.TopicFollower;
import io.barnabas.world.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tells whether a subject has a schema. Only a miss asks the leader of {@code _schemas}.
 * Thread-safe.
 */
public final class KnownSchemas {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int MAX_SUBJECTS = 1_000;

  private final Clock clock;
  private final TopicFollower follower;

  /** When asking the leader last did not help, for subjects whose misses are only counted. */
  private final Map<String, Long> askedNanos = new ConcurrentHashMap<>();

  public KnownSchemas(Clock clock, TopicFollower follower) {
    this.clock = clock;
    this.follower = follower;
  }

  /** By this node's copy, which may be a second old. Never waits. */
  boolean has(String subject, SchemaName schema) {
    Optional<Snapshot> loaded = follower.loaded();
    return loaded.isPresent() && has(loaded.get(), subject, schema);
  }

  /** The certain response. Throws a {@link RestException} if there is none now. */
  boolean confirms(String subject, SchemaName schema) {
    return has(follower.confirmed(), subject, schema);
  }

  /**
   * Asks at most once a second while that does not help, so that counting does not slow a producer.
   *
   * @return true also if the registry cannot tell
   */
  boolean mayHave(String subject, SchemaName schema) {
    Long asked = askedNanos.get(subject);
    if (asked == null || clock.nanoTime() - asked >= PAUSE_NANOS) {
      if (follower.loaded().isPresent() && has(follower.recent(), subject, schema)) {
        return true;
      }
      if (askedNanos.size() >= MAX_SUBJECTS) {
        askedNanos.clear();
      }
      askedNanos.put(subject, clock.nanoTime());
    }
    return follower.loaded().isEmpty();
  }

  private static boolean has(Snapshot state, String subject, SchemaName schema) {
    return schema.isOf(subject, state.registry());
  }
}
