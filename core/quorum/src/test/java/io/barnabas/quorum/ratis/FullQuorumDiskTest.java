package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.barnabas.quorum.ratis.storage.ClusterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose quorum cannot write for lack of space waits, and then takes part again. */
@Tag("slow")
class FullQuorumDiskTest {
  private static final Path FULL = Path.of("/dev/full");
  private static final long PATIENCE_NANOS = 60_000_000_000L;

  @TempDir Path root;

  /**
   * A link to /dev/full makes each write of the vote fail as on a full disk. Ratis removes it when
   * it restarts.
   */
  @Test
  void aVoterThatCannotStoreItsVoteWaitsForSpace() throws IOException {
    assumeTrue(Files.exists(FULL));
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      nodes.start(1, 2, 3);
      nodes.commit("before");
      int leader = nodes.awaitActive();
      int victim = leader % 3 + 1;
      Files.createSymbolicLink(current(nodes, victim).resolve("raft-meta.tmp"), FULL);
      Object before = nodes.get(victim).quorum().node().division();

      nodes.stop(leader);
      nodes.start(leader);
      nodes.commit("while it is full");
      await(nodes, victim, () -> !Objects.equals(before, division(nodes, victim)));
      nodes.commit("after");

      await(nodes, victim, () -> nodes.get(victim).witness().seen().entries().size() == 3);
    }
  }

  /** On a full disk, Ratis replaces its file of members with an empty one. */
  @Test
  void aVoterStartsWithAnEmptyFileOfMembers() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      nodes.start(1);
      nodes.commit("before");
      nodes.stop(1);
      Files.write(current(nodes, 1).resolve("raft-meta.conf"), new byte[0]);

      nodes.start(1);
      nodes.commit("after");

      assertThat(nodes.get(1).witness().seen().entries()).containsExactly("before", "after");
    }
  }

  /** A folder with the name of the temporary file makes every write of the members fail. */
  @Test
  void aVoterThatCannotWriteItsFileOfMembersReplaysItsLog() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      nodes.start(1);
      nodes.commit("before");
      nodes.stop(1);
      Files.createDirectory(current(nodes, 1).resolve("raft-meta.conf.tmp"));

      nodes.start(1);

      await(nodes, 1, () -> nodes.get(1).witness().seen().entries().contains("before"));
    }
  }

  @Test
  void aFailedAppendReleasesTheReserveWhichIsWrittenAgainLater() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      nodes.start(1);
      nodes.commit("before");
      Path reserve = nodes.directory(1).resolve("reserve");
      await(nodes, 1, () -> Files.exists(reserve));
      Object before = division(nodes, 1);

      failLog(nodes, "No space left on device");
      await(nodes, 1, () -> !Objects.equals(before, division(nodes, 1)));
      assertThat(reserve).doesNotExist();
      nodes.commit("after");

      assertThat(nodes.get(1).witness().seen().entries()).isEqualTo(List.of("before", "after"));
      await(nodes, 1, () -> Files.exists(reserve));
    }
  }

  @Test
  void anotherErrorOfTheDiskStillEndsTheQuorum() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      nodes.start(1);
      nodes.commit("before");

      failLog(nodes, "Input/output error");

      assertThat(nodes.get(1).witness().await(seen -> !seen.failures().isEmpty()).failures())
          .singleElement()
          .satisfies(failure -> assertThat(failure).hasRootCauseMessage("Input/output error"));
    }
  }

  private static Path current(TestNodes nodes, int node) throws IOException {
    Path directory = nodes.directory(node);
    return ClusterFile.read(directory).orElseThrow().raftDirectory(directory).resolve("current");
  }

  private static Object division(TestNodes nodes, int node) {
    return Objects.requireNonNull(nodes.get(node).quorum().node().division());
  }

  private static void failLog(TestNodes nodes, String error) {
    Objects.requireNonNull(nodes.get(1).quorum().node().division())
        .getStateMachine()
        .event()
        .notifyLogFailed(
            new IOException("Log already failed", new IOException(error)),
            LogEntryProto.getDefaultInstance());
  }

  private static void await(TestNodes nodes, int node, BooleanSupplier condition) {
    long deadlineNanos = nodes.world.clock().nanoTime() + PATIENCE_NANOS;
    do {
      assertThat(nodes.get(node).witness().seen().failures()).isEmpty();
      assertThat(nodes.world.clock().nanoTime()).isLessThan(deadlineNanos);
      nodes.world.threads().sleep(10_000_000);
    } while (!condition.getAsBoolean());
  }
}
