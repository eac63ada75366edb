package io.barnabas.quorum.ratis.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.TestNodes;
import io.barnabas.quorum.ratis.Witness;
import io.barnabas.quorum.ratis.config.RatisTuning;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class LogEvictorTest {
  private static final RatisTuning SMALL_SEGMENTS =
      new RatisTuning(150, 300, 20_000, 20 << 20, 10_000, 1 << 10);

  @TempDir Path root;

  /** The evictor asks for the log's lock just after the close has asked for it. */
  @Test
  void aNodeStopsWhileSegmentsAreToBeDroppedFromMemory() throws IOException {
    try (TestNodes nodes = new TestNodes(root, SMALL_SEGMENTS, 1, 0)) {
      nodes.start(1);
      List<String> entries = nodes.commitAll("e".repeat(1_000), 150);
      RaftServer.Division division =
          Objects.requireNonNull(nodes.get(1).quorum().node().division());
      SegmentedRaftLog log = (SegmentedRaftLog) division.getRaftLog();
      Thread evictor = threadNamed(division.getMemberId() + "-cacheEviction");
      awaitLastEntry(nodes, log);
      CompletableFuture<Void> stopped;
      try (var _ = log.readLock()) {
        stopped = CompletableFuture.runAsync(() -> stop(nodes));
        await(nodes, LogEvictorTest::isLogClosing);
        for (long index = 0; index <= log.getLastCommittedIndex(); index++) {
          assertThat(log.get(index)).isNotNull();
        }
        await(nodes, () -> !evictor.isAlive() || isIn(evictor, "checkAndEvictCache"));
      }
      stopped.join();
      nodes.start(1);
      assertThat(nodes.get(1).witness().await(Witness.Seen::active).entries()).isEqualTo(entries);
    }
  }

  /** Ratis notes each commit in an entry of its own, and needs the lock for that. */
  private static void awaitLastEntry(TestNodes nodes, SegmentedRaftLog log) throws IOException {
    while (true) {
      long last = log.getNextIndex() - 1;
      if (log.getLastCommittedIndex() == last && log.get(last).hasMetadataEntry()) {
        return;
      }
      nodes.world.threads().sleep(1_000_000);
    }
  }

  private static void stop(TestNodes nodes) {
    try {
      nodes.stop(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Thread threadNamed(String start) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith(start))
        .findFirst()
        .orElseThrow();
  }

  private static boolean isLogClosing() {
    return Thread.getAllStackTraces().keySet().stream().anyMatch(thread -> isIn(thread, "close"));
  }

  private static boolean isIn(Thread thread, String methodOfLog) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame ->
            frame.getClassName().equals(SegmentedRaftLog.class.getName())
                && frame.getMethodName().equals(methodOfLog));
  }

  private static void await(TestNodes nodes, BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      nodes.world.threads().sleep(1_000_000);
    }
  }
}
