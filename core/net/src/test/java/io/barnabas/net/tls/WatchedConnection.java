package io.barnabas.net.tls;

import io.barnabas.world.Connection;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A connection that notes how it is read and written. */
final class WatchedConnection implements Connection {
  /** The capacity of each read's buffer. */
  final List<Integer> readCapacities = new ArrayList<>();

  int writes;

  private final Connection stream;

  WatchedConnection(Connection stream) {
    this.stream = stream;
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
    readCapacities.add(target.capacity());
    return stream.read(target);
  }

  @Override
  public void write(ByteBuffer... sources) throws IOException {
    writes++;
    stream.write(sources);
  }

  @Override
  public void write(DiskFile file, long position, long count) throws IOException {
    writes++;
    stream.write(file, position, count);
  }

  @Override
  public void close() {
    stream.close();
  }
}
