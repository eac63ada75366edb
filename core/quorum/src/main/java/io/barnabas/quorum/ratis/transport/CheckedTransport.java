package io.barnabas.quorum.ratis.transport;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * Extends Ratis's gRPC transport to pass the followers' responses to a {@link LeadershipCheck}, and
 * to resend an entry after a {@link LostResponse}. Ratis instantiates this class by its name.
 */
public final class CheckedTransport implements RpcType {
  private static final String CHECK = LeadershipCheck.class.getName();

  /**
   * Stores the leadership check in a Ratis server's parameters, so that its transport passes the
   * followers' responses to that check.
   */
  public static void setLeadershipCheck(Parameters parameters, LeadershipCheck check) {
    parameters.put(CHECK, check, LeadershipCheck.class);
  }

  @Override
  public String name() {
    return CheckedTransport.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new Factory(parameters, parameters.getNonNull(CHECK, LeadershipCheck.class));
  }

  private static final class Factory extends GrpcFactory {
    private final Parameters parameters;
    private final LeadershipCheck check;

    Factory(Parameters parameters, LeadershipCheck check) {
      super(parameters);
      this.parameters = parameters;
      this.check = check;
    }

    /**
     * Builds Ratis's gRPC services with a client TLS context that never resumes sessions. Ratis's
     * own context would resume them, which skips the certificate check.
     */
    @Override
    public GrpcServices newRaftServerRpc(RaftServer server) {
      GrpcTlsConfig tls = GrpcConfigKeys.TLS.conf(parameters);
      if (tls == null) {
        return super.newRaftServerRpc(server);
      }
      return GrpcServicesImpl.newBuilder()
          .setServer(server)
          .setCustomizer(GrpcConfigKeys.Server.servicesCustomizer(parameters))
          .setServerSslContextForServer(GrpcUtil.buildSslContextForServer(tls))
          .setServerSslContextForClient(clientSslContext(tls))
          .build();
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
      LogAppender sender =
          super.newLogAppender(
              division,
              new CheckedLeader(leader, check, new LostResponse(division.getRaftLog())),
              follower);
      check.registerSender(sender);
      return sender;
    }
  }

  /**
   * Wraps the leader's state for the sender to one follower, to intercept that follower's responses
   * and the entries sent to it.
   */
  private record CheckedLeader(LeaderState leader, LeadershipCheck check, LostResponse lost)
      implements LeaderState {
    @Override
    public void onAppendEntriesReply(LogAppender sender, AppendEntriesReplyProto response) {
      leader.onAppendEntriesReply(sender, response);
      check.onFollowerResponse(sender, response);
      lost.onFollowerResponse(sender, response);
    }

    @Override
    public void restart(LogAppender sender) {
      leader.restart(sender);
    }

    @Override
    public AppendEntriesRequestProto newAppendEntriesRequestProto(
        FollowerInfo follower, List<LogEntryProto> entries, TermIndex previous, long callId) {
      return leader.newAppendEntriesRequestProto(
          follower, lost.entriesToSend(entries), previous, callId);
    }

    /**
     * Runs Ratis's health check of the follower, and resends the last entry if its response was
     * lost. The sender's thread calls this in each iteration.
     */
    @Override
    public void checkHealth(FollowerInfo follower) {
      leader.checkHealth(follower);
      lost.sendAgainIfLost();
    }

    @Override
    public boolean onFollowerTerm(FollowerInfo follower, long followerTerm) {
      return leader.onFollowerTerm(follower, followerTerm);
    }

    @Override
    public void onFollowerCommitIndex(FollowerInfo follower, long commitIndex) {
      leader.onFollowerCommitIndex(follower, commitIndex);
    }

    @Override
    public void onFollowerSuccessAppendEntries(FollowerInfo follower) {
      leader.onFollowerSuccessAppendEntries(follower);
    }

    @Override
    public boolean isFollowerBootstrapping(FollowerInfo follower) {
      return leader.isFollowerBootstrapping(follower);
    }
  }

  /**
   * The context of the connections that this node opens. It keeps no tickets of TLS 1.3, because a
   * handshake with a ticket checks no certificate. The JDK has no switch for that. It drops all
   * tickets if sessions may last longer than the seven days that TLS 1.3 allows.
   */
  public static SslContext clientSslContext(GrpcTlsConfig tls) {
    SslContext context = GrpcUtil.buildSslContextForClient(tls);
    context.sessionContext().setSessionTimeout((int) TimeUnit.DAYS.toSeconds(8));
    return context;
  }
}
