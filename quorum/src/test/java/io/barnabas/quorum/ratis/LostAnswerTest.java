package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LostAnswerTest {
  private static final String APPEND_ENTRIES = "RaftServerImpl.appendEntries";

  @TempDir Path root;

  /** The connection breaks after the follower has got the entry. No later entry follows. */
  @Test
  void theLastEntryIsCommittedThoughItsAnswerWasLost() throws IOException {
    AtomicBoolean lost = new AtomicBoolean();
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0);
        Forwarder toFirst = new Forwarder(nodes.world, nodes.options(1).bindPort());
        Forwarder toSecond = new Forwarder(nodes.world, nodes.options(2).bindPort())) {
      nodes.advertise(1, toFirst.port());
      nodes.advertise(2, toSecond.port());
      nodes.start(1, 2);
      CodeInjectionForTesting.put(
          APPEND_ENTRIES,
          (local, remote, request) -> {
            if (hasProposal((AppendEntriesRequestProto) request[1])
                && lost.compareAndSet(false, true)) {
              toFirst.cut();
              toSecond.cut();
            }
            return true;
          });
      nodes.commit("last");
      assertThat(lost).isTrue();
      for (int node = 1; node <= 2; node++) {
        assertThat(nodes.get(node).witness().await(seen -> !seen.entries().isEmpty()).entries())
            .containsExactly("last");
      }
    } finally {
      CodeInjectionForTesting.remove(APPEND_ENTRIES);
    }
  }

  private static boolean hasProposal(AppendEntriesRequestProto request) {
    return request.getEntriesList().stream().anyMatch(LogEntryProto::hasStateMachineLogEntry);
  }
}
