package io.barnabas.mirror.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.mirror.control.OwnCommits.Origin;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnCommitsTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  private final HeapAccount account = new HeapAccount(128 << 20, () -> 0);
  private final HeapAllowance heap = account.of(MirrorDeclarations.MIRRORED_OFFSETS);
  private final OwnCommits own = new OwnCommits("old", List.of(), heap);

  private void fill(String group, String topic) {
    for (int i = 0; i < 110_000; i++) {
      own.recordExpectedOffset(group, new TopicPartition(topic, i), 1);
    }
  }

  @Test
  void anOffsetForWhichThereIsNoMemoryCountsAsAClients() {
    fill("large", "wide");
    own.recordExpectedOffset("billing", ORDERS, 5);

    assertThat(own.originOf("billing", ORDERS, 3)).isEqualTo(Origin.CLIENT);
  }

  @ParameterizedTest
  @CsvSource({"gone, orders", "billing, promoted"})
  void whatIsNoLongerCopiedFreesCapacity(String group, String topic) {
    fill(group, topic);

    own.prune(Set.of("billing"), "orders"::equals);
    own.recordExpectedOffset("billing", ORDERS, 5);

    assertThat(own.originOf("billing", ORDERS, 5)).isEqualTo(Origin.MIRROR);
  }

  @Test
  void aGroupThatTheSourceLacksIsRememberedWhileThereIsCapacity() {
    own.recordExpectedOffset("billing", ORDERS, 5);

    own.prune(Set.of(), "orders"::equals);

    assertThat(own.originOf("billing", ORDERS, 5)).isEqualTo(Origin.MIRROR);
  }

  @Test
  void allMirrorsShareTheHeapAndGiveItBack() {
    Heaps.exhaust(account);
    OwnCommits other = new OwnCommits("other", List.of(), heap);
    fill("a", "orders");
    other.recordExpectedOffset("b", ORDERS, 1);
    assertThat(other.originOf("b", ORDERS, 1)).isEqualTo(OwnCommits.Origin.CLIENT);
    own.close();
    assertThat(heap.usedBytes()).isZero();
  }
}
