package io.barnabas.harness.faults;

import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;

/**
 * Forwards TCP connections on 127.0.0.1, and delays their bytes by half a round trip in each
 * direction. Unlike a real network it ends each TCP connection, so a small socket buffer does not
 * limit the rate.
 */
public final class DelayLine implements Closeable {
  private static final int CHUNK_BYTES = 256 << 10;

  /** A direction of a connection holds at most 64 MiB. */
  private static final int MAX_CHUNKS = 256;

  /** A chunk without bytes is the end of the stream. */
  private record Chunk(ByteBuffer bytes, long dueNanos) {}

  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("delay-line").factory());
  private volatile long delayNanos;

  /** Applies to all bytes that arrive from now on. At first there is no delay. */
  public void setRoundTrip(Duration roundTrip) {
    delayNanos = roundTrip.toNanos() / 2;
  }

  /** Returns a new port, whose connections lead to the given port. */
  public int forwardTo(int targetPort) throws IOException {
    int port = FreePorts.one();
    ServerSocketChannel server = ServerSocketChannel.open().bind(local(port));
    var _ =
        threads.submit(() -> {
          try (server) {
            while (true) {
              SocketChannel client = server.accept();
              var _ = threads.submit(() -> connect(client, targetPort));
            }
          }
        });
    return port;
  }

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  /** A failure on either side closes both sides, which is all that a peer would see of it. */
  private Void connect(SocketChannel client, int targetPort) throws Exception {
    try (client;
        SocketChannel target = SocketChannel.open(local(targetPort))) {
      var _ = threads.submit(() -> forward(target, client));
      return forward(client, target);
    }
  }

  private Void forward(SocketChannel from, SocketChannel to) throws Exception {
    BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(MAX_CHUNKS);
    Future<?> reader = threads.submit(() -> read(from, chunks));
    try (to) {
      to.setOption(StandardSocketOptions.TCP_NODELAY, true);
      for (Chunk chunk = chunks.take(); chunk.bytes.hasRemaining(); chunk = chunks.take()) {
        while (chunk.dueNanos - System.nanoTime() > 0) {
          LockSupport.parkNanos(chunk.dueNanos - System.nanoTime());
        }
        while (chunk.bytes.hasRemaining()) {
          to.write(chunk.bytes);
        }
      }
      return null;
    } finally {
      reader.cancel(true);
    }
  }

  private Void read(SocketChannel from, BlockingQueue<Chunk> chunks) throws Exception {
    ByteBuffer buffer = ByteBuffer.allocateDirect(CHUNK_BYTES);
    try {
      while (from.read(buffer.clear()) > 0) {
        long dueNanos = System.nanoTime() + delayNanos;
        ByteBuffer copy = ByteBuffer.allocate(buffer.position()).put(buffer.flip()).flip();
        chunks.put(new Chunk(copy, dueNanos));
      }
      return null;
    } finally {
      chunks.put(new Chunk(ByteBuffer.allocate(0), 0));
    }
  }

  /** Closes all ports and connections, by interrupting their threads. */
  @Override
  public void close() {
    threads.shutdownNow();
  }
}
