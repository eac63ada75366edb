package io.barnabas.admin.explain.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.cluster.ClusterView.Member;
import io.barnabas.admin.explain.Finding;
import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventKind;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class StabilityFindingsTest {
  private static Member voter(int id, long leads) {
    return new Member(
        id,
        "",
        Optional.empty(),
        true,
        true,
        id == 1,
        Member.State.OK,
        leads,
        30,
        Optional.empty(),
        OptionalLong.empty());
  }

  private static List<String> causes(List<Member> members, List<Event> events) {
    return new StabilityFindings(members, events).all().stream().map(Finding::cause).toList();
  }

  private static List<String> after(int times, EventKind kind, String cause) {
    Event event =
        new Event(
            0,
            0,
            kind,
            cause,
            "",
            "",
            OptionalInt.of(1),
            OptionalInt.empty(),
            Optional.empty(),
            OptionalInt.empty(),
            Optional.empty(),
            Optional.empty(),
            Map.of());
    return causes(
        List.of(voter(1, 10), voter(2, 10), voter(3, 10)), Collections.nCopies(times, event));
  }

  @Test
  void aNodeFlapsAtItsThirdFailure() {
    assertThat(after(2, EventKind.BROKER_FENCED, "SESSION_TIMEOUT")).isEmpty();
    assertThat(after(3, EventKind.BROKER_FENCED, "SESSION_TIMEOUT"))
        .containsExactly("NODE_FLAPPING");
    assertThat(after(3, EventKind.BROKER_REGISTERED, "CRASH")).containsExactly("NODE_FLAPPING");
  }

  @Test
  void cleanStopsAreNoFailures() {
    assertThat(after(3, EventKind.BROKER_FENCED, "CONTROLLED_SHUTDOWN")).isEmpty();
    assertThat(after(3, EventKind.BROKER_FENCED, "RESTART")).isEmpty();
  }

  @Test
  void theVotersFlapWithMoreElectionsThanARollingRestartTakes() {
    assertThat(after(4, EventKind.CONTROLLER_CHANGED, "QUORUM_ELECTION")).isEmpty();
    assertThat(after(5, EventKind.CONTROLLER_CHANGED, "RESTART")).isEmpty();
    assertThat(after(5, EventKind.CONTROLLER_CHANGED, "QUORUM_ELECTION"))
        .containsExactly("CONTROLLER_FLAPPING");
  }

  @Test
  void oneLeaderOfManyPartitionsIsNoted() {
    assertThat(causes(List.of(voter(1, 9), voter(2, 0)), List.of())).isEmpty();
    assertThat(causes(List.of(voter(1, 30), voter(2, 0)), List.of()))
        .containsExactly("LEADERS_ON_ONE_NODE");
  }
}
