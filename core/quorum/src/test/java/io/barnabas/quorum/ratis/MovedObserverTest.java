package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An observer comes back with its disk at another address, as a container does. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class MovedObserverTest {
  private static final int OBSERVER = 4;

  @TempDir Path root;

  @Test
  void thisLeaderAndTheNextSendToTheNewAddress() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 3, 1)) {
      nodes.start(1, 2, 3, OBSERVER);
      commitAndObserve(nodes, "at the first address");
      nodes.stop(OBSERVER);
      nodes.changePort(OBSERVER);
      nodes.start(OBSERVER);
      commitAndObserve(nodes, "at the second address");
      nodes.stop(nodes.awaitActive());
      commitAndObserve(nodes, "from the next leader");
      assertThat(nodes.get(nodes.awaitActive()).quorum().status().listeners())
          .extracting(each -> each.member())
          .containsExactly(nodes.options(OBSERVER).self());
    }
  }

  private static void commitAndObserve(TestNodes nodes, String entry) throws IOException {
    nodes.commit(entry);
    nodes.get(OBSERVER).witness().await(seen -> seen.entries().contains(entry));
  }
}
