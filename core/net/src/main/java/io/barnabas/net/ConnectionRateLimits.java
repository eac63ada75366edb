package io.barnabas.net;

import java.util.Map;

/**
 * How fast clients may open connections, and how many a listener or a host may have. The limit of
 * all connections together is in {@link ConnectionLimits}. {@code Integer.MAX_VALUE} is no limit.
 *
 * @param perSecond at all listeners together, except those for other nodes and controllers
 * @param ofListeners the listeners that have limits of their own, by name
 */
public record ConnectionRateLimits(
    int perSecond, Map<String, OfListener> ofListeners, OfHosts ofHosts) {
  private static final int UNLIMITED = Integer.MAX_VALUE;

  public static final ConnectionRateLimits NONE =
      new ConnectionRateLimits(
          UNLIMITED, Map.of(), new OfHosts(UNLIMITED, Map.of(), UNLIMITED, Map.of()));

  public ConnectionRateLimits {
    ofListeners = Map.copyOf(ofListeners);
  }

  /**
   * The connection limits of one listener.
   *
   * @param maxConnections the maximum number of open connections
   * @param perSecond the maximum number of new connections per second
   */
  public record OfListener(int maxConnections, int perSecond) {}

  /**
   * The connection limits for each client host. Hosts are identified by their numeric IP addresses.
   *
   * @param maxConnections the default maximum of open connections of one host
   * @param maxConnectionsByHost overrides of that maximum, by host
   * @param perSecond the default maximum of new connections per second of one host
   * @param perSecondByHost overrides of that rate, by host
   */
  public record OfHosts(
      int maxConnections,
      Map<String, Integer> maxConnectionsByHost,
      int perSecond,
      Map<String, Integer> perSecondByHost) {
    public OfHosts {
      maxConnectionsByHost = Map.copyOf(maxConnectionsByHost);
      perSecondByHost = Map.copyOf(perSecondByHost);
    }

    public int maxConnections(String host) {
      return maxConnectionsByHost.getOrDefault(host, maxConnections);
    }

    public int perSecond(String host) {
      return perSecondByHost.getOrDefault(host, perSecond);
    }
  }

  public OfListener limitsOfListener(String listener) {
    return ofListeners.getOrDefault(listener, new OfListener(UNLIMITED, UNLIMITED));
  }
}
