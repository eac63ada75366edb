package io.barnabas.quorum.ratis.transport;

import io.barnabas.world.Connection;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.AbstractServerChannel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelConfig;
import org.apache.ratis.thirdparty.io.netty.channel.DefaultEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Lets gRPC run over connections that the node accepts and opens itself. Ratis binds no port then.
 * Thread-safe.
 */
public final class RatisStreams implements AutoCloseable {
  private static final int EVENT_LOOPS = 2;

  /** gRPC needs an address for a channel. It looks up no name of this form. */
  private static final InetSocketAddress ANY = InetSocketAddress.createUnresolved("quorum", 1);

  private final World world;
  private final Dialer dialer;
  private final EventLoopGroup loops;
  private volatile @Nullable Server server;

  /** Opens connections to other members. Thread-safe. */
  public interface Dialer {
    /** Whether {@link #open} connects to this address. If not, gRPC opens a socket itself. */
    boolean isFor(InetSocketAddress member);

    /**
     * A connection that is authenticated and encrypted as far as the node's settings ask.
     *
     * @throws java.net.ConnectException only if no process listens at the address
     */
    Connection open(InetSocketAddress member) throws IOException;
  }

  /** Takes no connections until a quorum is opened with it. */
  public RatisStreams(World world, Dialer dialer) {
    this.world = world;
    this.dialer = dialer;
    RatisGlobals.configure();
    loops = new DefaultEventLoopGroup(EVENT_LOOPS, new DefaultThreadFactory("quorum-io", true));
  }

  /**
   * Passes a connection to the quorum, or closes it if none runs. Never waits. The quorum checks
   * the certificate of a peer that begins with TLS. Every other peer counts as a node, so the
   * caller must have admitted it.
   */
  public void take(Connection accepted) {
    Server current = server;
    try {
      if (current == null) {
        accepted.close();
      } else {
        current.eventLoop().execute(() -> current.accept(accepted));
      }
    } catch (RejectedExecutionException e) {
      // The event loop has ended with the node.
      accepted.close();
    }
  }

  /** The same server, which gets its connections from {@link #take}. */
  public NettyServerBuilder serving(NettyServerBuilder builder) {
    return builder
        .channelFactory(Server::new)
        .bossEventLoopGroup(loops)
        .workerEventLoopGroup(loops);
  }

  /** The start of a channel to a member; empty if gRPC is to open a socket itself. */
  public Optional<NettyChannelBuilder> channelTo(String host, int port) {
    InetSocketAddress member = InetSocketAddress.createUnresolved(host, port);
    if (!dialer.isFor(member)) {
      return Optional.empty();
    }
    return Optional.of(
        NettyChannelBuilder.forAddress(ANY)
            .channelFactory(() -> new StreamChannel(world, () -> dialer.open(member)))
            .eventLoopGroup(loops)
            .usePlaintext()
            .disableRetry());
  }

  /** Ends the event loops. Must follow the quorum's end. */
  @Override
  public void close() {
    // gRPC closes its channels in the event loops, perhaps after the quorum's close has returned.
    var _ = loops.shutdownGracefully(1, 5, TimeUnit.SECONDS);
  }

  /** Stands for the bound port. */
  private final class Server extends AbstractServerChannel {
    private final ChannelConfig config = new StreamChannel.WithoutSocket(this);
    private volatile @Nullable SocketAddress address;
    private volatile boolean open = true;

    void accept(Connection accepted) {
      if (open) {
        pipeline().fireChannelRead(new StreamChannel(world, this, accepted));
      } else {
        accepted.close();
      }
    }

    @Override
    protected void doBind(SocketAddress local) {
      address = local;
      server = this;
    }

    @Override
    protected void doClose() {
      open = false;
    }

    /** Connections come without being asked for. */
    @Override
    protected void doBeginRead() {}

    @Override
    protected boolean isCompatible(EventLoop loop) {
      return true;
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
      return address;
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
      return open && address != null;
    }
  }
}
