package io.barnabas.admin.records;

import static io.barnabas.admin.records.Partitioner.crc32;
import static io.barnabas.admin.records.Partitioner.fnv1a;
import static io.barnabas.admin.records.Partitioner.murmur2;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyPlacementTest {
  private static final byte[] KEY = "cust-7".getBytes(UTF_8);

  /** The partitions are those that librdkafka's three partitioners choose among twelve. */
  @ParameterizedTest
  @CsvSource({
    "42, 4, 8, 5",
    "Zoë, 10, 2, 4",
    "a, 4, 3, 0",
    "cust-7, 1, 10, 2",
    "order-1234, 0, 7, 10"
  })
  void eachHashAgreesWithItsClients(String key, int ofMurmur2, int ofCrc32, int ofFnv1a) {
    byte[] bytes = key.getBytes(UTF_8);
    assertThat(murmur2.partitionOf(bytes, 12)).isEqualTo(ofMurmur2);
    assertThat(crc32.partitionOf(bytes, 12)).isEqualTo(ofCrc32);
    assertThat(fnv1a.partitionOf(bytes, 12)).isEqualTo(ofFnv1a);
  }

  private static KeyPlacement placement(boolean isCompacted, KeySampler.Sample sample) {
    return new KeyPlacement("t", 12, isCompacted, sample);
  }

  private static KeySampler.Sample oneKeyThatFitsTwo(boolean isComplete) {
    return new KeySampler.Sample(9, Map.of(crc32, 9, fnv1a, 9), isComplete, Optional.empty());
  }

  @Test
  void aKeyThatAWholeTopicLacksGetsTheFirstFittingHash() {
    assertThat(placement(true, oneKeyThatFitsTwo(true)).choose(KEY, true, ""))
        .isEqualTo(new KeyPlacement.Choice(crc32, Optional.empty()));
  }

  @Test
  void severalFittingHashesAreNotGuessed() {
    assertThatThrownBy(() -> placement(true, oneKeyThatFitsTwo(false)).choose(KEY, false, ""))
        .hasMessageContaining("fit crc32 and fnv1a alike");
  }

  @Test
  void anUnreadableTopicRefusesTombstonesAndWarnsOfOtherRecords() {
    KeyPlacement unreadable =
        placement(false, new KeySampler.Sample(0, Map.of(), false, Optional.of("no access")));
    assertThatThrownBy(() -> unreadable.choose(KEY, true, "")).hasMessageContaining("no access");
    assertThat(unreadable.choose(KEY, false, "").doubt()).isPresent();
  }
}
