package io.barnabas.admin.explain.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Finding;
import io.barnabas.reports.node.HeapUse;
import io.barnabas.world.heap.HeapShare;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class HeapFindingsTest {
  private static final long REFUSED_MS = 1_000_000;

  private static HeapShare.Builder share(String label) {
    return HeapShare.named(label, label);
  }

  private static HeapUse use(HeapShare share, long limitMib, OptionalLong refusedMs) {
    return new HeapUse(
        share.label(),
        share.contents(),
        share.atLimit(),
        share.holdsUpClients(),
        3 << 20,
        limitMib << 20,
        8 << 20,
        refusedMs);
  }

  @Test
  void onlyAShareThatHoldsUpClientsIsAProblemAndOnlyForAMinute() {
    List<HeapUse> shares =
        List.of(
            use(
                share("groups").holdsUpClientsAtLimit("Groups are refused."),
                4,
                OptionalLong.of(REFUSED_MS)),
            use(
                share("fetch_sessions").degradesAtLimit("Sessions are evicted."),
                8,
                OptionalLong.of(REFUSED_MS)),
            use(
                share("connections").holdsUpClientsAtLimit("Clients wait."),
                3,
                OptionalLong.empty()));

    List<Finding> found = HeapFindings.of(2, shares, REFUSED_MS + 59_000);

    assertThat(found).extracting(Finding::isProblem).containsExactly(true, false);
    assertThat(found.getFirst().what()).contains("'groups' of node 2");
    assertThat(found.getFirst().why().orElseThrow()).contains("4.0 MiB", "would be 8.0 MiB");
    assertThat(found.getLast().why().orElseThrow()).doesNotContain("borrowed");
    assertThat(HeapFindings.of(2, shares, REFUSED_MS + 60_000)).isEmpty();
  }
}
