package io.barnabas.quorum.ratis.transport;

import io.barnabas.quorum.QuorumMember;
import io.barnabas.world.Clock;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Objects;
import java.util.Optional;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.util.PeerProxyMap;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes Ratis send through a {@link ReconnectingChannel}, and over {@link RatisStreams} where they
 * apply. Ratis (3.3.0) has no hook for creating its channels, so each new client's channels are
 * replaced by reflection before its first call.
 */
public final class RaftChannels {
  private RaftChannels() {}

  /**
   * Hooks into a Ratis server so that the gRPC channels of each client that it creates are
   * replaced. Must be called before the server starts.
   */
  @SuppressWarnings("unchecked") // The class of the clients is not public.
  public static void install(Clock clock, RaftServer server, Optional<RatisStreams> streams) {
    PeerProxyMap<?> clients = ((GrpcServicesImpl) server.getServerRpc()).getProxies();
    var usual =
        (CheckedFunction<RaftPeer, Object, IOException>)
            Objects.requireNonNull(get(clients, "createProxy"));
    CheckedFunction<RaftPeer, Object, IOException> ours =
        peer -> {
          Object client = usual.apply(peer);
          QuorumMember member = PeerNames.member(peer);
          replace(
              clock, client, streams.flatMap(all -> all.channelTo(member.host(), member.port())));
          return client;
        };
    set(clients, "createProxy", ours);
  }

  private static void replace(Clock clock, Object client, Optional<NettyChannelBuilder> carried) {
    if (get(client, "pool") != null) {
      throw new LinkageError("This version of Ratis has further channels than 3.3.0");
    }
    Channel entries = new ReconnectingChannel(clock, channel(client, "channel", carried));
    set(client, "asyncStub", RaftServerProtocolServiceGrpc.newStub(entries));
    set(client, "blockingStub", RaftServerProtocolServiceGrpc.newBlockingStub(entries));
    Channel heartbeats = new ReconnectingChannel(clock, channel(client, "hbChannel", carried));
    set(client, "hbAsyncStub", RaftServerProtocolServiceGrpc.newStub(heartbeats));
  }

  private static ManagedChannel channel(
      Object client, String name, Optional<NettyChannelBuilder> carried) {
    var channel = (ManagedChannel) Objects.requireNonNull(get(client, name));
    if (carried.isPresent()) {
      channel.shutdownNow();
      channel = carried.get().build();
      set(client, name, channel);
    }
    return channel;
  }

  private static @Nullable Object get(Object owner, String name) {
    try {
      return field(owner, name).get(owner);
    } catch (ReflectiveOperationException e) {
      throw otherVersion(e);
    }
  }

  private static void set(Object owner, String name, Object value) {
    try {
      field(owner, name).set(owner, value);
    } catch (ReflectiveOperationException e) {
      throw otherVersion(e);
    }
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private static LinkageError otherVersion(ReflectiveOperationException e) {
    return new LinkageError("This version of Ratis makes channels in another way than 3.3.0", e);
  }
}
