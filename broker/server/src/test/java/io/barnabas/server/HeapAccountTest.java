package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.control.ControlDeclarations;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.transactions.state.TransactionDeclarations;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.tasks.BackgroundTask;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeapAccountTest {
  private static final long HEAP_BYTES = 100_000_000;

  private final HeapAccount account = nodeAccount(HEAP_BYTES);

  private static HeapAccount nodeAccount(long heapBytes) {
    HeapAccount account = new HeapAccount(heapBytes, () -> 7);
    account.reserve(NodeCatalog.HEAP_SHARES);
    return account;
  }

  @Test
  void reservingAgainAtARestartTakesNothingMore() {
    account.reserve(NodeCatalog.HEAP_SHARES);
    assertThat(account.of(SharedDeclarations.GROUPS).freeBytes()).isEqualTo(14_000_000);
  }

  @Test
  void labelsAndTaskNamesAreUnique() {
    assertThat(NodeCatalog.HEAP_SHARES).extracting(HeapShare::label).doesNotHaveDuplicates();
    assertThat(NodeCatalog.TASKS).extracting(BackgroundTask::name).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(ints = {64, 128, 1_024, 65_536})
  void fullSharesStayBelowTheHeapAndEachGetsItsReserveInAnyOrder(int heapMib) {
    long heapBytes = (long) heapMib << 20;
    long fixedBytes =
        NodeCatalog.HEAP_SHARES.stream()
            .filter(share -> !share.borrows())
            .mapToLong(share -> share.limitBytes(heapBytes))
            .sum();
    for (int first = 0; first < NodeCatalog.HEAP_SHARES.size(); first++) {
      List<HeapAllowance> all = new ArrayList<>(nodeAccount(heapBytes).all());
      Collections.rotate(all, first);
      long sum = fixedBytes;
      for (HeapAllowance each : all) {
        long taken = each.takeUpTo(Long.MAX_VALUE);
        assertThat(taken)
            .isPositive()
            .isGreaterThanOrEqualTo(each.share().reservedBytes(heapBytes));
        sum += taken;
      }
      assertThat(sum).isEqualTo(Math.round(heapBytes / 100.0 * HeapAccount.PERCENT));
      assertThat(sum).isLessThan(heapBytes);
    }
  }

  @Test
  void eachShareAloneReachesItsLimit() {
    for (HeapAllowance each : nodeAccount(128 << 20).all()) {
      assertThat(each.limitBytes()).as(each.share().label()).isEqualTo(each.maxBytes());
    }
  }

  @Test
  void partitionsGroupsProducersAndTransactionsReachTheirLimitsTogether() {
    for (HeapShare share :
        List.of(
            ControlDeclarations.PARTITIONS,
            SharedDeclarations.GROUPS,
            LogDeclarations.PRODUCERS,
            TransactionDeclarations.TRANSACTIONS)) {
      assertThat(account.of(share).tryTake(share.limitBytes(HEAP_BYTES))).isTrue();
    }
  }

  @Test
  void storedStateBeyondTheAccountLeavesOthersWhatTheyHaveUntilItShrinks() {
    HeapAllowance groups = account.of(SharedDeclarations.GROUPS);
    groups.add(5_000_000);
    account.of(ControlDeclarations.PARTITIONS).set(HEAP_BYTES);
    assertThat(groups.limitBytes()).isEqualTo(5_000_000);
    assertThat(groups.tryTake(1)).isFalse();
    assertThat(account.of(LogDeclarations.PRODUCERS).freeBytes()).isEqualTo(2_000_000);

    account.of(ControlDeclarations.PARTITIONS).set(0);
    assertThat(groups.freeBytes()).isEqualTo(9_000_000);
  }

  @Test
  void aRefusalIsCountedAndDated() {
    HeapAllowance groups = account.of(SharedDeclarations.GROUPS);
    assertThat(groups.refusedMs()).isEmpty();
    groups.recordRefusal();
    assertThat(groups.refusals()).isOne();
    assertThat(groups.refusedMs()).hasValue(7);
  }
}
