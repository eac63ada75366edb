package io.barnabas.net.tls;

import io.barnabas.world.Connection;
import io.barnabas.world.Listener;
import io.barnabas.world.Network;
import io.barnabas.world.Printable;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and accepts TLS connections over the world's network. {@link #connect} returns after the
 * handshake. An accepted connection runs it at its first read, so that one slow client does not
 * hold up the others.
 */
public final class TlsNetwork implements Network {
  private static final Logger LOG = LoggerFactory.getLogger(TlsNetwork.class);

  private static final long ACCEPTED_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int MAX_REASON_CHARACTERS = 500;
  private static final int MAX_ADDRESSES = 1_000;
  private static final int MAX_HANDSHAKES = 1_000;

  private final World world;
  private final TlsPacketBuffers packets;
  private final Handshakes opening;
  private final Handshakes accepting;
  private final TlsFiles files;
  private final ExpiryCheck expiry;

  /** The reason of the last failure by address, so that a repeated one is logged once. */
  private final Map<String, String> failures = new ConcurrentHashMap<>();

  private volatile TlsEngines engines;

  /**
   * Creates a network that adds TLS, with the given keys and certificates, to the {@code World}'s
   * network.
   */
  public TlsNetwork(World world, TlsEngines engines) {
    this.world = world;
    this.engines = engines;
    packets = new TlsPacketBuffers(world);
    files = new TlsFiles(engines);
    expiry = new ExpiryCheck(world);
    opening = new Handshakes(world, MAX_HANDSHAKES);
    accepting = new Handshakes(world, MAX_HANDSHAKES);
  }

  /**
   * Reads the files with keys and certificates again if they have changed. New connections use them
   * if they are valid. For one thread at a time; waits for the disk.
   */
  public void reloadCertificatesIfChanged() {
    files.reloadIfChanged(world.tasks(), renewed -> engines = renewed);
    checkExpiry();
  }

  /**
   * Publishes when the certificates in use expire. For the thread that calls {@link
   * #reloadCertificatesIfChanged}.
   */
  public void checkExpiry() {
    expiry.run(engines);
  }

  /** The keys and certificates for new connections. */
  public TlsEngines engines() {
    return engines;
  }

  @Override
  public Listener listen(InetSocketAddress local) throws IOException {
    return new TlsListener(world.network().listen(local), this);
  }

  @Override
  public List<InetAddress> addresses(String host) throws UnknownHostException {
    return world.network().addresses(host);
  }

  @Override
  public Connection connect(InetSocketAddress remote, long timeoutNanos) throws IOException {
    long begin = world.clock().nanoTime();
    Connection stream = world.network().connect(remote, timeoutNanos);
    long leftNanos = Math.max(0, timeoutNanos - (world.clock().nanoTime() - begin));
    TlsEngines current = engines;
    SSLEngine engine = current.createClientEngine(remote.getHostString(), remote.getPort());
    TlsConnection connection =
        new TlsConnection(stream, engine, current.principalMapper(), packets, opening, leftNanos);
    String address = remote.getHostString() + ":" + remote.getPort();
    boolean settled = false;
    try {
      connection.ensureHandshake();
      settled = true;
      failures.remove(address);
    } catch (TlsException e) {
      logFailureOnce(
          address, Printable.line(String.valueOf(e.getMessage()), MAX_REASON_CHARACTERS));
      throw e;
    } finally {
      if (!settled) {
        connection.close();
      }
    }
    return connection;
  }

  /**
   * Logs a failed TLS handshake with an address unless the reason is the same as last time, because
   * callers retry continually.
   */
  private void logFailureOnce(String address, String why) {
    if (failures.size() >= MAX_ADDRESSES) {
      failures.clear();
    }
    if (!why.equals(failures.put(address, why))) {
      LOG.warn("The node cannot connect to {}: {}.", address, why);
    }
  }

  /**
   * Wraps an accepted connection in the server's side of TLS. The handshake runs later, at the
   * first read or write.
   */
  public TlsConnection wrapAcceptedConnection(Connection stream) {
    InetSocketAddress remote = stream.remoteAddress();
    TlsEngines current = engines;
    return new TlsConnection(
        stream,
        current.createServerEngine(remote.getHostString(), remote.getPort()),
        current.principalMapper(),
        packets,
        accepting,
        ACCEPTED_LIMIT_NANOS);
  }

  private record TlsListener(Listener listener, TlsNetwork network) implements Listener {
    @Override
    public InetSocketAddress localAddress() {
      return listener.localAddress();
    }

    @Override
    public Connection accept() throws IOException {
      return network.wrapAcceptedConnection(listener.accept());
    }

    @Override
    public void close() {
      listener.close();
    }
  }
}
