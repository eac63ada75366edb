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

  /**
   * A placeholder address, because gRPC requires one for each channel. It does no DNS lookup for a
   * name of this form.
   */
  private static final InetSocketAddress ANY = InetSocketAddress.createUnresolved("quorum", 1);

  private final World world;
  private final Dialer dialer;
  private final EventLoopGroup loops;
  private volatile @Nullable Server server;

  /** Opens connections to other members. Thread-safe. */
  public interface Dialer {
    /**
     * Returns whether this dialer opens the connections to the given address. If not, gRPC opens a
     * socket itself.
     */
    boolean handlesAddress(InetSocketAddress member);

    /**
     * Opens a connection to another member, authenticated and encrypted as the node's settings
     * require.
     *
     * @throws java.net.ConnectException only if no process listens at the address
     */
    Connection open(InetSocketAddress member) throws IOException;
  }

  /** Creates the event loops. Incoming connections are closed until a quorum uses this object. */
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
  public void acceptConnection(Connection accepted) {
    Server current = server;
    try {
      if (current == null) {
        accepted.close();
      } else {
        current.eventLoop().execute(() -> current.accept(accepted));
      }
    } catch (RejectedExecutionException e) {
      // The event loop has already shut down, because the node is stopping.
      accepted.close();
    }
  }

  /**
   * Configures a gRPC server to get its connections from {@link #acceptConnection} instead of
   * binding a port.
   */
  public NettyServerBuilder configureServer(NettyServerBuilder builder) {
    return builder
        .channelFactory(Server::new)
        .bossEventLoopGroup(loops)
        .workerEventLoopGroup(loops);
  }

  /**
   * Returns a builder for a gRPC channel to a member over the node's own connections, or empty if
   * gRPC should open a socket itself.
   */
  public Optional<NettyChannelBuilder> channelTo(String host, int port) {
    InetSocketAddress member = InetSocketAddress.createUnresolved(host, port);
    if (!dialer.handlesAddress(member)) {
      return Optional.empty();
    }
    return Optional.of(
        NettyChannelBuilder.forAddress(ANY)
            .channelFactory(() -> new StreamChannel(world, () -> dialer.open(member)))
            .eventLoopGroup(loops)
            .usePlaintext()
            .disableRetry());
  }

  /** Shuts down the Netty event loops. Call it only after the quorum is closed. */
  @Override
  public void close() {
    // gRPC closes its channels in the event loops, perhaps after the quorum's close has returned.
    var _ = loops.shutdownGracefully(1, 5, TimeUnit.SECONDS);
  }

  /**
   * A Netty server channel without a socket. It stands in for the bound port, and gets the
   * connections that the node has accepted.
   */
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

    /** Does nothing, because the node pushes accepted connections into this channel. */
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
