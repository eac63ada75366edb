package io.barnabas.quorum.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.quorum.ratis.TestNodes;
import io.barnabas.quorum.ratis.Witness;
import io.barnabas.quorum.ratis.group.StoredGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The newest of two snapshots of the only voter is damaged. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SnapshotFilesTest {
  @TempDir Path root;
  private final List<String> entries = new ArrayList<>();

  @Test
  void aSnapshotWithoutMd5IsUsedIfTheLogBeginsAfterTheOlderOne() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      Path newest = stopWithTwoSnapshots(nodes, true);
      Files.delete(newest.resolveSibling(newest.getFileName() + ".md5"));
      assertItStartsWithAllEntries(nodes);
    }
  }

  @Test
  void aCorruptSnapshotIsNamedIfTheLogBeginsAfterTheOlderOne() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      Path newest = stopWithTwoSnapshots(nodes, true);
      flipLastBit(newest);
      assertThatThrownBy(() -> nodes.start(1))
          .hasMessageContainingAll(newest + " is corrupt", "barnabas restore");
    }
  }

  @Test
  void theOlderSnapshotAndTheLogReplaceACorruptSnapshot() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      Path newest = stopWithTwoSnapshots(nodes, false);
      flipLastBit(newest);
      byte[] damaged = Files.readAllBytes(newest);
      assertItStartsWithAllEntries(nodes);
      assertThat(newest).doesNotExist();
      assertThat(Path.of(newest + ".doubtful")).hasBinaryContent(damaged);
    }
  }

  @Test
  void aLogOfAnotherTermDoesNotStandIn() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      Path newest = stopWithTwoSnapshots(nodes, false);
      TermIndex last = SnapshotFiles.lastEntryOf(newest);
      String name = "snapshot.%s_%s".formatted(last.getTerm() + 1, last.getIndex());
      Path ofLaterTerm = Files.move(newest, newest.resolveSibling(name));
      ClusterFile cluster = ClusterFile.read(nodes.directory(1)).orElseThrow();
      StoredGroup stored = StoredGroup.read(cluster, nodes.directory(1), TestNodes.tuning());
      assertThat(stored.setDoubtfulSnapshotAside()).isFalse();
      assertThat(ofLaterTerm).exists();
    }
  }

  @Test
  void anIndexOfZeroDoesNotPassForEmptyMetadata() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      Path newest = stopWithTwoSnapshots(nodes, true);
      byte[] bytes = Files.readAllBytes(newest);
      Files.write(newest, ByteBuffer.wrap(bytes).putLong(Integer.BYTES, 0).array());
      assertThatThrownBy(() -> nodes.start(1)).hasStackTraceContaining("up to 0 contradicts");
    }
  }

  @Test
  void aSnapshotWithoutMd5IsUsedIfTheLogEndsBeforeIt() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 0)) {
      Path newest = stopWithTwoSnapshots(nodes, false);
      Files.delete(newest.resolveSibling(newest.getFileName() + ".md5"));
      delete(newest.resolveSibling("../current"), "log_inprogress_*");
      assertItStartsWithAllEntries(nodes);
    }
  }

  @Test
  void theCrcLacksTheIndexButANegativeOneIsCorrupt() throws IOException {
    Path file = root.resolve("snapshot.1_1");
    var _ = SnapshotFiles.write(file, new SnapshotFiles.Content(-1, new byte[1]));
    assertThatThrownBy(() -> SnapshotFiles.read(file)).hasMessageEndingWith("is corrupt");
  }

  /** Returns the newer one. Each start begins a segment, so the second has what lies between. */
  private Path stopWithTwoSnapshots(TestNodes nodes, boolean purged) throws IOException {
    nodes.start(1);
    entries.addAll(nodes.commitAll("first", 2));
    var _ = division(nodes).getStateMachine().takeSnapshot();
    nodes.stop(1);
    nodes.start(1);
    entries.addAll(nodes.commitAll("second", 2));
    nodes.stop(1);
    nodes.start(1);
    entries.addAll(nodes.commitAll("third", 2));
    var _ = division(nodes).getStateMachine().takeSnapshot();
    RaftStorageDirectory folders = division(nodes).getRaftStorage().getStorageDir();
    nodes.stop(1);
    if (purged) {
      delete(folders.getCurrentDir().toPath(), "log_*-*");
    }
    return SnapshotFiles.listNewestFirst(folders.getStateMachineDir().toPath()).getFirst();
  }

  private static void delete(Path folder, String glob) throws IOException {
    try (DirectoryStream<Path> segments = Files.newDirectoryStream(folder, glob)) {
      for (Path segment : segments) {
        Files.delete(segment);
      }
    }
  }

  private void assertItStartsWithAllEntries(TestNodes nodes) throws IOException {
    nodes.start(1);
    assertThat(nodes.get(1).witness().await(Witness.Seen::active).entries()).isEqualTo(entries);
  }

  private static void flipLastBit(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1] ^= 1;
    Files.write(file, bytes);
  }

  private static RaftServer.Division division(TestNodes nodes) {
    return Objects.requireNonNull(nodes.get(1).quorum().node().division());
  }
}
