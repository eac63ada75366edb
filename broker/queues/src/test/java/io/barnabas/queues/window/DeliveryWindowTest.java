package io.barnabas.queues.window;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.queues.settings.OffsetReset;
import io.barnabas.queues.settings.ShareGroupConfig;
import io.barnabas.queues.state.DeadLetterCause;
import io.barnabas.queues.state.DeliveryState;
import io.barnabas.queues.state.StateRange;
import io.barnabas.queues.state.StateWrite;
import io.barnabas.queues.state.StoredState;
import io.barnabas.world.simulated.seeds.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.junit.jupiter.api.Test;

class DeliveryWindowTest {
  private static final long WALL_MS = 1_700_000_000_000L;
  private static final int LOCK_MS = 30_000;
  private static final int LOCKS = 100;
  private static final int BATCH_RECORDS = 10;

  private long clockMs;
  private long backoffMs;
  private long delayMs;
  private long ttlMs;
  private DeliveryWindow window = new DeliveryWindow(new StoredState(1, 0, List.of()), now());

  @Test
  void onlyBatchOptimizedRoundsUpToABatch() {
    assertThat(fetch("a", 13)).containsExactly("0-12x1");
    assertThat(describe(acquire("b", new Acquisition.Limits(13, true, 500))))
        .containsExactly("13-29x1");
  }

  @Test
  void aSuspectRecordSharesNoResponseWithOtherPartitions() {
    StateRange suspect = new StateRange(0, 0, DeliveryState.AVAILABLE, 4, 0, DeadLetterCause.NONE);
    window = new DeliveryWindow(new StoredState(1, 0, List.of(suspect)), now());
    Acquisition.Limits limits = new Acquisition.Limits(10, false, 10);
    assertThat(acquire("a", limits.remainingAfter(1)).records()).isZero();
    Acquisition first = acquire("a", limits.remainingAfter(0));
    assertThat(describe(first)).containsExactly("0-0x5");
    assertThat(first.isEnded()).isTrue();
  }

  @Test
  void aFullWindowHandsOutOnlyWhatIsReleased() {
    assertThat(fetch("a", 500)).containsExactly("0-99x1");
    assertThat(fetch("b", 500)).isEmpty();
    acknowledge("a", 55, 55, Acknowledgement.Type.RELEASE);
    assertThat(fetch("b", 500)).containsExactly("55-55x2");
  }

  @Test
  void aSlowRecordStopsItsPartitionOnlyAtTheSpan() {
    fetch("slow", 1);
    for (long first = 1; first < 100_000; first += 50) {
      assertThat(fetch("fast", 50)).containsExactly(first + "-" + (first + 49) + "x1");
      acknowledge("fast", first, first + 49, Acknowledgement.Type.ACCEPT);
    }
    StateWrite write = window.takeChanges(0, List.of());
    assertThat(write.startOffset()).isZero();
    assertThat(write.deliveryCompleteCount()).isEqualTo(100_000);
    assertThat(write.ranges()).hasSize(1);
    window.skip(1, DeliveryWindow.MAX_SPAN - 2);
    assertThat(fetch("fast", 50)).containsExactly("99999999-99999999x1");
  }

  @Test
  void acknowledgementsApplyTogetherOrNotAtAll() {
    fetch("a", 5);
    fetch("b", 5);
    List<Acknowledgement> mixed =
        List.of(
            new Acknowledgement(0, 4, Acknowledgement.Type.ACCEPT),
            new Acknowledgement(5, 5, Acknowledgement.Type.ACCEPT));
    assertThatThrownBy(() -> window.acknowledge("a", mixed, now()))
        .isInstanceOf(InvalidRecordStateException.class);
    assertThat(window.counts().acquired()).isEqualTo(10);
  }

  @Test
  void aLockOfAnEarlierLeaderIsLostWhereverItsOffsetIs() {
    fetch("b", 5);
    assertThatThrownBy(() -> acknowledge("a", 20, 29, Acknowledgement.Type.ACCEPT))
        .isInstanceOf(InvalidRecordStateException.class);
  }

  @Test
  void aRenewedLockOutlastsItsNeighbors() {
    fetch("a", 3);
    pass(LOCK_MS - 1);
    acknowledge("a", 1, 1, Acknowledgement.Type.RENEW);
    pass(1);
    assertThat(fetch("b", 3)).containsExactly("0-0x2", "2-2x2", "3-3x1");
  }

  @Test
  void suspectRecordsComeInSmallerPartsAndAloneAtLast() {
    List<String> attempts = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      attempts.addAll(fetch("a", 8));
      window.releaseAll("a", now());
    }
    assertThat(attempts).containsExactly("0-7x1", "0-7x2", "0-7x3", "0-3x4", "0-0x5");
    assertThat(window.rangesAwaitingDeadLetters(10))
        .containsExactly(
            new StateRange(0, 0, DeliveryState.ARCHIVING, 5, 0, DeadLetterCause.DELIVERY_LIMIT));
    assertThat(window.startOffset()).isZero();
    window.archive(window.rangesAwaitingDeadLetters(10), 0, true);
    assertThat(window.startOffset()).isEqualTo(1);
  }

  @Test
  void recordsThatBackOffHoldNoLocksButAreBounded() {
    backoffMs = 1_000;
    for (int first = 0; first < 4 * LOCKS; first += LOCKS) {
      fetch("a", LOCKS);
      acknowledge("a", first, first + LOCKS - 1, Acknowledgement.Type.RELEASE);
    }
    pass(799);
    assertThat(fetch("a", 1)).isEmpty();
    pass(402);
    assertThat(fetch("a", 1)).containsExactly("0-0x2");
  }

  @Test
  void aStoredBackoffFromAWrongClockEndsInTime() {
    backoffMs = 1_000;
    StateRange stored =
        new StateRange(0, 0, DeliveryState.AVAILABLE, 1, 2 * WALL_MS, DeadLetterCause.NONE);
    window = new DeliveryWindow(new StoredState(1, 0, List.of(stored)), now());
    assertThat(fetch("a", 1)).containsExactly("1-1x1");
    pass(1_200);
    assertThat(fetch("a", 1)).containsExactly("0-0x2");
  }

  @Test
  void recordsAreDeliveredBetweenTheirDelayAndTheirTimeToLive() {
    delayMs = 1_000;
    ttlMs = 2_000;
    assertThat(fetch("a", 1)).isEmpty();
    assertThat(window.nextDueMs()).isEqualTo(1_000);
    pass(1_000);
    assertThat(fetch("a", 1)).containsExactly("0-0x1");
    pass(1_000);
    assertThat(fetch("a", 1)).isEmpty();
    assertThat(window.rangesAwaitingDeadLetters(10))
        .containsExactly(
            new StateRange(1, 399, DeliveryState.ARCHIVING, 0, 0, DeadLetterCause.EXPIRED));
  }

  @Test
  void theHeapBoundsUnfinishedRecords() {
    window.setHeapLimits(7, Long.MAX_VALUE);
    assertThat(fetch("a", 50)).containsExactly("0-6x1");
  }

  @Test
  void onlyTheOldestRecordsAreDeliveredAgainWhileTheCoordinatorLacksHeap() {
    fetch("a", 50);
    acknowledge("a", 2, 9, Acknowledgement.Type.ACCEPT);
    window.releaseAll("a", now());
    window.setHeapLimits(1_000, 5);
    assertThat(fetch("a", 50)).containsExactly("0-1x2", "10-12x2");
    assertThat(window.acquirableRecords(1_000, now().config())).isZero();
    assertThat(window.wantedRecords(0, now().config())).isEqualTo(42);

    acknowledge("a", 0, 1, Acknowledgement.Type.ACCEPT);
    window.setHeapLimits(1_000, 5);
    assertThat(fetch("a", 50)).containsExactly("13-14x2");
  }

  @Test
  void aWindowWantsNoHeapForRecordsThatNoMemberCouldGet() {
    assertThat(window.wantedRecords(0, now().config())).isZero();
    assertThat(window.wantedRecords(1_000, now().config())).isEqualTo(LOCKS);
    fetch("a", LOCKS);
    assertThat(window.wantedRecords(1_000, now().config())).isZero();
  }

  @Test
  void theChangesOfAFailedWriteYieldToNewerOnes() {
    fetch("slow", 1);
    fetch("a", 3);
    acknowledge("a", 1, 3, Acknowledgement.Type.RELEASE);
    List<StateRange> unwritten = window.takeChanges(0, List.of()).ranges();
    fetch("a", 3);
    acknowledge("a", 2, 2, Acknowledgement.Type.ACCEPT);
    assertThat(window.takeChanges(0, unwritten).ranges())
        .extracting(StateRange::state)
        .containsExactly(
            DeliveryState.AVAILABLE, DeliveryState.ACKNOWLEDGED, DeliveryState.AVAILABLE);
  }

  /** Compares random steps with a model that knows each offset, and reloads from the writes. */
  @Test
  void noOffsetIsHeldTwiceOrLost() {
    for (long seed : Seeds.atLeast(50)) {
      Random random = new Random(seed);
      window = new DeliveryWindow(new StoredState(1, 0, List.of()), now());
      TreeMap<Long, String> holders = new TreeMap<>();
      TreeMap<Long, StateRange> stored = new TreeMap<>();
      Set<Long> finished = new HashSet<>();
      for (int step = 0; step < 200; step++) {
        String member = "m" + random.nextInt(3);
        for (var range :
            acquire(member, new Acquisition.Limits(1 + random.nextInt(8), random.nextBoolean(), 5))
                .ranges()) {
          for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
            assertThat(holders.put(offset, member) == null && !finished.contains(offset))
                .as("seed %s", seed)
                .isTrue();
          }
        }
        for (long offset : List.copyOf(holders.keySet())) {
          if (random.nextInt(8) == 0) {
            Acknowledgement.Type type =
                List.of(
                        Acknowledgement.Type.ACCEPT,
                        Acknowledgement.Type.RELEASE,
                        Acknowledgement.Type.REJECT)
                    .get(random.nextInt(3));
            acknowledge(Objects.requireNonNull(holders.remove(offset)), offset, offset, type);
            if (type == Acknowledgement.Type.ACCEPT) {
              finished.add(offset);
            }
          }
        }
        List<StateRange> dead = window.rangesAwaitingDeadLetters(2);
        dead.forEach(
            range -> offsets(range).forEach(offset -> assertThat(finished.add(offset)).isTrue()));
        window.archive(dead, Long.MAX_VALUE, true);
        StateWrite write = window.takeChanges(0, List.of());
        write
            .ranges()
            .forEach(range ->
                offsets(range)
                    .forEach(offset -> stored.put(offset, range.withOffsets(offset, offset))));
        assertThat(write.startOffset() + write.deliveryCompleteCount())
            .as("seed %s", seed)
            .isEqualTo(finished.size());
        assertThat(window.counts().acquired()).isEqualTo(holders.size()).isLessThanOrEqualTo(LOCKS);
        if (random.nextInt(30) == 0) {
          window =
              new DeliveryWindow(
                  new StoredState(
                      1,
                      write.startOffset(),
                      List.copyOf(stored.tailMap(write.startOffset()).values())),
                  now());
          holders.clear();
        }
      }
    }
  }

  private static LongStream offsets(StateRange range) {
    return LongStream.rangeClosed(range.firstOffset(), range.lastOffset());
  }

  private StepInputs now() {
    return new StepInputs(
        clockMs,
        WALL_MS + clockMs,
        new ShareGroupConfig(
            45_000,
            5_000,
            LOCK_MS,
            5,
            LOCKS,
            false,
            true,
            new OffsetReset.Earliest(),
            backoffMs,
            backoffMs,
            delayMs,
            ttlMs,
            Optional.of("dlq.jobs"),
            false));
  }

  private void pass(long ms) {
    clockMs += ms;
    window.expireLocksAndBackoffs(now());
  }

  private void acknowledge(String member, long first, long last, Acknowledgement.Type type) {
    window.acknowledge(member, List.of(new Acknowledgement(first, last, type)), now());
  }

  private List<String> fetch(String member, int maxRecords) {
    return describe(acquire(member, new Acquisition.Limits(maxRecords, false, maxRecords)));
  }

  private static List<String> describe(Acquisition acquisition) {
    return acquisition.ranges().stream()
        .map(each -> each.firstOffset() + "-" + each.lastOffset() + "x" + each.deliveryCount())
        .toList();
  }

  /** From an endless log. */
  private Acquisition acquire(String member, Acquisition.Limits limits) {
    Acquisition acquisition = new Acquisition(member, limits, Integer.MAX_VALUE);
    long next = window.nextOffset(0, now().config());
    while (next != Long.MAX_VALUE && !acquisition.isComplete()) {
      long first = next - next % BATCH_RECORDS;
      window.acquire(
          acquisition, new LogBatch(first, first + BATCH_RECORDS - 1, WALL_MS, true), now());
      next = window.nextOffset(first + BATCH_RECORDS, now().config());
    }
    return acquisition;
  }
}
