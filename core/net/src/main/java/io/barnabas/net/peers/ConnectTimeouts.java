package io.barnabas.net.peers;

import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.Network;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Opens connections, and doubles a peer's timeout each time its TLS or SASL handshake does not end
 * in time. Newly started nodes that lack processor time would otherwise never connect. Any other
 * outcome resets the timeout, so an unreachable host is retried at the usual pace. Thread-safe.
 */
final class ConnectTimeouts {
  /**
   * The upper limit for a doubled connect timeout. It is below the ten seconds after which a
   * listener aborts a handshake.
   */
  private static final long MAX_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(8);

  private static final int MAX_ADDRESSES = 1_000;

  private final Clock clock;
  private final Network network;
  private final long firstTimeoutNanos;
  private final Map<InetSocketAddress, Long> raisedTimeoutsNanos = new ConcurrentHashMap<>();

  ConnectTimeouts(Clock clock, Network network, PeerLimits limits) {
    this.clock = clock;
    this.network = network;
    firstTimeoutNanos = TimeUnit.MILLISECONDS.toNanos(limits.connectTimeoutMs());
  }

  /**
   * Opens a connection to the peer with that peer's current timeout. Doubles the timeout for the
   * next attempt if the TLS or SASL handshake times out.
   */
  Connection connect(InetSocketAddress peer) throws IOException {
    Long raisedNanos = raisedTimeoutsNanos.remove(peer);
    long timeoutNanos = raisedNanos == null ? firstTimeoutNanos : raisedNanos;
    long beganNanos = clock.nanoTime();
    try {
      return network.connect(peer, timeoutNanos);
    } catch (IOException e) {
      // Only the TCP connection times out with a SocketTimeoutException.
      if (!(e instanceof SocketTimeoutException) && clock.nanoTime() - beganNanos >= timeoutNanos) {
        doubleTimeout(peer, timeoutNanos);
      }
      throw e;
    }
  }

  private void doubleTimeout(InetSocketAddress peer, long timeoutNanos) {
    if (raisedTimeoutsNanos.size() >= MAX_ADDRESSES) {
      raisedTimeoutsNanos.clear();
    }
    raisedTimeoutsNanos.put(
        peer, Math.max(timeoutNanos, Math.min(2 * timeoutNanos, MAX_TIMEOUT_NANOS)));
  }
}
