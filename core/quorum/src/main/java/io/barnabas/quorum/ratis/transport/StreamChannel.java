package io.barnabas.quorum.ratis.transport;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.world.Connection;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.BoundedExecutor;
import io.barnabas.world.concurrent.BoundedExecutor.Limits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.AbstractChannel;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelConfig;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelMetadata;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOutboundBuffer;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelPromise;
import org.apache.ratis.thirdparty.io.netty.channel.DefaultChannelConfig;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.jspecify.annotations.Nullable;

/**
 * A connection of the world as a channel of Netty. Another thread makes each call that waits, one
 * at a time in each direction, and reports to the channel's event loop. Everything else runs there.
 */
final class StreamChannel extends AbstractChannel {
  private static final ChannelMetadata METADATA = new ChannelMetadata(false);
  private static final int READ_BYTES = 16 * 1024;

  /** A write takes no further message once it has this many bytes. */
  private static final int WRITE_BYTES = 64 * 1024;

  private final World world;
  private final ChannelConfig config = new WithoutSocket(this);
  private final ByteBuffer received = ByteBuffer.allocate(READ_BYTES);
  private final @Nullable Dial dial;

  // Each direction has a platform thread, because busy clients can keep a virtual thread waiting
  // for longer than an election timeout.
  private final BoundedExecutor reader;
  private final BoundedExecutor writer;
  private volatile @Nullable Connection connection;
  private volatile boolean open = true;
  private boolean hasRead;
  private boolean reading;
  private boolean writing;

  interface Dial {
    Connection open() throws IOException;
  }

  /** Takes the options of sockets, which gRPC sets, without Netty's warning. */
  static final class WithoutSocket extends DefaultChannelConfig {
    WithoutSocket(Channel channel) {
      super(channel);
    }

    @Override
    public <T> boolean setOption(ChannelOption<T> option, T value) {
      var _ = super.setOption(option, value);
      return true;
    }
  }

  StreamChannel(World world, Dial dial) {
    this(world, null, dial, null);
  }

  StreamChannel(World world, Channel server, Connection accepted) {
    this(world, server, null, accepted);
  }

  private StreamChannel(
      World world, @Nullable Channel server, @Nullable Dial dial, @Nullable Connection accepted) {
    super(server);
    this.world = world;
    this.dial = dial;
    connection = accepted;
    // Each direction has one call at a time, so at most one task waits.
    Limits limits = new Limits(() -> 1, 1, BoundedExecutor.UNTIL_CLOSED);
    reader = new BoundedExecutor(world, "quorum-read", limits);
    writer = new BoundedExecutor(world, "quorum-write", limits);
  }

  private interface Waiting {
    /** Returns the step that follows in the event loop. */
    Runnable call() throws IOException;
  }

  /** A peer gets no platform thread before it has passed gRPC's TLS handshake, if it has one. */
  private void aside(BoundedExecutor executor, Waiting waiting) {
    Runnable task = () -> report(outcome(waiting));
    SslHandler tls = pipeline().get(SslHandler.class);
    if (hasRead && (tls == null || tls.handshakeFuture().isSuccess())) {
      executor.execute(task);
    } else {
      world.threads().startVirtual("quorum-stream", task);
    }
  }

  private Runnable outcome(Waiting waiting) {
    try {
      return waiting.call();
    } catch (IOException e) {
      QuorumLogger.LOG.debug("A connection of the quorum broke", e);
      return this::end;
    }
  }

  private void report(Runnable step) {
    try {
      eventLoop().execute(step);
    } catch (RejectedExecutionException e) {
      // The event loop has ended with the node.
      doClose();
    }
  }

  private void end() {
    unsafe().close(voidPromise());
  }

  private Connection connected() {
    return Objects.requireNonNull(connection);
  }

  private final class Connecting extends AbstractUnsafe {
    @Override
    public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
      if (promise.setUncancellable() && ensureOpen(promise)) {
        aside(reader, () -> dial(promise));
      }
    }

    private Runnable dial(ChannelPromise promise) {
      try {
        connection = Objects.requireNonNull(dial).open();
        return () -> activate(promise);
      } catch (IOException e) {
        return () -> fail(promise, e);
      }
    }

    private void activate(ChannelPromise promise) {
      if (open) {
        var _ = promise.trySuccess();
        pipeline().fireChannelActive();
      } else {
        doClose();
        fail(promise, new ClosedChannelException());
      }
    }

    private void fail(ChannelPromise promise, IOException failure) {
      var _ = promise.tryFailure(failure);
      end();
    }

    private void written(int messages) {
      // A listener of a message may close the channel, which takes the buffer away.
      for (int i = 0; i < messages && outboundBuffer() != null; i++) {
        var _ = outboundBuffer().remove();
      }
      writing = false;
      flush0();
    }
  }

  @Override
  protected AbstractUnsafe newUnsafe() {
    return new Connecting();
  }

  @Override
  protected void doBeginRead() {
    if (!reading && isActive()) {
      reading = true;
      aside(reader, () -> connected().read(received.clear()) < 0 ? this::end : this::passOn);
    }
  }

  private void passOn() {
    if (open) {
      pipeline().fireChannelRead(alloc().buffer(received.position()).writeBytes(received.flip()));
      hasRead = true;
      reading = false;
      pipeline().fireChannelReadComplete();
    }
  }

  /** The messages stay in the buffer until they are written, so that gRPC sees a slow peer. */
  @Override
  protected void doWrite(ChannelOutboundBuffer waiting) throws Exception {
    if (writing) {
      return;
    }
    writing = true;
    Batch batch = new Batch();
    waiting.forEachFlushedMessage(batch);
    aside(
        writer,
        () -> {
          connected().write(ByteBuffer.wrap(batch.bytes.toByteArray()));
          return () -> ((Connecting) unsafe()).written(batch.messages);
        });
  }

  /** A copy of the first messages: Netty frees them if the channel closes during the write. */
  private static final class Batch implements ChannelOutboundBuffer.MessageProcessor {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private int messages;

    @Override
    public boolean processMessage(Object message) throws IOException {
      ByteBuf buffer = (ByteBuf) message;
      buffer.getBytes(buffer.readerIndex(), bytes, buffer.readableBytes());
      messages++;
      return bytes.size() < WRITE_BYTES;
    }
  }

  @Override
  protected void doClose() {
    open = false;
    reader.close();
    writer.close();
    Connection current = connection;
    if (current != null) {
      current.close();
    }
  }

  @Override
  protected void doDisconnect() {
    doClose();
  }

  @Override
  protected void doBind(SocketAddress local) {
    throw new UnsupportedOperationException("The world chooses the local address");
  }

  @Override
  protected boolean isCompatible(EventLoop loop) {
    return true;
  }

  @Override
  protected @Nullable SocketAddress localAddress0() {
    return connection == null ? null : connected().localAddress();
  }

  @Override
  protected @Nullable SocketAddress remoteAddress0() {
    return connection == null ? null : connected().remoteAddress();
  }

  @Override
  public ChannelConfig config() {
    return config;
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public boolean isActive() {
    return open && connection != null;
  }

  @Override
  public ChannelMetadata metadata() {
    return METADATA;
  }
}
