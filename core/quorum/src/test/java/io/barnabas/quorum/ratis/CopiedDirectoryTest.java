package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.config.RatisTuning;
import io.barnabas.quorum.ratis.group.StoredGroup;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A directory that is copied in two passes keeps the files that the source has since removed. */
@Tag("slow")
class CopiedDirectoryTest {
  @TempDir Path root;
  private final List<String> entries = new ArrayList<>();

  @Test
  void anOpenSegmentThatWasClosedBetweenThePassesIsSetAside() throws IOException {
    startsAfterTwoPasses(new RatisTuning(150, 300, 20_000, 20 << 20, 10_000, 1 << 10), 15);
  }

  @Test
  void segmentsThatWerePurgedBetweenThePassesAreSetAside() throws IOException {
    startsAfterTwoPasses(TestNodes.manySnapshots(), 60);
  }

  private void startsAfterTwoPasses(RatisTuning tuning, int entriesBetween) throws IOException {
    try (TestNodes nodes = new TestNodes(root, tuning, 1, 0)) {
      nodes.start(1);
      commit(nodes, 15);
      nodes.stop(1);
      Map<Path, byte[]> firstPass = segments(nodes);
      nodes.start(1);
      commit(nodes, entriesBetween);
      nodes.stop(1);
      leaveOver(firstPass);

      nodes.start(1);
      commit(nodes, 1);

      assertThat(nodes.get(1).witness().seen().entries()).isEqualTo(entries);
      assertThat(nodes.directory(1).resolve("set-aside")).isNotEmptyDirectory();
    }
  }

  @Test
  void anOpenSegmentWithEntriesThatNoOtherFileHasIsKept() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      nodes.start(1);
      commit(nodes, 1);
      nodes.stop(1);
      nodes.start(1);
      commit(nodes, 1);
      nodes.stop(1);
      // A new term closes the segment, so the first term's entries are in a file of their own.
      Path closed =
          segments(nodes).keySet().stream()
              .filter(file -> file.getFileName().toString().startsWith("log_0-"))
              .findFirst()
              .orElseThrow();
      Path open = Files.move(closed, closed.resolveSibling("log_inprogress_0"));
      Path directory = nodes.directory(1);
      ClusterFile cluster = ClusterFile.read(directory).orElseThrow();

      StoredGroup stored = StoredGroup.read(cluster, directory, TestNodes.tuning());

      assertThat(stored.setStaleSegmentsAside(directory)).isFalse();
      assertThat(open).exists();
    }
  }

  private void commit(TestNodes nodes, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      entries.add(entries.size() + "x".repeat(900));
      nodes.commit(entries.getLast());
    }
  }

  private static Map<Path, byte[]> segments(TestNodes nodes) throws IOException {
    Path directory = nodes.directory(1);
    Path log = ClusterFile.read(directory).orElseThrow().raftDirectory(directory);
    Map<Path, byte[]> segments = new HashMap<>();
    try (Stream<Path> files = Files.list(log.resolve("current"))) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().startsWith("log_")) {
          segments.put(file, Files.readAllBytes(file));
        }
      }
    }
    return segments;
  }

  private static void leaveOver(Map<Path, byte[]> firstPass) throws IOException {
    for (Map.Entry<Path, byte[]> file : firstPass.entrySet()) {
      if (!Files.exists(file.getKey())) {
        Files.write(file.getKey(), file.getValue());
      }
    }
  }
}
