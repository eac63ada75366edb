package io.barnabas.world;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * A base class for connections that wrap another connection. It forwards every call that the
 * subclass does not override.
 */
public abstract class ForwardingConnection implements Connection {
  protected final Connection stream;

  protected ForwardingConnection(Connection stream) {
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
  public boolean supportsZeroCopy() {
    return stream.supportsZeroCopy();
  }

  @Override
  public void close() {
    stream.close();
  }
}
