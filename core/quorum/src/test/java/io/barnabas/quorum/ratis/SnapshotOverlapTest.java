package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.barnabas.quorum.ratis.config.RatisTuning;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays the leader of a member whose log ends with three uncommitted entries, and sends it the
 * first chunk of a snapshot that ends at the second of them.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SnapshotOverlapTest {
  /** A leader without a majority keeps its role for the longest election timeout. */
  private static final RatisTuning LONG_TIMEOUTS =
      new RatisTuning(2000, 3000, 20_000, 20 << 20, 10_000, 1 << 20);

  @TempDir Path root;
  private TestNodes nodes;
  private RaftServer.Division member;
  private int port;
  private RaftRpcRequestProto header;
  private RaftLog log;
  private long term;
  private long snapshotIndex;

  private void startObserver() throws IOException {
    nodes = new TestNodes(root, TestNodes.tuning(), 1, 1);
    nodes.start(1, 2);
    replaceSender(1, 2);
    // A higher term keeps out any request of the real leader that is still on its way.
    term = member.getInfo().getCurrentTerm() + 1;
    for (int i = 0; i < 3; i++) {
      appendEntry();
    }
    snapshotIndex = log.getNextIndex() - 2;
  }

  private void startLeaderWithoutMajority() throws IOException {
    nodes = new TestNodes(root, LONG_TIMEOUTS, 2, 0);
    nodes.start(1, 2);
    int leader = nodes.awaitActive();
    replaceSender(3 - leader, leader);
    term = member.getInfo().getCurrentTerm();
    for (int i = 0; i < 3; i++) {
      log.appendEntry(nextEntry().build()).join();
    }
    snapshotIndex = log.getNextIndex() - 2;
  }

  /** Stops the sender once the receiver has a committed entry, so that the test can play it. */
  private void replaceSender(int sender, int receiver) throws IOException {
    nodes.commit("first");
    nodes.get(receiver).witness().await(seen -> seen.entries().size() == 1);
    member = Objects.requireNonNull(nodes.get(receiver).quorum().node().division());
    port = nodes.options(receiver).port();
    log = member.getRaftLog();
    header =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(nodes.get(sender).quorum().node().id().toByteString())
            .setReplyId(member.getId().toByteString())
            .setRaftGroupId(
                RaftGroupIdProto.newBuilder()
                    .setId(member.getMemberId().getGroupId().toByteString()))
            .build();
    nodes.stop(sender);
  }

  @AfterEach
  void stop() throws IOException {
    nodes.close();
  }

  @Test
  void aLogThatHasTheSnapshotsLastEntryIsCommittedAndKept() throws IOException {
    startObserver();

    InstallSnapshotReplyProto reply = send(snapshot(term));

    assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.ALREADY_INSTALLED);
    assertThat(log.getLastCommittedIndex()).isEqualTo(snapshotIndex);
    appendEntry();
    assertThat(log.getFlushIndex()).isEqualTo(snapshotIndex + 2);
  }

  @Test
  void aLogThatHasTheSnapshotsLastEntryKeepsItsMembers() throws IOException {
    startObserver();
    RaftConfiguration before = member.getRaftConf();

    // The first request commits the entry, and the repeated one finds it committed.
    send(withOtherMembers(snapshot(term)));
    send(withOtherMembers(snapshot(term)));

    assertThat(member.getRaftConf()).isSameAs(before);
  }

  @Test
  void aLogThatContradictsTheSnapshotIsTruncatedWhereTheSnapshotEnds() throws IOException {
    startObserver();

    InstallSnapshotReplyProto reply = send(snapshot(term + 1));

    assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.SUCCESS);
    assertThat(log.getNextIndex()).isEqualTo(snapshotIndex);
  }

  /** A leader that was paused can learn of its successor from a snapshot. */
  @Test
  void aLeaderStepsDownAndTruncatesForItsSuccessorsSnapshot() throws IOException {
    startLeaderWithoutMajority();
    assumeTrue(member.getInfo().isLeader(), "A slow machine has let the leader step down already");

    InstallSnapshotReplyProto reply = send(snapshot(term + 1));

    assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.SUCCESS);
    assertThat(log.getNextIndex()).isEqualTo(snapshotIndex);
  }

  @Test
  void aDeposedLeadersSnapshotChangesNothing() throws IOException {
    startObserver();
    RaftConfiguration before = member.getRaftConf();

    InstallSnapshotReplyProto reply = send(withOtherMembers(snapshot(term - 1)));

    assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.NOT_LEADER);
    assertThat(log.getNextIndex()).isEqualTo(snapshotIndex + 2);
    assertThat(member.getRaftConf()).isSameAs(before);
  }

  private LogEntryProto.Builder nextEntry() {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(log.getNextIndex())
        .setMetadataEntry(MetadataProto.getDefaultInstance());
  }

  private void appendEntry() throws IOException {
    AppendEntriesReplyProto reply =
        member
            .getRaftServer()
            .appendEntries(
                AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(header)
                    .setLeaderTerm(term)
                    .setPreviousLog(log.getLastEntryTermIndex().toProto())
                    .addEntries(nextEntry())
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

  private InstallSnapshotRequestProto.Builder withOtherMembers(
      InstallSnapshotRequestProto.Builder request) {
    request
        .getLastRaftConfigurationLogEntryProtoBuilder()
        .getConfigurationEntryBuilder()
        .addPeers(member.getPeer().getRaftPeerProto());
    return request;
  }

  /** Sends the request through the member's port, as a leader does. */
  private InstallSnapshotReplyProto send(InstallSnapshotRequestProto.Builder request) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(TestNodes.HOST, port).usePlaintext().build();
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
