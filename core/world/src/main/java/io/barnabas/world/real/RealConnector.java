package io.barnabas.world.real;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Connects to whichever address of a host accepts first. The attempts overlap, as in RFC 8305: the
 * next one begins when an earlier one has failed or is slow. So an address that is down neither
 * hides the others nor uses up the timeout.
 */
final class RealConnector {
  /** How long an attempt runs alone, unless the timeout is too short for that. */
  private static final long HEAD_START_NANOS = MILLISECONDS.toNanos(250);

  private final List<InetSocketAddress> targets;
  private final List<SocketChannel> channels = new ArrayList<>();

  /** The failed attempts, by the index of their address. */
  private final TreeMap<Integer, IOException> failures = new TreeMap<>();

  private RealConnector(List<InetSocketAddress> targets) {
    this.targets = targets;
  }

  /**
   * Returns a connected channel in blocking mode. If no address accepts in time, it throws the
   * failure of the first address.
   */
  static SocketChannel toAnyOf(List<InetSocketAddress> targets, long timeoutNanos)
      throws IOException {
    RealConnector attempts = new RealConnector(targets);
    try {
      SocketChannel connected = attempts.awaitFirst(timeoutNanos);
      // This is possible only now, because the selector is closed.
      connected.configureBlocking(true);
      attempts.channels.remove(connected);
      return connected;
    } finally {
      attempts.channels.forEach(RealConnection::closeQuietly);
    }
  }

  private SocketChannel awaitFirst(long timeoutNanos) throws IOException {
    long beganNanos = System.nanoTime();
    long headStartNanos = Math.min(HEAD_START_NANOS, timeoutNanos / targets.size());
    try (Selector selector = Selector.open()) {
      int begun = 0;
      long elapsedNanos = 0;
      while (failures.size() < targets.size()) {
        if (begun < targets.size()
            && (failures.size() == begun || elapsedNanos >= begun * headStartNanos)) {
          begin(begun++, selector);
        } else {
          long untilNanos = begun < targets.size() ? begun * headStartNanos : timeoutNanos;
          // A timeout of 0 would mean that there is none.
          selector.select(Math.max(1, NANOSECONDS.toMillis(untilNanos - elapsedNanos)));
          selector.selectedKeys().clear();
          if (Thread.currentThread().isInterrupted()) {
            throw new ClosedByInterruptException();
          }
        }
        Optional<SocketChannel> connected = findConnected(selector);
        if (connected.isPresent()) {
          return connected.get();
        }
        elapsedNanos = System.nanoTime() - beganNanos;
        if (begun == targets.size() && elapsedNanos >= timeoutNanos) {
          break;
        }
      }
    }
    throw failures.getOrDefault(0, new SocketTimeoutException("Connect timed out"));
  }

  private void begin(int index, Selector selector) throws IOException {
    SocketChannel channel = SocketChannel.open();
    channels.add(channel);
    channel.configureBlocking(false).register(selector, SelectionKey.OP_CONNECT, index);
    try {
      channel.connect(targets.get(index));
    } catch (IOException e) {
      failures.put(index, e);
    } catch (UnsupportedAddressTypeException e) {
      channel.close();
      failures.put(index, new IOException("This machine has no IPv6", e));
    }
  }

  /** Returns a channel that has connected, and records the attempts that have failed. */
  private Optional<SocketChannel> findConnected(Selector selector) {
    for (SelectionKey key : List.copyOf(selector.keys())) {
      SocketChannel channel = (SocketChannel) key.channel();
      try {
        // A channel closes itself when its attempt fails.
        if (channel.isOpen() && channel.finishConnect()) {
          return Optional.of(channel);
        }
      } catch (IOException e) {
        failures.put((Integer) key.attachment(), e);
      }
    }
    return Optional.empty();
  }
}
