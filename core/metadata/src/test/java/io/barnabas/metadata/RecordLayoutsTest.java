package io.barnabas.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.metadata.RecordLayouts.Since;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class RecordLayoutsTest {
  private static final int NEW_KIND = 90;
  private static final int TOPIC_CREATED = 1;
  private static final List<MetadataRecord> RECORDS =
      List.of(new MetadataRecord.TopicCreated("t", new Uuid(1, 2)));

  /** As a later release may have them. */
  private static final RecordLayouts LATER =
      new RecordLayouts(
          List.of(
              new Since(RecordCodec.BROKER_CHANGED, 2, (short) 2),
              new Since(RecordCodec.BROKER_CHANGED, 3, (short) 4),
              new Since(NEW_KIND, 0, (short) 3)));

  @Test
  void aLayoutIsWrittenFromItsLevelOn() {
    assertThat(LATER.layoutAtLevel((short) 0, RecordCodec.BROKER_CHANGED)).isEqualTo(1);
    assertThat(LATER.layoutAtLevel((short) 1, RecordCodec.BROKER_CHANGED)).isEqualTo(1);
    assertThat(LATER.layoutAtLevel((short) 2, RecordCodec.BROKER_CHANGED)).isEqualTo(2);
    assertThat(LATER.layoutAtLevel((short) 3, RecordCodec.BROKER_CHANGED)).isEqualTo(2);
    assertThat(LATER.layoutAtLevel((short) 9, RecordCodec.BROKER_CHANGED)).isEqualTo(3);
  }

  @Test
  void aNewKindIsRefusedBelowItsLevel() {
    assertThat(LATER.layoutAtLevel((short) 3, NEW_KIND)).isZero();
    assertThatThrownBy(() -> LATER.layoutAtLevel((short) 2, NEW_KIND))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("kind 90 may not be written at level 2 of barnabas.version");
    assertThatThrownBy(() -> RecordLayouts.ALL.layoutAtLevel(Short.MAX_VALUE, NEW_KIND))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void onlyTheRecordsOfTokensLeaveTheWayBackOpen() {
    assertThat(RecordLayouts.ALL.hasNewerThan((short) 0, (short) 1)).isFalse();
    assertThat(RecordLayouts.ALL.hasNewerThan((short) 1, (short) 2)).isTrue();
    assertThat(
            new RecordLayouts(List.of(new Since(NEW_KIND, 0, (short) 1)))
                .hasNewerThan((short) 0, (short) 1))
        .isTrue();
  }

  @Test
  void allIsReadWhateverTheLevel() {
    assertThat(LATER.canRead(RecordCodec.BROKER_CHANGED, 3)).isTrue();
    assertThat(LATER.canRead(RecordCodec.BROKER_CHANGED, 4)).isFalse();
    assertThat(LATER.canRead(NEW_KIND, 0)).isTrue();
    assertThat(LATER.canRead(NEW_KIND + 1, 0)).isFalse();
    assertThat(LATER.canRead(0, 0)).isFalse();
  }

  @Test
  void metadataRecordsAreEncodedForTheNodesOfALevel() {
    RecordLayouts later = new RecordLayouts(List.of(new Since(TOPIC_CREATED, 1, (short) 2)));
    assertThat(RecordCodec.encode(RECORDS, (short) 1, later))
        .isEqualTo(RecordCodec.encode(RECORDS, (short) 0));
    assertThatThrownBy(() -> RecordCodec.decode(RecordCodec.encode(RECORDS, (short) 2, later)))
        .isInstanceOf(UnreadableMetadataException.class)
        .hasMessageContaining("a newer release must have written it");
  }

  /** With the rows as if the newest fields of brokers had come after the first release. */
  @Test
  void aFieldIsLeftOutBelowItsLevel() {
    RecordLayouts later =
        new RecordLayouts(
            List.of(
                new Since(RecordCodec.BROKER_CHANGED, 0, (short) 0),
                new Since(RecordCodec.BROKER_CHANGED, 1, (short) 2),
                new Since(RecordCodec.BROKER_REGISTERED, 0, (short) 0),
                new Since(RecordCodec.BROKER_REGISTERED, 1, (short) 1),
                new Since(RecordCodec.BROKER_REGISTERED, 2, (short) 2)));
    MetadataRecord changed =
        new MetadataRecord.BrokerChanged(1, 5, true, false, true, Cause.UNRECORDED);
    MetadataRecord registered =
        new MetadataRecord.BrokerRegistered(Clusters.broker(1, Optional.of("rack")));
    assertThat(
            RecordCodec.decode(RecordCodec.encode(List.of(changed, registered), (short) 1, later)))
        .containsExactly(
            new MetadataRecord.BrokerChanged(1, 5, true, false, false, Cause.UNRECORDED),
            registered);
    assertThat(
            RecordCodec.decode(RecordCodec.encode(List.of(changed, registered), (short) 2, later)))
        .containsExactly(changed, registered);
  }
}
