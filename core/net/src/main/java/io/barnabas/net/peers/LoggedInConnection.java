package io.barnabas.net.peers;

import io.barnabas.world.Connection;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A connection whose login ends at some time. The caller must open another connection before then:
 * the peer would close this one at the next request.
 *
 * @param endsNanos by the world's clock
 */
record LoggedInConnection(Connection stream, long endsNanos) implements Connection {
  /** Whether a connection takes no further requests. */
  static boolean isOver(@Nullable Connection connection, long nowNanos) {
    return connection instanceof LoggedInConnection login && nowNanos - login.endsNanos >= 0;
  }

  @Override
  public InetSocketAddress localAddress() {
    return stream.localAddress();
  }

  @Override
  public InetSocketAddress remoteAddress() {
    return stream.remoteAddress();
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    return stream.read(target);
  }

  @Override
  public void write(ByteBuffer... sources) throws IOException {
    stream.write(sources);
  }

  @Override
  public void write(DiskFile file, long position, long count) throws IOException {
    stream.write(file, position, count);
  }

  @Override
  public void close() {
    stream.close();
  }
}
