package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Connections that stay open but deliver nothing. Ratis (3.3.0) would use them for ever. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SilentConnectionTest {
  @TempDir Path root;

  @Test
  void aLeaderReconnectsToAVoterThatDoesNotHearIt() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 0);
        Forwarder first = forwarderTo(nodes, 1);
        Forwarder second = forwarderTo(nodes, 2);
        Forwarder third = forwarderTo(nodes, 3)) {
      nodes.start(1, 2, 3);
      nodes.commit("before");
      int follower = nodes.awaitActive() % 3 + 1;
      awaitEntries(nodes, follower, "before");
      List.of(first, second, third).get(follower - 1).silence();
      nodes.commit("after");
      awaitEntries(nodes, follower, "before", "after");
    }
  }

  /** Only the former leader has the last entry, so it alone can be elected. */
  @Test
  void aCandidateReconnectsToAVoterWhoseVoteItNeeds() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 2, 0);
        Forwarder first = forwarderTo(nodes, 1);
        Forwarder second = forwarderTo(nodes, 2)) {
      nodes.start(1, 2);
      nodes.commit("before");
      int follower = 3 - nodes.awaitActive();
      awaitEntries(nodes, follower, "before");
      List.of(first, second).get(follower - 1).silence();
      nodes.commit("after");
      awaitEntries(nodes, follower, "before", "after");
    }
  }

  private static Forwarder forwarderTo(TestNodes nodes, int node) throws IOException {
    Forwarder forwarder = new Forwarder(nodes.world, nodes.options(node).port());
    nodes.advertise(node, forwarder.port());
    return forwarder;
  }

  private static void awaitEntries(TestNodes nodes, int node, String... entries) {
    Witness.Seen seen =
        nodes.get(node).witness().await(each -> each.entries().size() >= entries.length);
    assertThat(seen.entries()).containsExactly(entries);
    assertThat(seen.failures()).isEmpty();
  }
}
