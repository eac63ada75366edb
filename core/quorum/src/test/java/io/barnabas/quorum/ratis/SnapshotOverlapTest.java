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

  private Member observer() throws IOException {
    TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 1);
    nodes.start(1, 2);
    // A higher term keeps out any request of the real leader that is still on its way.
    Member member = new Member(nodes, 2, /* addedTerms= */ 1);
    for (int i = 0; i < 3; i++) {
      member.appendEntry();
    }
    member.snapshotIndex = member.log.getNextIndex() - 2;
    return member;
  }

  private Member leaderWithoutMajority() throws IOException {
    TestNodes nodes = new TestNodes(root, LONG_TIMEOUTS, 2, 0);
    nodes.start(1, 2);
    Member member = new Member(nodes, nodes.awaitActive(), /* addedTerms= */ 0);
    for (int i = 0; i < 3; i++) {
      member.log.appendEntry(member.nextEntry().build()).join();
    }
    member.snapshotIndex = member.log.getNextIndex() - 2;
    return member;
  }

  @Test
  void aLogThatHasTheSnapshotsLastEntryIsCommittedAndKept() throws IOException {
    try (Member member = observer()) {
      InstallSnapshotReplyProto reply = member.send(member.snapshot(member.term));

      assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.ALREADY_INSTALLED);
      assertThat(member.log.getLastCommittedIndex()).isEqualTo(member.snapshotIndex);
      member.appendEntry();
      assertThat(member.log.getFlushIndex()).isEqualTo(member.snapshotIndex + 2);
    }
  }

  @Test
  void aLogThatHasTheSnapshotsLastEntryKeepsItsMembers() throws IOException {
    try (Member member = observer()) {
      RaftConfiguration before = member.division.getRaftConf();

      // The first request commits the entry, and the repeated one finds it committed.
      member.send(member.withOtherMembers(member.snapshot(member.term)));
      member.send(member.withOtherMembers(member.snapshot(member.term)));

      assertThat(member.division.getRaftConf()).isSameAs(before);
    }
  }

  @Test
  void aLogThatContradictsTheSnapshotIsTruncatedWhereTheSnapshotEnds() throws IOException {
    try (Member member = observer()) {
      InstallSnapshotReplyProto reply = member.send(member.snapshot(member.term + 1));

      assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.SUCCESS);
      assertThat(member.log.getNextIndex()).isEqualTo(member.snapshotIndex);
    }
  }

  /** A leader that was paused can learn of its successor from a snapshot. */
  @Test
  void aLeaderStepsDownAndTruncatesForItsSuccessorsSnapshot() throws IOException {
    try (Member member = leaderWithoutMajority()) {
      assumeTrue(
          member.division.getInfo().isLeader(),
          "A slow machine has let the leader step down already");

      InstallSnapshotReplyProto reply = member.send(member.snapshot(member.term + 1));

      assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.SUCCESS);
      assertThat(member.log.getNextIndex()).isEqualTo(member.snapshotIndex);
    }
  }

  @Test
  void aDeposedLeadersSnapshotChangesNothing() throws IOException {
    try (Member member = observer()) {
      RaftConfiguration before = member.division.getRaftConf();

      InstallSnapshotReplyProto reply =
          member.send(member.withOtherMembers(member.snapshot(member.term - 1)));

      assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.NOT_LEADER);
      assertThat(member.log.getNextIndex()).isEqualTo(member.snapshotIndex + 2);
      assertThat(member.division.getRaftConf()).isSameAs(before);
    }
  }

  /** One of two nodes, to which the test sends requests in the name of the other. */
  private static final class Member implements AutoCloseable {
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
    Member(TestNodes nodes, int node, int addedTerms) throws IOException {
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

    void appendEntry() throws IOException {
      AppendEntriesReplyProto reply =
          division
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

    InstallSnapshotRequestProto.Builder snapshot(long leaderTerm) {
      InstallSnapshotRequestProto.Builder request =
          InstallSnapshotRequestProto.newBuilder()
              .setServerRequest(header)
              .setLeaderTerm(leaderTerm);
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

    /** Sends the request through the member's port, as a leader does. */
    InstallSnapshotReplyProto send(InstallSnapshotRequestProto.Builder request) {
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
