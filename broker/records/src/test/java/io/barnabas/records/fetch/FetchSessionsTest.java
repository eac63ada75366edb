package io.barnabas.records.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.junit.jupiter.api.Test;

/** The bound on the bytes of all fetch sessions. */
class FetchSessionsTest {
  private static final String LONGEST = "\u0100" + "t".repeat(Short.MAX_VALUE - 2);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final FetchSessions sessions = new FetchSessions(world, 1_000, 200_000);

  private static FetchedPartition partition(String topic, int number) {
    return new FetchedPartition(
        FetchedPartition.Key.byName(topic, number), new FetchPartition(), false);
  }

  private Optional<FetchSession> open(String topic) {
    return sessions.open(List.of(partition(topic, 0)), false, OptionalInt.empty());
  }

  private FetchContext add(FetchSession session, int epoch, FetchedPartition more) {
    FetchMetadata metadata = new FetchMetadata(session.id(), epoch);
    return sessions.context(
        new RequestedPartitions(metadata, false, Map.of(more.key(), more), List.of()));
  }

  @Test
  void longNamesCountUntilTheirSessionIsIdle() {
    assertThat(open(LONGEST)).isPresent();
    assertThat(open(LONGEST)).isEmpty();
    assertThat(open("short")).isPresent();

    world.runFor(TimeUnit.MINUTES.toNanos(3));
    assertThat(open(LONGEST)).isPresent();
  }

  @Test
  void aSessionThatOutgrowsTheBoundEnds() {
    FetchSession session = open(LONGEST).orElseThrow();
    assertThat(add(session, 1, partition(LONGEST, 0))).isInstanceOf(FetchContext.Incremental.class);
    assertThat(add(session, 2, partition(LONGEST, 1))).isInstanceOf(FetchContext.Incremental.class);
    assertThat(add(session, 3, partition(LONGEST, 1)))
        .isEqualTo(new FetchContext.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND));
    assertThat(open(LONGEST)).isPresent();
  }

  @Test
  void theSessionOfAFollowerHasABoundOfItsOwn() {
    OptionalInt broker = OptionalInt.of(2);
    assertThat(open(LONGEST)).isPresent();
    assertThat(sessions.open(List.of(partition(LONGEST, 0), partition(LONGEST, 1)), false, broker))
        .isEmpty();

    FetchSession session =
        sessions.open(List.of(partition(LONGEST, 0)), false, broker).orElseThrow();
    assertThat(add(session, 1, partition("short", 0))).isInstanceOf(FetchContext.Incremental.class);
    assertThat(add(session, 2, partition(LONGEST, 1))).isInstanceOf(FetchContext.Incremental.class);
    assertThat(add(session, 3, partition(LONGEST, 1)))
        .isEqualTo(new FetchContext.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND));
  }
}
