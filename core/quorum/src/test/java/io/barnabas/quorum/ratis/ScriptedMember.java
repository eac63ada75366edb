package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceStub;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** One of two nodes, to which the test sends requests in the name of the other. */
final class ScriptedMember implements AutoCloseable {
  private final TestNodes nodes;
  private final int port;
  private final RaftRpcRequestProto header;
  final RaftServer.Division division;
  final RaftLog log;

  /** The term of the uncommitted entries. */
  final long term;

  /** The index of the second uncommitted entry, once all three are appended. */
  long snapshotIndex;

  /** Stops the other node once this one has a committed entry. */
  ScriptedMember(TestNodes nodes, int node, int addedTerms) throws IOException {
    int other = 3 - node;
    this.nodes = nodes;
    nodes.commit("first");
    nodes.get(node).witness().await(seen -> seen.entries().size() == 1);
    division = Objects.requireNonNull(nodes.get(node).quorum().node().division());
    port = nodes.options(node).port();
    log = division.getRaftLog();
    header =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(nodes.get(other).quorum().node().id().toByteString())
            .setReplyId(division.getId().toByteString())
            .setRaftGroupId(
                RaftGroupIdProto.newBuilder()
                    .setId(division.getMemberId().getGroupId().toByteString()))
            .build();
    nodes.stop(other);
    term = division.getInfo().getCurrentTerm() + addedTerms;
  }

  @Override
  public void close() throws IOException {
    nodes.close();
  }

  LogEntryProto.Builder nextEntry() {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(log.getNextIndex())
        .setMetadataEntry(MetadataProto.getDefaultInstance());
  }

  /** Returns a heartbeat that matches the end of the member's log. */
  AppendEntriesRequestProto.Builder heartbeat(long leaderTerm) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(header)
        .setLeaderTerm(leaderTerm)
        .setPreviousLog(log.getLastEntryTermIndex().toProto());
  }

  void appendEntry() throws IOException {
    AppendEntriesReplyProto reply =
        division.getRaftServer().appendEntries(heartbeat(term).addEntries(nextEntry()).build());
    assertThat(reply.getResult()).isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);
  }

  InstallSnapshotRequestProto.Builder snapshot(long leaderTerm) {
    InstallSnapshotRequestProto.Builder request =
        InstallSnapshotRequestProto.newBuilder().setServerRequest(header).setLeaderTerm(leaderTerm);
    request
        .getSnapshotChunkBuilder()
        .setRequestId("test")
        .setTermIndex(TermIndex.valueOf(leaderTerm, snapshotIndex).toProto());
    return request;
  }

  InstallSnapshotRequestProto.Builder withOtherMembers(
      InstallSnapshotRequestProto.Builder request) {
    request
        .getLastRaftConfigurationLogEntryProtoBuilder()
        .getConfigurationEntryBuilder()
        .addPeers(division.getPeer().getRaftPeerProto());
    return request;
  }

  InstallSnapshotReplyProto send(InstallSnapshotRequestProto.Builder request) {
    return send(RaftServerProtocolServiceStub::installSnapshot, request.build());
  }

  AppendEntriesReplyProto send(AppendEntriesRequestProto.Builder request) {
    return send(RaftServerProtocolServiceStub::appendEntries, request.build());
  }

  /** Sends the request through the member's port, as a leader does. */
  private <Q, A> A send(
      BiFunction<RaftServerProtocolServiceStub, StreamObserver<A>, StreamObserver<Q>> method,
      Q request) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(TestNodes.HOST, port).usePlaintext().build();
    try {
      CompletableFuture<A> reply = new CompletableFuture<>();
      StreamObserver<Q> call =
          method.apply(RaftServerProtocolServiceGrpc.newStub(channel), new FirstReply<>(reply));
      call.onNext(request);
      A first = reply.join();
      call.onCompleted();
      return first;
    } finally {
      channel.shutdown();
    }
  }

  private record FirstReply<A>(CompletableFuture<A> reply) implements StreamObserver<A> {
    @Override
    public void onNext(A value) {
      reply.complete(value);
    }

    @Override
    public void onError(Throwable cause) {
      reply.completeExceptionally(cause);
    }

    @Override
    public void onCompleted() {
      reply.completeExceptionally(new IOException("The call has ended without a reply"));
    }
  }
}
