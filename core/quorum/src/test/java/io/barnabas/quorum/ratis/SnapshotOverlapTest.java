package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays the leader of an observer whose log ends with three uncommitted entries, and sends it the
 * first chunk of a snapshot that ends at the second of them.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SnapshotOverlapTest {
  @TempDir Path root;
  private TestNodes nodes;
  private RaftServer.Division observer;
  private RaftRpcRequestProto header;
  private RaftLog log;
  private long term;
  private long snapshotIndex;

  @BeforeEach
  void appendUncommittedEntries() throws IOException {
    nodes = new TestNodes(root, TestNodes.tuning(), 1, 1);
    nodes.start(1, 2);
    nodes.commit("first");
    nodes.get(2).witness().await(seen -> seen.entries().size() == 1);
    observer = Objects.requireNonNull(nodes.get(2).quorum().node().division());
    header =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(nodes.get(1).quorum().node().id().toByteString())
            .setReplyId(observer.getId().toByteString())
            .setRaftGroupId(
                RaftGroupIdProto.newBuilder()
                    .setId(observer.getMemberId().getGroupId().toByteString()))
            .build();
    nodes.stop(1);
    log = observer.getRaftLog();
    // A higher term keeps out any request of the real leader that is still on its way.
    term = observer.getInfo().getCurrentTerm() + 1;
    for (int i = 0; i < 3; i++) {
      appendEntry();
    }
    snapshotIndex = log.getNextIndex() - 2;
  }

  @AfterEach
  void stop() throws IOException {
    nodes.close();
  }

  @Test
  void aLogThatHasTheSnapshotsLastEntryIsCommittedAndKept() throws IOException {
    InstallSnapshotReplyProto reply = send(snapshot(term));

    assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.ALREADY_INSTALLED);
    assertThat(log.getLastCommittedIndex()).isEqualTo(snapshotIndex);
    appendEntry();
    assertThat(log.getFlushIndex()).isEqualTo(snapshotIndex + 2);
  }

  @Test
  void aLogThatHasTheSnapshotsLastEntryKeepsItsMembers() {
    RaftConfiguration before = observer.getRaftConf();
    InstallSnapshotRequestProto.Builder withOtherMembers = snapshot(term);
    withOtherMembers
        .getLastRaftConfigurationLogEntryProtoBuilder()
        .getConfigurationEntryBuilder()
        .addPeers(observer.getPeer().getRaftPeerProto());

    // The first request commits the entry, and the repeated one finds it committed.
    send(withOtherMembers);
    send(withOtherMembers);

    assertThat(observer.getRaftConf()).isSameAs(before);
  }

  @Test
  void aLogThatContradictsTheSnapshotIsTruncatedWhereTheSnapshotEnds() {
    InstallSnapshotReplyProto reply = send(snapshot(term + 1));

    assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.SUCCESS);
    assertThat(log.getNextIndex()).isEqualTo(snapshotIndex);
  }

  @Test
  void aDeposedLeadersSnapshotChangesNothing() {
    InstallSnapshotReplyProto reply = send(snapshot(term - 1));

    assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.NOT_LEADER);
    assertThat(log.getNextIndex()).isEqualTo(snapshotIndex + 2);
  }

  private void appendEntry() throws IOException {
    TermIndex last = log.getLastEntryTermIndex();
    AppendEntriesReplyProto reply =
        observer
            .getRaftServer()
            .appendEntries(
                AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(header)
                    .setLeaderTerm(term)
                    .setPreviousLog(last.toProto())
                    .addEntries(
                        LogEntryProto.newBuilder()
                            .setTerm(term)
                            .setIndex(last.getIndex() + 1)
                            .setMetadataEntry(MetadataProto.getDefaultInstance()))
                    .build());
    assertThat(reply.getResult()).isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);
  }

  private InstallSnapshotRequestProto.Builder snapshot(long leaderTerm) {
    InstallSnapshotRequestProto.Builder request =
        InstallSnapshotRequestProto.newBuilder().setServerRequest(header).setLeaderTerm(leaderTerm);
    request
        .getSnapshotChunkBuilder()
        .setRequestId("test")
        .setTermIndex(TermIndex.valueOf(leaderTerm, snapshotIndex).toProto());
    return request;
  }

  /** Sends the request through the observer's port, as a leader does. */
  private InstallSnapshotReplyProto send(InstallSnapshotRequestProto.Builder request) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(TestNodes.HOST, nodes.options(2).port())
            .usePlaintext()
            .build();
    try {
      CompletableFuture<InstallSnapshotReplyProto> reply = new CompletableFuture<>();
      StreamObserver<InstallSnapshotRequestProto> call =
          RaftServerProtocolServiceGrpc.newStub(channel).installSnapshot(new FirstReply(reply));
      call.onNext(request.build());
      call.onCompleted();
      return reply.join();
    } finally {
      channel.shutdown();
    }
  }

  private record FirstReply(CompletableFuture<InstallSnapshotReplyProto> reply)
      implements StreamObserver<InstallSnapshotReplyProto> {
    @Override
    public void onNext(InstallSnapshotReplyProto value) {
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
