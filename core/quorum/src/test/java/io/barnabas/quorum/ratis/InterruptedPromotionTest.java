package io.barnabas.quorum.ratis;

import static io.barnabas.quorum.ratis.RatisMembershipTest.awaitNoChange;
import static io.barnabas.quorum.ratis.RatisMembershipTest.awaitVoters;
import static io.barnabas.quorum.ratis.RatisMembershipTest.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.group.RaftNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An observer stops during its promotion, which the others then give up. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class InterruptedPromotionTest {
  private static final String APPEND_ENTRIES = "RaftServerImpl.appendEntries";

  @TempDir Path root;

  /**
   * A promotion first takes the observer out. Its log ends where that change is half done. It may
   * hear the leader once more, if that leader restarts while it adds the observer again.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneThatStopsBetweenItsRolesFollowsAgain(boolean hearsLeaderOnce) throws Exception {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 1)) {
      nodes.start(1, 2);
      awaitVoters(nodes, List.of(1), List.of(2));
      awaitNoChange(nodes);
      nodes.commit("first");
      nodes.get(2).witness().await(seen -> seen.entries().size() == 1);
      RaftNode observer = nodes.get(2).quorum().node();
      RaftServer.Division division = Objects.requireNonNull(observer.division());
      nodes.stop(1);
      observer.server().appendEntriesAsync(withoutObservers(division)).join();
      assertThat(division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER)).isEmpty();
      nodes.stop(2);
      nodes.start(1);
      // Another disk takes the observer's place, so that the leader no longer calls the first.
      UUID before = nodes.directoryId(2);
      nodes.loseDisk(2);
      nodes.start(2);
      nodes.get(2).witness().await(seen -> seen.entries().size() == 1);
      nodes.stop(2);
      nodes.findDisk(2, before);
      nodes.start(2);
      if (hearsLeaderOnce) {
        RaftNode returned = nodes.get(2).quorum().node();
        var heartbeat =
            withoutObservers(Objects.requireNonNull(returned.division())).toBuilder()
                .clearEntries();
        returned.server().appendEntriesAsync(heartbeat.build()).join();
      }
      nodes.commit("second");

      assertThat(nodes.get(2).witness().await(seen -> seen.entries().size() == 2).entries())
          .containsExactly("first", "second");
    }
  }

  /** The leader's request with the first of the two entries that take all observers out. */
  private static AppendEntriesRequestProto withoutObservers(RaftServer.Division to) {
    RaftConfiguration members = to.getRaftConf();
    var voters = ProtoUtils.toRaftPeerProtos(members.getCurrentPeers());
    TermIndex last = to.getRaftLog().getLastEntryTermIndex();
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(members.getCurrentPeers().iterator().next().getId().toByteString())
                .setReplyId(to.getId().toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(to.getGroup().getGroupId())))
        .setLeaderTerm(last.getTerm())
        .setPreviousLog(last.toProto())
        .addEntries(
            LogEntryProto.newBuilder()
                .setTerm(last.getTerm())
                .setIndex(last.getIndex() + 1)
                .setConfigurationEntry(
                    RaftConfigurationProto.newBuilder()
                        .addAllPeers(voters)
                        .addAllOldPeers(voters)
                        .addAllOldListeners(
                            ProtoUtils.toRaftPeerProtos(
                                members.getCurrentPeers(RaftPeerRole.LISTENER)))))
        .build();
  }

  /** Only the leader and the new voter have the change, and the next leader overwrites it. */
  @Test
  void oneWhosePromotionWasLostFollowsAgain() throws Exception {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 1)) {
      nodes.start(1, 2, 3, 4);
      List<String> entries = new ArrayList<>(nodes.commitAll("before", 3));
      awaitVoters(nodes, List.of(1, 2, 3), List.of(4));
      nodes.get(4).witness().await(seen -> seen.entries().size() == 3);
      int leader = nodes.awaitActive();
      int[] others = IntStream.rangeClosed(1, 3).filter(node -> node != leader).toArray();
      AtomicBoolean promotes = new AtomicBoolean();
      CodeInjectionForTesting.put(
          APPEND_ENTRIES,
          (local, remote, request) -> {
            if (!local.toString().startsWith("4-")
                && ((AppendEntriesRequestProto) request[1])
                    .getEntriesList().stream()
                        .anyMatch(entry -> entry.getConfigurationEntry().getPeersCount() == 4)) {
              promotes.set(true);
              throw new IllegalStateException("The promotion is not taken");
            }
            return true;
          });
      RaftNode promoted = nodes.get(4).quorum().node();
      CompletableFuture<?> adding = CompletableFuture.completedFuture(true);
      while (Objects.requireNonNull(promoted.configuration()).getCurrentPeers().size() < 4) {
        if (adding.isDone() && !promotes.get()) {
          adding = nodes.get(leader).quorum().addVoter(member(nodes, 4));
        }
        nodes.world.threads().sleep(5_000_000);
      }
      nodes.stop(leader, 4);
      entries.addAll(nodes.commitAll("without", 3));
      CodeInjectionForTesting.remove(APPEND_ENTRIES);
      nodes.stop(others);

      nodes.start(others[0], others[1], leader, 4);
      entries.addAll(nodes.commitAll("after", 3));

      assertThat(nodes.get(4).witness().await(seen -> seen.entries().size() == 9).entries())
          .isEqualTo(entries);
      awaitVoters(nodes, List.of(1, 2, 3), List.of(4));
    } finally {
      CodeInjectionForTesting.remove(APPEND_ENTRIES);
    }
  }
}
