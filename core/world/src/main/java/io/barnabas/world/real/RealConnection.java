package io.barnabas.world.real;

import io.barnabas.world.Connection;
import io.barnabas.world.DiskFile;
import io.barnabas.world.MemoryFile;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TCP connection. Its channel is in blocking mode, so a virtual thread that must wait is parked.
 *
 * <p>The exception is {@code transferTo}, which never parks. On a socket that blocks in the kernel
 * it would hold the carrier thread until the peer reads, and on a non-blocking socket it returns 0.
 * So it is used only on non-blocking sockets; the JDK makes a socket non-blocking at its first read
 * or write by a virtual thread. After a result of 0, the next few bytes are sent with a plain
 * write, which parks until the socket has space.
 */
final class RealConnection implements Connection {
  private static final Logger LOG = LoggerFactory.getLogger(RealConnection.class);

  /**
   * The size of the buffer that sends file data with a plain write when a zero-copy transfer makes
   * no progress. It is small because each connection with a slow reader holds one.
   */
  private static final int COPY_BUFFER_BYTES = 16 * 1024;

  /**
   * The most bytes of a heap buffer that are written in one call. The JDK copies all remaining
   * bytes to native memory and keeps that memory, so large buffers are written in parts. The
   * packets that a TLS connection sends together fit into one part.
   */
  private static final int MAX_HEAP_WRITE_BYTES = 160 * 1024;

  private final SocketChannel channel;
  private final InetSocketAddress localAddress;
  private final InetSocketAddress remoteAddress;

  /**
   * Held during a zero-copy transfer and while the channel is closed. A transfer does not stop the
   * channel from releasing its file descriptor, so without the lock the bytes could go to the next
   * connection that gets the same descriptor.
   */
  private final ReentrantLock transferOrClose = new ReentrantLock();

  /**
   * Whether close was called. If a transfer holds the lock at that time, the transferring thread
   * sees this flag after it has released the lock, and closes the channel.
   */
  private volatile boolean closing;

  /**
   * Whether the socket is known to be non-blocking in the kernel, which makes zero-copy transfers
   * safe. Only the writing thread uses this field.
   */
  private boolean socketNeverBlocks;

  private @Nullable ByteBuffer copyBuffer;

  RealConnection(SocketChannel channel) throws IOException {
    this.channel = channel;
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    // Probes keep an idle connection alive in load balancers and NAT, at the kernel's interval.
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    localAddress = (InetSocketAddress) channel.getLocalAddress();
    remoteAddress = (InetSocketAddress) channel.getRemoteAddress();
  }

  @Override
  public InetSocketAddress localAddress() {
    return localAddress;
  }

  @Override
  public InetSocketAddress remoteAddress() {
    return remoteAddress;
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    return channel.read(target);
  }

  @Override
  public void write(ByteBuffer... sources) throws IOException {
    int first = 0;
    while (first < sources.length) {
      if (sources[first].hasRemaining()) {
        writeSome(sources, first);
      } else {
        first++;
      }
    }
  }

  private void writeSome(ByteBuffer[] sources, int first) throws IOException {
    ByteBuffer next = sources[first];
    if (isLargeOnHeap(next)) {
      int limit = next.limit();
      next.limit(next.position() + MAX_HEAP_WRITE_BYTES);
      try {
        channel.write(next);
      } finally {
        next.limit(limit);
      }
      return;
    }
    int end = first + 1;
    while (end < sources.length && !isLargeOnHeap(sources[end])) {
      end++;
    }
    channel.write(sources, first, end - first);
  }

  private static boolean isLargeOnHeap(ByteBuffer buffer) {
    return !buffer.isDirect() && buffer.remaining() > MAX_HEAP_WRITE_BYTES;
  }

  @Override
  public void write(DiskFile file, long position, long count) throws IOException {
    if (file instanceof MemoryFile memory && position + count <= memory.size()) {
      write(memory.slices(position, count));
      return;
    }
    boolean transferable = file instanceof RealDiskFile && socketNeverBlocks();
    long done = 0;
    while (done < count) {
      long moved = 0;
      if (transferable) {
        moved = transfer((RealDiskFile) file, position + done, count - done);
      }
      if (moved == 0) {
        moved = copy(file, position + done, count - done);
      }
      done += moved;
    }
  }

  private long transfer(RealDiskFile file, long position, long count) throws IOException {
    transferOrClose.lock();
    try {
      if (!channel.isOpen()) {
        throw new ClosedChannelException();
      }
      return file.transferTo(position, count, channel);
    } finally {
      transferOrClose.unlock();
      if (closing) {
        close();
      }
    }
  }

  private long copy(DiskFile file, long position, long count) throws IOException {
    ByteBuffer buffer = copyBuffer;
    if (buffer == null) {
      buffer = newCopyBuffer();
      copyBuffer = buffer;
    }
    buffer.clear().limit(Math.toIntExact(Math.min(count, COPY_BUFFER_BYTES)));
    int read = file.read(buffer, position);
    if (read <= 0) {
      throw new EOFException("the file ends before position " + (position + count));
    }
    write(buffer.flip());
    return read;
  }

  private static ByteBuffer newCopyBuffer() throws IOException {
    try {
      return ByteBuffer.allocateDirect(COPY_BUFFER_BYTES);
    } catch (OutOfMemoryError e) {
      throw new IOException("there is no memory outside the heap to send a file", e);
    }
  }

  private boolean socketNeverBlocks() throws IOException {
    if (!socketNeverBlocks && Thread.currentThread().isVirtual()) {
      channel.write(ByteBuffer.allocate(0));
      socketNeverBlocks = true;
    }
    return socketNeverBlocks;
  }

  /**
   * Closes the connection without blocking. If a zero-copy transfer is in progress, its thread
   * closes the channel afterwards, so that a hung disk does not delay the caller.
   */
  @Override
  public void close() {
    closing = true;
    if (transferOrClose.tryLock()) {
      try {
        closeQuietly(channel);
      } finally {
        transferOrClose.unlock();
      }
    }
  }

  /** Closes a channel whose unsent bytes do not matter, and only logs a failure. */
  static void closeQuietly(Channel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.debug("Closing {} failed", channel, e);
    }
  }
}
