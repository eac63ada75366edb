package io.barnabas.mirror.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.mirror.control.OwnCommits.Origin;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnCommitsTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  private final OwnCommits own = new OwnCommits("old", List.of());

  private void fill(String group, String topic) {
    for (int i = 0; i < 110_000; i++) {
      own.expect(group, new TopicPartition(topic, i), 1);
    }
  }

  @Test
  void anOffsetForWhichThereIsNoMemoryCountsAsAClients() {
    fill("large", "wide");
    own.expect("billing", ORDERS, 5);

    assertThat(own.originOf("billing", ORDERS, 3)).isEqualTo(Origin.CLIENT);
  }

  @ParameterizedTest
  @CsvSource({"gone, orders", "billing, promoted"})
  void whatIsNoLongerCopiedMakesRoom(String group, String topic) {
    fill(group, topic);

    own.prune(Set.of("billing"), "orders"::equals);
    own.expect("billing", ORDERS, 5);

    assertThat(own.originOf("billing", ORDERS, 5)).isEqualTo(Origin.MIRROR);
  }

  @Test
  void aGroupThatTheSourceLacksIsRememberedWhileThereIsRoom() {
    own.expect("billing", ORDERS, 5);

    own.prune(Set.of(), "orders"::equals);

    assertThat(own.originOf("billing", ORDERS, 5)).isEqualTo(Origin.MIRROR);
  }
}
