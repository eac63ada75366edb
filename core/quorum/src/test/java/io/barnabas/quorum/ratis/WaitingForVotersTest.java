package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a node logs while it waits for the other voters after a restart. */
@Timeout(600)
@Tag("slow")
class WaitingForVotersTest {
  @TempDir Path root;

  @Test
  void lostDisksAreMentionedOnlyAfterALongWait() throws IOException {
    Bootstrap.Round round = roundWithoutTheOtherVoter();
    ManualClock clock = new ManualClock();
    List<String> lines = new ArrayList<>();
    WaitWarnings obstacles =
        new WaitWarnings(clock, (level, line) -> lines.add(level + " " + line));
    for (int second = 0; second <= 60; second++) {
      obstacles.logWaitReason("Waiting", round);
      clock.advance(TimeUnit.SECONDS.toNanos(1));
    }
    assertThat(lines)
        .hasSizeGreaterThan(1)
        .allSatisfy(line ->
            assertThat(line).startsWith("INFO").contains("2@127.0.0.1").doesNotContain("lost"));
    obstacles.logWaitReason("Waiting", round);
    assertThat(lines.getLast()).startsWith("WARN").contains("2@127.0.0.1", "disks are lost");
  }

  private Bootstrap.Round roundWithoutTheOtherVoter() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0)) {
      nodes.start(1, 2);
      nodes.commit("first");
      nodes.stop(1, 2);
      RatisOptions options = nodes.options(1);
      try (MembershipRpc rpc = new MembershipRpc(nodes.world.clock(), options)) {
        Bootstrap bootstrap = new Bootstrap(options, options.self(), rpc);
        ClusterFile own = bootstrap.readClusterFile().orElseThrow();
        Rejoin returning = new Rejoin(nodes.world.clock(), options, options.self(), rpc, bootstrap);
        returning.loadStoredLog(own);
        return returning.tryRejoin(own);
      }
    }
  }
}
