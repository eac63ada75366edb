package io.barnabas.world.heap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeapAccountTest {
  private static final long HEAP_BYTES = 100_000_000;

  private final HeapAccount account = new HeapAccount(HEAP_BYTES, () -> 7);

  @ParameterizedTest
  @ValueSource(ints = {64, 128, 1_024, 65_536})
  void fullSharesStayBelowTheHeapAndEachGetsItsReserveInAnyOrder(int heapMib) {
    long heapBytes = (long) heapMib << 20;
    long fixedBytes =
        Arrays.stream(HeapShare.values())
            .filter(share -> !share.borrows())
            .mapToLong(share -> share.limitBytes(heapBytes))
            .sum();
    for (int first = 0; first < HeapShare.values().length; first++) {
      List<HeapAllowance> all = new ArrayList<>(new HeapAccount(heapBytes, () -> 0).all());
      Collections.rotate(all, first);
      long sum = fixedBytes;
      for (HeapAllowance each : all) {
        long taken = each.takeUpTo(Long.MAX_VALUE);
        assertThat(taken)
            .isPositive()
            .isGreaterThanOrEqualTo(each.share().reservedBytes(heapBytes));
        sum += taken;
      }
      assertThat(sum).isEqualTo(HeapShare.percentOf(heapBytes, HeapAccount.PERCENT));
      assertThat(sum).isLessThan(heapBytes);
    }
  }

  @Test
  void eachShareAloneReachesItsLimit() {
    for (HeapAllowance each : new HeapAccount(128 << 20, () -> 0).all()) {
      assertThat(each.limitBytes()).as(each.share().label()).isEqualTo(each.maxBytes());
    }
  }

  @Test
  void partitionsGroupsProducersAndTransactionsReachTheirLimitsTogether() {
    for (HeapShare share :
        List.of(
            HeapShare.PARTITIONS, HeapShare.GROUPS, HeapShare.PRODUCERS, HeapShare.TRANSACTIONS)) {
      assertThat(account.of(share).tryTake(share.limitBytes(HEAP_BYTES))).isTrue();
    }
  }

  @Test
  void storedStateBeyondTheAccountLeavesOthersWhatTheyHaveUntilItShrinks() {
    HeapAllowance groups = account.of(HeapShare.GROUPS);
    groups.add(5_000_000);
    account.of(HeapShare.PARTITIONS).set(HEAP_BYTES);
    assertThat(groups.limitBytes()).isEqualTo(5_000_000);
    assertThat(groups.tryTake(1)).isFalse();
    assertThat(account.of(HeapShare.PRODUCERS).freeBytes()).isEqualTo(2_000_000);

    account.of(HeapShare.PARTITIONS).set(0);
    assertThat(groups.freeBytes()).isEqualTo(9_000_000);
  }

  @Test
  void aRefusalIsCountedAndDated() {
    HeapAllowance groups = account.of(HeapShare.GROUPS);
    assertThat(groups.refusedMs()).isEmpty();
    groups.refused();
    assertThat(groups.refusals()).isOne();
    assertThat(groups.refusedMs()).hasValue(7);
  }
}
