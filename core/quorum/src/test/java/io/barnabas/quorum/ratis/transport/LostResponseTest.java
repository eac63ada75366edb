package io.barnabas.quorum.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.Forwarder;
import io.barnabas.quorum.ratis.TestNodes;
import io.barnabas.quorum.ratis.group.UnflushedEntries;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class LostResponseTest {
  private static final String APPEND_ENTRIES = "RaftServerImpl.appendEntries";
  private static final String APPEND_RECORD = "LogSegment.append";

  @TempDir Path root;

  /** The connection breaks after the follower has got the entry. No later entry follows. */
  @Test
  void theLastEntryIsCommittedThoughItsResponseWasLost() throws IOException {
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

  @Test
  void aFollowersEntriesAreUnderWayUntilTheyAreFsynced() throws IOException {
    AtomicBoolean seen = new AtomicBoolean();
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0)) {
      nodes.start(1, 2);
      CodeInjectionForTesting.put(
          APPEND_RECORD,
          (local, remote, none) -> {
            seen.compareAndSet(false, isAnyUnderWay(nodes));
            return true;
          });
      nodes.commit("one");
      assertThat(seen).isTrue();
      while (isAnyUnderWay(nodes)) {
        nodes.world.threads().sleep(1_000_000);
      }
      // The hook must not ask nodes that stop.
      CodeInjectionForTesting.remove(APPEND_RECORD);
    } finally {
      CodeInjectionForTesting.remove(APPEND_RECORD);
    }
  }

  private static boolean isAnyUnderWay(TestNodes nodes) {
    return Stream.of(1, 2)
        .map(node -> Objects.requireNonNull(nodes.get(node).quorum().node().division()))
        .anyMatch(division -> LongStream.range(0, 1_000).anyMatch(new UnflushedEntries(division)));
  }

  private static boolean hasProposal(AppendEntriesRequestProto request) {
    return request.getEntriesList().stream().anyMatch(LogEntryProto::hasStateMachineLogEntry);
  }
}
