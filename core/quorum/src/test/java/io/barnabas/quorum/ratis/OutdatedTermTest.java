package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays the leader of a member whose term changes between a request and its response. The member is
 * an observer, so that no election of its own changes the term at another moment.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class OutdatedTermTest {
  /** Ratis passes this point after it has queued a request's entries, and before it responds. */
  private static final String ENTRIES_QUEUED = "RaftServerImpl.appendEntries.logComplete";

  @TempDir Path root;

  @Test
  void anEntryIsConfirmedOnlyInTheTermOfItsRequest() throws IOException {
    TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 1);
    nodes.start(1, 2);
    try (ScriptedMember member = new ScriptedMember(nodes, 2, /* addedTerms= */ 1)) {
      // This request begins a term, and Ratis's response to it still names the previous one.
      assertThat(sendEntry(member).getResult()).isEqualTo(AppendResult.SUCCESS);

      enterNextTermBeforeResponding(member);
      AppendEntriesReplyProto reply = sendEntry(member);

      assertThat(member.division.getInfo().getCurrentTerm()).isEqualTo(member.term + 1);
      assertThat(reply.getResult()).isEqualTo(AppendResult.NOT_LEADER);
      assertThat(reply.getServerReply().getSuccess()).isFalse();
      assertThat(reply.getTerm()).isEqualTo(member.term + 1);
      assertThat(reply.getMatchIndex()).isEqualTo(RaftLog.INVALID_LOG_INDEX);
    } finally {
      CodeInjectionForTesting.remove(ENTRIES_QUEUED);
    }
  }

  private static AppendEntriesReplyProto sendEntry(ScriptedMember member) {
    return member.send(member.heartbeat(member.term).addEntries(member.nextEntry()));
  }

  private static void enterNextTermBeforeResponding(ScriptedMember member) {
    var successor = member.heartbeat(member.term + 1);
    CodeInjectionForTesting.put(
        ENTRIES_QUEUED,
        (local, _, _) -> {
          if (local.equals(member.division.getId())) {
            CodeInjectionForTesting.remove(ENTRIES_QUEUED);
            member.send(successor);
          }
          return true;
        });
  }
}
