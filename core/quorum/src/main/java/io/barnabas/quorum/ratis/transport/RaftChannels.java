package io.barnabas.quorum.ratis.transport;

import io.barnabas.quorum.QuorumMember;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Objects;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.util.PeerProxyMap;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.Nullable;

/**
 * Has Ratis send over {@link RatisStreams}. Ratis (3.3.0) lets no other code make its channels, so
 * each new client gets other ones before its first call.
 */
public final class RaftChannels {
  private RaftChannels() {}

  /** For a server that has not started. */
  @SuppressWarnings("unchecked")
  public // The class of the clients is not public.
  static void install(RaftServer server, RatisStreams streams) {
    PeerProxyMap<?> clients = ((GrpcServicesImpl) server.getServerRpc()).getProxies();
    var usual =
        (CheckedFunction<RaftPeer, Object, IOException>)
            Objects.requireNonNull(get(clients, "createProxy"));
    CheckedFunction<RaftPeer, Object, IOException> carried =
        peer -> {
          Object client = usual.apply(peer);
          QuorumMember member = PeerNames.member(peer);
          streams.channelTo(member.host(), member.port()).ifPresent(to -> replace(client, to));
          return client;
        };
    set(clients, "createProxy", carried);
  }

  private static void replace(Object client, NettyChannelBuilder to) {
    if (get(client, "pool") != null) {
      throw new LinkageError("This version of Ratis has further channels than 3.3.0");
    }
    ManagedChannel entries = replace(client, "channel", to);
    set(client, "asyncStub", RaftServerProtocolServiceGrpc.newStub(entries));
    set(client, "blockingStub", RaftServerProtocolServiceGrpc.newBlockingStub(entries));
    ManagedChannel heartbeats = replace(client, "hbChannel", to);
    set(client, "hbAsyncStub", RaftServerProtocolServiceGrpc.newStub(heartbeats));
  }

  private static ManagedChannel replace(Object client, String name, NettyChannelBuilder to) {
    if (get(client, name) instanceof ManagedChannel unused) {
      unused.shutdownNow();
    }
    ManagedChannel channel = to.build();
    set(client, name, channel);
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
