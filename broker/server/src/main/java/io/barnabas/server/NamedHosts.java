package io.barnabas.server;

import io.barnabas.net.ConnectionRateLimits;
import io.barnabas.server.tasks.ServerDeclarations;
import io.barnabas.world.Clock;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the host names in max.connections.per.ip.overrides on a background thread, because DNS
 * can be slow. Until its name is resolved, a host has the default limit. Names that fail to resolve
 * are retried every minute. Thread-safe.
 */
final class NamedHosts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NamedHosts.class);
  private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final World world;
  private final Consumer<ConnectionRateLimits> target;
  private final Monitor monitor;

  // All mutable fields below are guarded by monitor.
  private final Map<String, List<String>> found = new HashMap<>();

  /** The host names whose last lookup has failed. */
  private final Set<String> missing = new HashSet<>();

  private ConnectionRateLimits limits = ConnectionRateLimits.NONE;
  private boolean looking;
  private boolean closed;
  private Clock.@Nullable Timer again;

  /**
   * Creates a resolver without any limits.
   *
   * @param target receives the limits, with resolved addresses added for the names; must not block
   */
  NamedHosts(World world, Consumer<ConnectionRateLimits> target) {
    this.world = world;
    this.target = target;
    monitor = world.threads().newMonitor();
  }

  /**
   * Sets new connection limits. They are passed to the target at once, and again whenever one of
   * their host names is resolved. Never blocks.
   */
  void setLimits(ConnectionRateLimits next) {
    monitor.lock();
    try {
      limits = next;
      found.keySet().retainAll(next.ofHosts().maxConnectionsByHost().keySet());
      missing.stream()
          .filter(name -> !next.ofHosts().maxConnectionsByHost().containsKey(name))
          .forEach(name -> world.tasks().of(ServerDeclarations.HOST_LOOKUPS).markNotDue(name));
      missing.retainAll(next.ofHosts().maxConnectionsByHost().keySet());
      publishLimits();
      startResolverIfNeeded();
    } finally {
      monitor.unlock();
    }
  }

  private void publishLimits() {
    ConnectionRateLimits.OfHosts given = limits.ofHosts();
    Map<String, Integer> mostOf = new HashMap<>(given.maxConnectionsByHost());
    found.forEach((name, addresses) -> {
      int most = given.maxConnectionsByHost().getOrDefault(name, given.maxConnections());
      // A limit configured for the literal address takes precedence over that of a name.
      addresses.forEach(address -> mostOf.putIfAbsent(address, most));
    });
    target.accept(
        new ConnectionRateLimits(
            limits.perSecond(),
            limits.ofListeners(),
            new ConnectionRateLimits.OfHosts(
                given.maxConnections(), mostOf, given.perSecond(), given.perSecondByHost())));
  }

  private void startResolverIfNeeded() {
    if (!looking && !closed && findUnresolvedName().isPresent()) {
      looking = true;
      var _ = world.threads().startPlatform("barnabas-names", this::lookUpAll);
    }
  }

  /** Returns a host name from the limits that has not been looked up yet, if there is one. */
  private Optional<String> findUnresolvedName() {
    return limits.ofHosts().maxConnectionsByHost().keySet().stream()
        .filter(host -> !isAddress(host) && !found.containsKey(host) && !missing.contains(host))
        .findFirst();
  }

  private static boolean isAddress(String host) {
    try {
      var _ = InetAddress.ofLiteral(host);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  // The methods below run on the resolver thread, except for the timer's retry.

  private void lookUpAll() {
    for (Optional<String> name = next(); name.isPresent(); name = next()) {
      List<String> addresses = lookUp(name.get());
      monitor.lock();
      try {
        if (addresses.isEmpty()) {
          missing.add(name.get());
        } else {
          found.put(name.get(), addresses);
          publishLimits();
        }
      } finally {
        monitor.unlock();
      }
    }
  }

  private Optional<String> next() {
    monitor.lock();
    try {
      Optional<String> name = closed ? Optional.empty() : findUnresolvedName();
      looking = name.isPresent();
      if (!looking && !closed && !missing.isEmpty() && again == null) {
        again = world.clock().schedule(PAUSE_NANOS, this::retryFailedLookups);
      }
      return name;
    } finally {
      monitor.unlock();
    }
  }

  private void retryFailedLookups() {
    monitor.lock();
    try {
      again = null;
      missing.clear();
      startResolverIfNeeded();
    } finally {
      monitor.unlock();
    }
  }

  private List<String> lookUp(String name) {
    try {
      List<String> addresses = new ArrayList<>();
      world.network().addresses(name).forEach(each -> addresses.add(each.getHostAddress()));
      world.tasks().of(ServerDeclarations.HOST_LOOKUPS).succeeded(name);
      return List.copyOf(addresses);
    } catch (UnknownHostException e) {
      world
          .tasks()
          .of(ServerDeclarations.HOST_LOOKUPS)
          .failed(name, "The host has no known address.");
      LOG.warn(
          "The host {} in max.connections.per.ip.overrides has no known address. Until it has one,"
              + " max.connections.per.ip holds for it.",
          name);
      return List.of();
    }
  }

  /** Stops further lookups. Does not wait for the resolver thread, which may be blocked on DNS. */
  @Override
  public void close() {
    monitor.lock();
    try {
      closed = true;
      if (again != null) {
        again.cancel();
      }
    } finally {
      monitor.unlock();
    }
  }
}
