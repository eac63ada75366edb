package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.InitialState;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.quorum.ratis.config.ExistingData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Node 1 returns with an unmarked older copy of its directory, and goes on with node 3, which was
 * behind. Only node 2, and perhaps the observer 4, have the entries that were committed in between.
 */
@Tag("slow")
class OlderCopyTest {
  private static final long PATIENCE_NANOS = 60_000_000_000L;

  @TempDir Path root;

  @Test
  void theIntactVoterWaitsAndItsEntriesAreRecovered() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0)) {
      goOnFromOlderCopy(nodes, 2);
      try (RatisQuorum intact = nodes.open(2)) {
        awaitConflicts(nodes, 2);
        // The conflict stays when the leader changes, and when its log has grown past the entry.
        nodes.commitAll("other", 20);
        nodes.get(nodes.awaitActive()).quorum().transferLeadership();
        nodes.commit("of the next leader");
        awaitConflicts(nodes, 2);
        assertThat(intact.bootstrapped()).isNotDone();
      }

      nodes.stop(1, 3);
      int _ =
          LostMajority.read(nodes.world, nodes.options(2).with(existingData(nodes)))
              .orElseThrow()
              .rebootstrap();
      nodes.start(2);
      nodes.start(1, 3);

      for (int node = 1; node <= 3; node++) {
        awaitEntries(nodes, node, List.of("common", "lost0", "lost1", "lost2"));
      }
      awaitConflicts(nodes);
    }
  }

  @Test
  void aRestoreGivesUpTheEntriesOfAVoterAndOfAnObserver() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 1)) {
      goOnFromOlderCopy(nodes, 2, 4);
      // The others may repeat the lost terms. Then only the entries' content differs.
      nodes.commitAll("other", 20);
      try (RatisQuorum _ = nodes.open(2);
          RatisQuorum _ = nodes.open(4)) {
        awaitConflicts(nodes, 2, 4);
      }

      for (int node : List.of(2, 4)) {
        RatisQuorum.declareRestored(nodes.directory(node));
        nodes.start(node);
        awaitEntries(nodes, node, nodes.get(nodes.awaitActive()).witness().seen().entries());
      }
      awaitConflicts(nodes);
    }
  }

  /** An observer cannot win an election, so this one runs until the others have a leader. */
  @Test
  void aRunningMemberStopsFollowing() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 1)) {
      loseEntries(nodes, 2, 4);
      nodes.stop(2);
      nodes.start(1, 3);

      awaitConflicts(nodes, 4);

      RatisQuorum observer = nodes.get(4).quorum();
      await(nodes, () -> observer.leadership().leaderId().isEmpty());
      nodes.commitAll("other", 20);
      assertThat(observer.status().leadership().leaderId()).isEmpty();
      assertThat(nodes.get(4).witness().seen().entries())
          .containsExactly("common", "lost0", "lost1", "lost2");
      assertThat(nodes.get(4).witness().seen().failures()).isEmpty();
    }
  }

  private void goOnFromOlderCopy(TestNodes nodes, int... intact) throws IOException {
    loseEntries(nodes, intact);
    nodes.stop(intact);
    nodes.start(1, 3);
    int _ = nodes.awaitActive();
  }

  /** Leaves nodes 1 and 3 stopped, and the intact ones running. */
  private void loseEntries(TestNodes nodes, int... intact) throws IOException {
    nodes.start(1, 2, 3);
    for (int node : intact) {
      if (node > 3) {
        nodes.start(node);
      }
    }
    nodes.commit("common");
    for (int node : intact) {
      awaitEntries(nodes, node, List.of("common"));
    }
    awaitEntries(nodes, 1, List.of("common"));
    nodes.stop(3, 1);
    Path copy = root.resolve("copy");
    try (Stream<Path> paths = Files.walk(nodes.directory(1))) {
      for (Path path : paths.toList()) {
        Files.copy(path, copy.resolve(nodes.directory(1).relativize(path)));
      }
    }
    nodes.start(1);
    nodes.commitAll("lost", 3);
    for (int node : intact) {
      awaitEntries(nodes, node, List.of("common", "lost0", "lost1", "lost2"));
    }
    nodes.stop(1);
    Files.move(nodes.directory(1), root.resolve("lost"));
    Files.move(copy, nodes.directory(1));
  }

  private static ExistingData existingData(TestNodes nodes) {
    return new ExistingData(
        Optional.empty(),
        stored -> {
          Witness witness = new Witness(nodes.world);
          stored.replay(witness);
          int last = witness.seen().entries().size();
          return new InitialState(last, last + 1, witness.snapshot());
        });
  }

  private static void awaitEntries(TestNodes nodes, int node, List<String> entries) {
    await(nodes, () -> nodes.get(node).witness().seen().entries().equals(entries));
  }

  private static void awaitConflicts(TestNodes nodes, Integer... expected) {
    await(
        nodes,
        () -> {
          QuorumStatus status = nodes.get(nodes.awaitActive()).quorum().status();
          return status.conflicting().equals(List.of(expected));
        });
  }

  private static void await(TestNodes nodes, BooleanSupplier condition) {
    long deadlineNanos = nodes.world.clock().nanoTime() + PATIENCE_NANOS;
    while (!condition.getAsBoolean()) {
      assertThat(nodes.world.clock().nanoTime()).isLessThan(deadlineNanos);
      nodes.world.threads().sleep(10_000_000);
    }
  }
}
