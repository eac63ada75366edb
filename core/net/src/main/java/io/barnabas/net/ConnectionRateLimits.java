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
  private static final int ANY = Integer.MAX_VALUE;

  public static final ConnectionRateLimits NONE =
      new ConnectionRateLimits(ANY, Map.of(), new OfHosts(ANY, Map.of(), ANY, Map.of()));

  public ConnectionRateLimits {
    ofListeners = Map.copyOf(ofListeners);
  }

  /**
   * The connection limits of one listener.
   * @param most the maximum number of open connections
   * @param perSecond the maximum number of new connections per second
   */
  public record OfListener(int most, int perSecond) {}

  /**
   * The connection limits for each client host. Hosts are identified by their numeric IP addresses.
   * @param most the default maximum of open connections of one host
   * @param mostOf overrides of that maximum, by host
   * @param perSecond the default maximum of new connections per second of one host
   * @param perSecondOf overrides of that rate, by host
   */
  public record OfHosts(
      int most, Map<String, Integer> mostOf, int perSecond, Map<String, Integer> perSecondOf) {
    public OfHosts {
      mostOf = Map.copyOf(mostOf);
      perSecondOf = Map.copyOf(perSecondOf);
    }

    public int most(String host) {
      return mostOf.getOrDefault(host, most);
    }

    public int perSecond(String host) {
      return perSecondOf.getOrDefault(host, perSecond);
    }
  }

  public OfListener of(String listener) {
    return ofListeners.getOrDefault(listener, new OfListener(ANY, ANY));
  }
}
