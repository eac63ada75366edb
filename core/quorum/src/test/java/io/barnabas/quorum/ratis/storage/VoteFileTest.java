package io.barnabas.quorum.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.quorum.ratis.TestNodes;
import io.barnabas.quorum.ratis.Witness;
import io.barnabas.quorum.ratis.config.RatisTuning;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class VoteFileTest {
  private static final RatisTuning TUNING =
      new RatisTuning(150, 300, 20_000, 20 << 20, 10_000, 1 << 20);

  @TempDir Path root;

  private static RaftServer.Division division(TestNodes nodes) {
    return Objects.requireNonNull(nodes.get(1).quorum().node().division());
  }

  /** A full disk leaves each file empty that Ratis replaces. */
  @Test
  void emptyFilesOfTheMembersAndOfASnapshotsSumDoNoHarm() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TUNING, 1, 0)) {
      nodes.start(1);
      List<String> entries = nodes.commitAll("e", 3);
      RaftStorageDirectory folders = division(nodes).getRaftStorage().getStorageDir();
      Path members = folders.getCurrentDir().toPath().resolve("raft-meta.conf");
      byte[] before = Files.readAllBytes(members);
      Files.write(members, new byte[0]);
      assertThat(division(nodes).getStateMachine().takeSnapshot()).isPositive();
      assertThat(members).hasBinaryContent(before);
      nodes.stop(1);
      try (DirectoryStream<Path> sums =
          Files.newDirectoryStream(folders.getStateMachineDir().toPath(), "*.md5")) {
        for (Path sum : sums) {
          Files.write(sum, new byte[0]);
        }
      }
      nodes.start(1);
      Witness.Seen seen = nodes.get(1).witness().await(Witness.Seen::active);
      assertThat(seen.snapshotsLoaded()).isOne();
      assertThat(seen.entries()).isEqualTo(entries);
    }
  }

  /** The device /dev/full stands for a full disk. */
  @Test
  void aTermThatCannotBeWrittenLeavesTheLastOneAndRatisReadsThat() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TUNING, 1, 0)) {
      nodes.start(1);
      List<String> entries = nodes.commitAll("e", 1);
      RaftServer.Division division = division(nodes);
      RaftStorageMetadata last = division.getRaftLog().loadMetadata();
      RaftStorageMetadata newer =
          RaftStorageMetadata.valueOf(last.getTerm() + 100, last.getVotedFor());
      Path current = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
      division.getRaftLog().persistMetadata(newer);
      assertThat(current.resolve(VoteFile.NAME))
          .as("not written by Ratis, which adds a date")
          .hasContent("term=%s\nvotedFor=%s".formatted(newer.getTerm(), last.getVotedFor()));
      Path next =
          Files.createSymbolicLink(current.resolve(VoteFile.NAME + ".tmp"), Path.of("/dev/full"));
      assertThatThrownBy(() -> division.getRaftLog().persistMetadata(last))
          .isInstanceOf(IOException.class);
      assertThat(division.getRaftLog().loadMetadata()).isEqualTo(newer);
      Files.delete(next);
      Witness.Seen resumed =
          nodes
              .get(1)
              .witness()
              .await(
                  seen -> seen.active() && seen.leaderships().getLast().epoch() > newer.getTerm());
      assertThat(resumed.failures()).isEmpty();
      nodes.stop(1);
      nodes.start(1);
      assertThat(nodes.get(1).witness().await(Witness.Seen::active).entries()).isEqualTo(entries);
      assertThat(division(nodes).getInfo().getCurrentTerm()).isGreaterThan(newer.getTerm());
    }
  }
}
