package io.barnabas.net.tls;

import io.barnabas.world.Connection;
import io.barnabas.world.ForwardingConnection;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A connection whose reads take all bytes that have arrived, as those of a real socket do. The
 * simulated network splits them at random.
 */
final class ArrivedBytes extends ForwardingConnection {
  private final Monitor monitor;
  private final ByteBuffer arrived = ByteBuffer.allocate(2 << 20);
  private int readBytes;
  private boolean ended;

  ArrivedBytes(World world, Connection stream) {
    super(stream);
    monitor = world.threads().newMonitor();
    world.threads().startVirtual("receive", this::receive);
  }

  private void receive() {
    try {
      while (stream.read(arrived) > 0) {
        monitor.runLocked(monitor::signalAll);
      }
    } catch (IOException _) {
      // The test has closed the connection.
    }
    monitor.update(() -> ended = true);
  }

  @Override
  public int read(ByteBuffer target) {
    return monitor.locked(() -> {
      while (readBytes == arrived.position() && !ended) {
        monitor.await();
      }
      int count = Math.min(target.remaining(), arrived.position() - readBytes);
      target.put(arrived.array(), readBytes, count);
      readBytes += count;
      return count == 0 ? -1 : count;
    });
  }
}
