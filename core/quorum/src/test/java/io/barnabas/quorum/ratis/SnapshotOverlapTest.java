package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.barnabas.quorum.ratis.config.RatisTuning;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftConfiguration;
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

  private ScriptedMember observer() throws IOException {
    TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 1);
    nodes.start(1, 2);
    // A higher term keeps out any request of the real leader that is still on its way.
    ScriptedMember member = new ScriptedMember(nodes, 2, /* addedTerms= */ 1);
    for (int i = 0; i < 3; i++) {
      member.appendEntry();
    }
    member.snapshotIndex = member.log.getNextIndex() - 2;
    return member;
  }

  private ScriptedMember leaderWithoutMajority() throws IOException {
    TestNodes nodes = new TestNodes(root, LONG_TIMEOUTS, 2, 0);
    nodes.start(1, 2);
    ScriptedMember member = new ScriptedMember(nodes, nodes.awaitActive(), /* addedTerms= */ 0);
    for (int i = 0; i < 3; i++) {
      member.log.appendEntry(member.nextEntry().build()).join();
    }
    member.snapshotIndex = member.log.getNextIndex() - 2;
    return member;
  }

  @Test
  void aLogThatHasTheSnapshotsLastEntryIsCommittedAndKept() throws IOException {
    try (ScriptedMember member = observer()) {
      InstallSnapshotReplyProto reply = member.send(member.snapshot(member.term));

      assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.ALREADY_INSTALLED);
      assertThat(member.log.getLastCommittedIndex()).isEqualTo(member.snapshotIndex);
      member.appendEntry();
      assertThat(member.log.getFlushIndex()).isEqualTo(member.snapshotIndex + 2);
    }
  }

  @Test
  void aLogThatHasTheSnapshotsLastEntryKeepsItsMembers() throws IOException {
    try (ScriptedMember member = observer()) {
      RaftConfiguration before = member.division.getRaftConf();

      // The first request commits the entry, and the repeated one finds it committed.
      member.send(member.withOtherMembers(member.snapshot(member.term)));
      member.send(member.withOtherMembers(member.snapshot(member.term)));

      assertThat(member.division.getRaftConf()).isSameAs(before);
    }
  }

  @Test
  void aLogThatContradictsTheSnapshotIsTruncatedWhereTheSnapshotEnds() throws IOException {
    try (ScriptedMember member = observer()) {
      InstallSnapshotReplyProto reply = member.send(member.snapshot(member.term + 1));

      assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.SUCCESS);
      assertThat(member.log.getNextIndex()).isEqualTo(member.snapshotIndex);
    }
  }

  /** A leader that was paused can learn of its successor from a snapshot. */
  @Test
  void aLeaderStepsDownAndTruncatesForItsSuccessorsSnapshot() throws IOException {
    try (ScriptedMember member = leaderWithoutMajority()) {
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
    try (ScriptedMember member = observer()) {
      RaftConfiguration before = member.division.getRaftConf();

      InstallSnapshotReplyProto reply =
          member.send(member.withOtherMembers(member.snapshot(member.term - 1)));

      assertThat(reply.getResult()).isEqualTo(InstallSnapshotResult.NOT_LEADER);
      assertThat(member.log.getNextIndex()).isEqualTo(member.snapshotIndex + 2);
      assertThat(member.division.getRaftConf()).isSameAs(before);
    }
  }
}
