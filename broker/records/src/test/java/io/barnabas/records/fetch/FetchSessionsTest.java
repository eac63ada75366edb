package io.barnabas.records.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.junit.jupiter.api.Test;

/** The bound on the bytes of all fetch sessions. */
class FetchSessionsTest {
  private static final String LONGEST = "\u0100" + "t".repeat(Short.MAX_VALUE - 2);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final FetchSessions sessions;

  FetchSessionsTest() {
    world.resizeHeap(Heaps.bytesFor(RecordsDeclarations.FETCH_SESSIONS, 200_000));
    sessions = new FetchSessions(world, 1_000);
  }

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

  private static FetchSessions withoutSlotLimit(SimulatedWorld world, long shareBytes) {
    world.resizeHeap(Heaps.bytesFor(RecordsDeclarations.FETCH_SESSIONS, shareBytes));
    return new FetchSessions(world, Integer.MAX_VALUE);
  }

  private static Optional<FetchSession> openSmall(FetchSessions cache) {
    return cache.open(List.of(partition("t", 0)), false, OptionalInt.empty());
  }

  @Test
  void theHeapShareDecidesHowManyConsumersHaveASession() {
    long each = ConsumerSessions.SESSION_BYTES + FetchSession.bytesOf(partition("t", 0).key());
    FetchSessions cache = withoutSlotLimit(world, 5_000 * each + each / 2);

    assertThat(Stream.generate(() -> openSmall(cache)).limit(6_000).filter(Optional::isPresent))
        .hasSize(5_000);
  }

  @Test
  void idleSessionsDoNotPileUpAndUsedOnesStay() {
    FetchSessions cache = withoutSlotLimit(world, 10_000_000);
    List<FetchSession> all =
        Stream.generate(() -> openSmall(cache).orElseThrow()).limit(3_000).toList();
    List<FetchSession> used = all.subList(0, 500);
    world.runFor(TimeUnit.SECONDS.toNanos(100));
    assertThat(used).allMatch(session -> isOpen(cache, session, 1));
    world.runFor(TimeUnit.SECONDS.toNanos(100));

    assertThat(openSmall(cache)).isPresent();

    assertThat(used).allMatch(session -> isOpen(cache, session, 2));
    assertThat(world.counters().count("open-fetch-sessions").sum())
        .isEqualTo(ConsumerSessions.MAX_WITH_IDLE_SESSIONS);
  }

  private static boolean isOpen(FetchSessions cache, FetchSession session, int epoch) {
    FetchMetadata metadata = new FetchMetadata(session.id(), epoch);
    return cache.context(new RequestedPartitions(metadata, false, Map.of(), List.of()))
        instanceof FetchContext.Incremental;
  }

  private FetchSession openForFollower(FetchedPartition... partitions) {
    return sessions.open(List.of(partitions), false, OptionalInt.of(2)).orElseThrow();
  }

  /** Uses the session, which must not have been used before. */
  private boolean isOpen(FetchSession session) {
    return isOpen(sessions, session, 1);
  }

  @Test
  void aFollowersSessionReplacesOnlyThoseWithWhichItSharesAPartition() {
    FetchSession first = openForFollower(partition("t", 0), partition("t", 1));
    FetchSession second = openForFollower(partition("t", 2));
    FetchSession again = openForFollower(partition("t", 3), partition("t", 1));

    assertThat(List.of(isOpen(first), isOpen(second), isOpen(again)))
        .containsExactly(false, true, true);
  }

  @Test
  void aFollowerWithTooManySessionsLosesTheLeastRecentlyUsed() {
    FetchSession used = openForFollower(partition("used", 0));
    FetchSession unused = openForFollower(partition("unused", 0));
    assertThat(isOpen(used)).isTrue();
    for (int i = 1; i < FetchLimits.MAX_SESSIONS_PER_FOLLOWER; i++) {
      openForFollower(partition("t", i));
    }

    assertThat(isOpen(unused)).isFalse();
    assertThat(add(used, 2, partition("used", 0))).isInstanceOf(FetchContext.Incremental.class);
  }

  @Test
  void theSessionsOfAFollowerShareOneBound() {
    FetchSession first = openForFollower(partition(LONGEST, 0));
    FetchSession second = openForFollower(partition(LONGEST, 1));

    assertThat(List.of(isOpen(first), isOpen(second))).containsExactly(false, true);
  }

  @Test
  void theSessionsOfAllFollowersHaveABoundToo() {
    assertThat(open(LONGEST)).isPresent();
    assertThat(Stream.of(2, 3, 4, 5, 6))
        .filteredOn(broker ->
            sessions
                .open(List.of(partition(LONGEST, 0)), false, OptionalInt.of(broker))
                .isPresent())
        .containsExactly(2, 3, 4);
  }

  @Test
  void theSessionsOfBrokersThatAreGoneAreEvicted() {
    for (int broker = 2; broker < 10; broker++) {
      assertThat(sessions.open(List.of(partition(LONGEST, 0)), false, OptionalInt.of(broker)))
          .isPresent();
      world.runFor(TimeUnit.MINUTES.toNanos(3));
    }
    assertThat(world.heap().of(RecordsDeclarations.FOLLOWER_SESSIONS).usedBytes())
        .isEqualTo(FetchSession.bytesOf(partition(LONGEST, 0).key()));
  }

  @Test
  void aFollowerThatKeepsFetchingKeepsItsSession() {
    FetchSession session =
        sessions.open(List.of(partition("t", 0)), false, OptionalInt.of(2)).orElseThrow();
    for (int epoch = 1; epoch < 5; epoch++) {
      world.runFor(TimeUnit.MINUTES.toNanos(1));
      assertThat(sessions.open(List.of(partition("t", 0)), false, OptionalInt.of(3))).isPresent();
      assertThat(add(session, epoch, partition("t", 0)))
          .isInstanceOf(FetchContext.Incremental.class);
    }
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
