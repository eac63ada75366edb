package io.barnabas.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * After a change of the members has failed, Ratis sends nothing to observers that joined before.
 */
@Timeout(600)
@Tag("slow")
class ForgottenMemberTest {
  @TempDir Path root;

  @Test
  void theOnlyVoterRestartsItsRaftAndGoesOn() throws IOException {
    try (TestNodes nodes = new TestNodes(root, TestNodes.tuning(), 1, 2)) {
      nodes.start(1, 2);
      nodes.commit("before");
      nodes.get(2).witness().await(seen -> seen.entries().equals(List.of("before")));
      Witness voter = nodes.get(1).witness();
      int epoch = voter.seen().leaderships().getLast().epoch();
      // No process listens at port 1, so node 3 cannot become a member.
      nodes.advertise(3, 1);
      nodes.start(3);
      voter.await(seen ->
          !seen.failures().isEmpty()
              || (seen.active() && seen.leaderships().getLast().epoch() > epoch));
      assertThat(voter.seen().failures()).isEmpty();
      nodes.stop(3);
      nodes.commit("after");
      nodes.get(2).witness().await(seen -> seen.entries().equals(List.of("before", "after")));
    }
  }
}
