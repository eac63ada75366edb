package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the last of three voters says. It has a cluster of its own, which it leaves unsteady. */
@Tag("soak")
class LostQuorumTest {
  @RegisterExtension
  static final ExplainFixture.Provider SITUATIONS = new ExplainFixture.Provider();

  @Test
  void oneVoterIsKilledAndOneIsFrozen(ExplainFixture all) throws Exception {
    String topic = all.topic("orders", 1, Map.of());
    ExplainFixture first = all.withOptions("-b", all.cluster().node(1).bootstrapServers());

    all.cluster().node(2).pause();
    try {
      all.cluster().node(3).kill();

      Explanation cluster = first.explain(ClusterCause.NO_ACTIVE_CONTROLLER, "cluster");
      Finding finding = ExplainFixture.finding(cluster, ClusterCause.NO_ACTIVE_CONTROLLER);
      assertThat(finding.steps().getFirst().text())
          .isEqualTo("Start nodes 2 and 3 again: 2 of the 3 controllers must run.");
      assertThat(first.explain(_ -> true, "topic", topic).findings())
          .anyMatch(it -> it.severity() == Severity.ERROR && it.what().contains("acks=all"));
    } finally {
      all.cluster().node(2).resume();
    }

    all.restartNodes();
    first.explain(Explanation::isHealthy, "cluster");
    first.explain(Explanation::isHealthy, "topic", topic);
  }
}
