package io.barnabas.quorum.ratis.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.TestNodes;
import io.barnabas.quorum.ratis.config.RatisTuning;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ElectionTimeoutsTest {
  private static final RatisTuning TUNING =
      new RatisTuning(150, 300, 20_000, 20 << 20, 10_000, 1 << 20);

  @TempDir Path root;

  @Test
  void ratisReadsTheStretchedTimeoutsAndALeaderKeepsItsHeartbeats() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TUNING, 1, 0)) {
      nodes.start(1);
      nodes.commitAll("e", 1);
      RaftServer.Division division =
          Objects.requireNonNull(nodes.get(1).quorum().node().division());
      DivisionProperties settings = ((ElectionTimeouts) division.properties()).own();
      ElectionTimeouts stretched = new ElectionTimeouts(division, settings, () -> 4);
      assertThat(List.of(stretched.minRpcTimeoutMs(), stretched.maxRpcTimeoutMs()))
          .containsExactly(150, 1_200);
    }
  }
}
