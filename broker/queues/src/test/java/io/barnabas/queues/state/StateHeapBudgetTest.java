package io.barnabas.queues.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.queues.settings.QueueDeclarations;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StateHeapBudgetTest {
  private final HeapAllowance heap = Heaps.of(QueueDeclarations.SHARE_STATE, 1_000_000);

  private static SharePartitionKey key(String group, int partition) {
    return new SharePartitionKey(group, ShareStateDriver.TOPIC, partition);
  }

  private static ShareStates with(SharePartitionKey key, int count) {
    List<StateRange> ranges =
        LongStream.range(0, count)
            .mapToObj(i -> ShareStateDriver.range(2 * i, 2 * i, DeliveryState.AVAILABLE, 1))
            .toList();
    return ShareStates.EMPTY.with(key, SharePartitionState.ABSENT.updated(0, 0, ranges));
  }

  private OptionalInt capacity(SharePartitionKey key, ShareStates... states) {
    return StateHeapBudget.of(key, heap, () -> List.of(states));
  }

  @Test
  void aGroupGetsHalfOfWhatOthersLeaveOverAllStatePartitions() {
    assertThat(capacity(key("a", 0))).hasValue(1_250);
    ShareStates[] states = {with(key("a", 0), 1_500), with(key("a", 1), 1_000)};
    assertThat(capacity(key("b", 0), states)).hasValue(623);
    assertThat(heap.refusals()).isZero();
    assertThat(capacity(key("a", 0), states)).as("the records that it has").hasValue(750);
    assertThat(capacity(key("a", 2), states)).hasValue(StateHeapBudget.MIN_RECORDS);
    assertThat(heap.refusals()).isEqualTo(2);
    assertThat(capacity(key("a", 2), states[0].without(key("a", 0)), states[1])).hasValue(749);
  }

  @Test
  void beyondTheLimitEachPartitionDeliversOneRecordAtATime() {
    assertThat(capacity(key("a", 0), with(key("a", 0), 9_000))).hasValue(1);
  }

  @Test
  void aLargeHeapSetsNoLimit() {
    HeapAllowance large = Heaps.of(QueueDeclarations.SHARE_STATE, 80_000_000);
    assertThat(StateHeapBudget.of(key("a", 0), large, List::of)).isEmpty();
  }
}
