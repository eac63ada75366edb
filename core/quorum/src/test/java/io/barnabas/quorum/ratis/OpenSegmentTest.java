package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenSegmentTest {
  @TempDir Path directory;

  /** Only a write makes the pages dirty again that a failed fsync has left in the page cache. */
  @Test
  void theOpenSegmentIsRewrittenUnchangedBeforeRatisStarts() throws IOException {
    QuorumMember self = new QuorumMember(1, new UUID(1, 1), TestNodes.HOST, 1);
    ClusterFile cluster = new ClusterFile(new UUID(7, 7), self, List.of(self), true);
    Path log = Files.createDirectories(cluster.raftDirectory(directory).resolve("current"));
    Path segment = Files.writeString(log.resolve("log_inprogress_0"), "entries");
    FileTime longAgo = FileTime.fromMillis(0);
    Files.setLastModifiedTime(segment, longAgo);

    cluster.fsyncOpenSegment(directory);

    assertThat(Files.getLastModifiedTime(segment)).isGreaterThan(longAgo);
    assertThat(segment).hasContent("entries");
  }
}
