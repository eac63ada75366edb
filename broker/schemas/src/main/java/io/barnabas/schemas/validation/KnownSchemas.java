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

  /**
   * By subject, when the leader was last asked about an unknown schema without finding it. Used
   * only for topics that count invalid records instead of refusing them.
   */
  private final Map<String, Long> askedNanos = new ConcurrentHashMap<>();

  public KnownSchemas(Clock clock, TopicFollower follower) {
    this.clock = clock;
    this.follower = follower;
  }

  /**
   * Returns whether the subject has the schema according to this node's copy of the registry, which
   * may be a second old. Does not block.
   */
  boolean has(String subject, SchemaName schema) {
    Optional<Snapshot> loaded = follower.loaded();
    return loaded.isPresent() && has(loaded.get(), subject, schema);
  }

  /**
   * Returns whether the subject has the schema, after catching up with the leader of {@code
   * _schemas}. Throws a {@link RestException} if the leader is unavailable.
   */
  boolean hasAfterCatchingUp(String subject, SchemaName schema) {
    return has(follower.confirmedSnapshot(), subject, schema);
  }

  /**
   * Returns whether the subject has a schema that was missing from the local copy, or true if the
   * registry is not loaded. After a miss, the leader is asked at most once a second per subject, so
   * that counting invalid records does not slow a producer.
   */
  boolean mayHave(String subject, SchemaName schema) {
    Long asked = askedNanos.get(subject);
    if (asked == null || clock.nanoTime() - asked >= PAUSE_NANOS) {
      if (follower.loaded().isPresent() && has(follower.recentSnapshot(), subject, schema)) {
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
    return schema.belongsToSubject(subject, state.registry());
  }
}
