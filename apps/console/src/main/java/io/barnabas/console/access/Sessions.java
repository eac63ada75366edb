package io.barnabas.console.access;

import io.barnabas.api.login.Login;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * The browsers that have signed in, in this node's memory only. A session holds credentials, whose
 * size the limit of a sign-in's body bounds. Thread-safe.
 */
final class Sessions {
  static final int MAX_SESSIONS = 128;

  /** The most sessions of one user, so that one user cannot evict the sessions of all others. */
  static final int MAX_OF_ONE_USER = 8;

  static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(30);
  static final long LIFETIME_NANOS = TimeUnit.HOURS.toNanos(12);

  private static final int ID_BYTES = 32;

  private record Session(Login login, long beganNanos, long usedNanos) {
    boolean hasExpired(long nowNanos) {
      return nowNanos - beganNanos > LIFETIME_NANOS || nowNanos - usedNanos > IDLE_NANOS;
    }
  }

  private final World world;
  private final Mutex lock = new Mutex();

  /** The sessions by ID, least recently used first. Guarded by the lock. */
  private final SequencedMap<String, Session> byId = new LinkedHashMap<>();

  Sessions(World world) {
    this.world = world;
  }

  /**
   * Creates a session for a signed-in user, evicting an old one if a limit is reached. Returns its
   * random, unguessable ID.
   */
  String begin(Login login) {
    byte[] random = new byte[ID_BYTES];
    world.randomness().nextBytes(random);
    String id = Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    long nowNanos = world.clock().nanoTime();
    return lock.locked(() -> {
      List<String> own =
          byId.entrySet().stream()
              .filter(each -> each.getValue().login().user().equals(login.user()))
              .map(Map.Entry::getKey)
              .toList();
      if (own.size() >= MAX_OF_ONE_USER) {
        byId.remove(own.getFirst());
      } else if (byId.size() >= MAX_SESSIONS) {
        byId.pollFirstEntry();
      }
      byId.put(id, new Session(login, nowNanos, nowNanos));
      return id;
    });
  }

  /**
   * Returns a session's login and resets its idle timer. Returns empty if the session does not
   * exist or has expired.
   */
  Optional<Login> findAndTouch(String id) {
    long nowNanos = world.clock().nanoTime();
    return lock.locked(() -> {
      Session found = byId.remove(id);
      if (found == null || found.hasExpired(nowNanos)) {
        return Optional.empty();
      }
      byId.put(id, new Session(found.login(), found.beganNanos(), nowNanos));
      return Optional.of(found.login());
    });
  }

  /**
   * Returns a session's login without resetting its idle timer. Returns empty if the session does
   * not exist or has expired.
   */
  Optional<Login> find(String id) {
    long nowNanos = world.clock().nanoTime();
    return lock.locked(() -> Optional.ofNullable(byId.get(id)))
        .filter(found -> !found.hasExpired(nowNanos))
        .map(Session::login);
  }

  /**
   * Replaces a session's login after its credentials were verified again, without extending the
   * session.
   */
  void renew(String id, Login login) {
    lock.locked(() ->
        byId.computeIfPresent(id, (_, old) -> new Session(login, old.beganNanos(), old.usedNanos()))
            != null);
  }

  void end(String id) {
    lock.locked(() -> byId.remove(id) != null);
  }

  /** Forgets the credentials of expired sessions. */
  void sweep() {
    long nowNanos = world.clock().nanoTime();
    lock.locked(() -> byId.values().removeIf(each -> each.hasExpired(nowNanos)));
  }
}
