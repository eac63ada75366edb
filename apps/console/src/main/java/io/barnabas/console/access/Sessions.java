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

  /** One user cannot displace the sessions of all others. */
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

  /** The least recently used one first. */
  private final SequencedMap<String, Session> byId = new LinkedHashMap<>();

  Sessions(World world) {
    this.world = world;
  }

  /** Returns the new session's id, which cannot be guessed. */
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

  /** The login of a session, which counts as used; empty if there is no such session any more. */
  Optional<Login> use(String id) {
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

  /** As {@link #use}, but the session stays idle. */
  Optional<Login> find(String id) {
    long nowNanos = world.clock().nanoTime();
    return lock.locked(() -> Optional.ofNullable(byId.get(id)))
        .filter(found -> !found.hasExpired(nowNanos))
        .map(Session::login);
  }

  /** Notes that the session's credentials were checked again. */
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
