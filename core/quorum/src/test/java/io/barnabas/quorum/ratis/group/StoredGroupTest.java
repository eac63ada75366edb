package io.barnabas.quorum.ratis.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.quorum.ratis.TestNodes;
import io.barnabas.quorum.ratis.Witness;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.storage.LogEnd;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(600)
@Tag("slow")
class StoredGroupTest {
  @TempDir Path root;

  private static StoredGroup read(TestNodes nodes) throws IOException {
    Path directory = nodes.directory(1);
    return StoredGroup.read(
        ClusterFile.read(directory).orElseThrow(), directory, TestNodes.tuning());
  }

  private static List<String> entries(TestNodes nodes) throws IOException {
    Witness witness = new Witness(nodes.world);
    read(nodes).replay(witness);
    return witness.seen().entries();
  }

  private static List<Path> files(TestNodes nodes, String folder, String prefix)
      throws IOException {
    ClusterFile cluster = ClusterFile.read(nodes.directory(1)).orElseThrow();
    try (Stream<Path> all = Files.list(cluster.raftDirectory(nodes.directory(1)).resolve(folder))) {
      return all.filter(file -> String.valueOf(file.getFileName()).startsWith(prefix))
          .sorted()
          .toList();
    }
  }

  /** A power loss may keep only a part of what was written last. */
  @Test
  void aHalfWrittenEntryIsIgnored() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      nodes.start(1);
      List<String> entries = nodes.commitAll("a", 5);
      nodes.stop(1);
      assertThat(entries(nodes)).isEqualTo(entries);
      LogEnd end = read(nodes).logEnd();
      Path last = files(nodes, "current", "log_").getLast();
      try (FileChannel file = FileChannel.open(last, StandardOpenOption.WRITE)) {
        file.truncate(file.size() - 3);
      }
      assertThat(read(nodes).logEnd()).isEqualTo(new LogEnd(end.term(), end.index() - 1));
    }
  }

  @Test
  void aLogWithoutTheSnapshotBeforeItIsRefused() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.manySnapshots(), 1, 0)) {
      nodes.start(1);
      List<String> entries = nodes.commitAll("a".repeat(400), 60);
      nodes.stop(1);
      assertThat(entries(nodes)).isEqualTo(entries);
      for (Path snapshot : files(nodes, "sm", "snapshot")) {
        Files.delete(snapshot);
      }
      assertThatThrownBy(() -> read(nodes))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("Entry 0 is missing before");
    }
  }
}
