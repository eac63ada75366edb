package io.barnabas.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.metadata.FactLayouts.Since;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class FactLayoutsTest {
  private static final int NEW_KIND = 90;
  private static final int TOPIC_CREATED = 1;
  private static final List<Fact> FACTS = List.of(new Fact.TopicCreated("t", new Uuid(1, 2)));

  /** As a later release may have them. */
  private static final FactLayouts LATER =
      new FactLayouts(
          List.of(
              new Since(FactCodec.BROKER_CHANGED, 2, (short) 2),
              new Since(FactCodec.BROKER_CHANGED, 3, (short) 4),
              new Since(NEW_KIND, 0, (short) 3)));

  @Test
  void aLayoutIsWrittenFromItsLevelOn() {
    assertThat(LATER.at((short) 0, FactCodec.BROKER_CHANGED)).isEqualTo(1);
    assertThat(LATER.at((short) 1, FactCodec.BROKER_CHANGED)).isEqualTo(1);
    assertThat(LATER.at((short) 2, FactCodec.BROKER_CHANGED)).isEqualTo(2);
    assertThat(LATER.at((short) 3, FactCodec.BROKER_CHANGED)).isEqualTo(2);
    assertThat(LATER.at((short) 9, FactCodec.BROKER_CHANGED)).isEqualTo(3);
  }

  @Test
  void aNewKindIsRefusedBelowItsLevel() {
    assertThat(LATER.at((short) 3, NEW_KIND)).isZero();
    assertThatThrownBy(() -> LATER.at((short) 2, NEW_KIND))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("kind 90 may not be written at level 2 of barnabas.version");
    assertThatThrownBy(() -> FactLayouts.ALL.at(Short.MAX_VALUE, NEW_KIND))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void onlyTheFactsOfTokensLeaveTheWayBackOpen() {
    assertThat(FactLayouts.ALL.hasNewerThan((short) 0)).isFalse();
    assertThat(new FactLayouts(List.of(new Since(NEW_KIND, 0, (short) 1))).hasNewerThan((short) 0))
        .isTrue();
  }

  @Test
  void allIsReadWhateverTheLevel() {
    assertThat(LATER.reads(FactCodec.BROKER_CHANGED, 3)).isTrue();
    assertThat(LATER.reads(FactCodec.BROKER_CHANGED, 4)).isFalse();
    assertThat(LATER.reads(NEW_KIND, 0)).isTrue();
    assertThat(LATER.reads(NEW_KIND + 1, 0)).isFalse();
    assertThat(LATER.reads(0, 0)).isFalse();
  }

  @Test
  void factsAreEncodedForTheNodesOfALevel() {
    FactLayouts later = new FactLayouts(List.of(new Since(TOPIC_CREATED, 1, (short) 2)));
    assertThat(FactCodec.encode(FACTS, (short) 1, later))
        .isEqualTo(FactCodec.encode(FACTS, (short) 0));
    assertThatThrownBy(() -> FactCodec.decode(FactCodec.encode(FACTS, (short) 2, later)))
        .isInstanceOf(UnreadableFactException.class)
        .hasMessageContaining("a newer release must have written it");
  }

  /** With the rows as if the newest fields of brokers had come after the first release. */
  @Test
  void aFieldIsLeftOutBelowItsLevel() {
    FactLayouts later =
        new FactLayouts(
            List.of(
                new Since(FactCodec.BROKER_CHANGED, 0, (short) 0),
                new Since(FactCodec.BROKER_CHANGED, 1, (short) 2),
                new Since(FactCodec.BROKER_REGISTERED, 0, (short) 0),
                new Since(FactCodec.BROKER_REGISTERED, 1, (short) 1),
                new Since(FactCodec.BROKER_REGISTERED, 2, (short) 2)));
    Fact changed = new Fact.BrokerChanged(1, 5, true, false, true);
    Fact registered = new Fact.BrokerRegistered(Clusters.broker(1, Optional.of("rack")));
    assertThat(FactCodec.decode(FactCodec.encode(List.of(changed, registered), (short) 1, later)))
        .containsExactly(new Fact.BrokerChanged(1, 5, true, false, false), registered);
    assertThat(FactCodec.decode(FactCodec.encode(List.of(changed, registered), (short) 2, later)))
        .containsExactly(changed, registered);
  }
}
