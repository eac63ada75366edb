package io.barnabas.admin.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.records.OffsetReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A log is written as one word for each offset: a key and its value, a tombstone's key, a dot for a
 * gap, or a dash for a record that retention deletes during the comparison.
 */
class PartitionComparisonTest {
  private static final TopicPartition ID = new TopicPartition("t", 0);

  private static PartitionComparison.Log log(String text, boolean compacts) {
    List<String> words = List.of(text.split(" ", -1));
    MockConsumer<byte[], byte[]> consumer =
        new MockConsumer<>("earliest") {
          @Override
          @SuppressWarnings("UnsynchronizedOverridesSynchronized") // One thread.
          public ConsumerRecords<byte[], byte[]> poll(Duration limit) {
            int offset = (int) position(ID);
            seek(ID, offset + 1L);
            return new ConsumerRecords<>(Map.of(ID, records(offset, words.get(offset))), Map.of());
          }
        };
    consumer.updateBeginningOffsets(Map.of(ID, words.lastIndexOf("-") + 1L));
    consumer.updateEndOffsets(Map.of(ID, (long) words.size()));
    return new PartitionComparison.Log(
        new OffsetReader(consumer), compacts, 0, words.size(), words.size());
  }

  private static List<ConsumerRecord<byte[], byte[]>> records(int offset, String word) {
    byte[] key = word.substring(0, 1).getBytes(UTF_8);
    byte[] value = word.length() == 1 ? null : word.substring(1).getBytes(UTF_8);
    return word.matches("[.-]")
        ? List.of()
        : List.of(new ConsumerRecord<>("t", 0, offset, key, value));
  }

  private static Verification.Partition compare(String source, String mirror, boolean compacts) {
    return new PartitionComparison(ID, log(source, compacts), log(mirror, compacts))
        .run(OptionalLong.empty());
  }

  @ParameterizedTest
  @CsvSource({
    "a1 . b1 ., a1 . b1 ., false, 2, 0, 0",
    "a1 b1 c1, a1, false, 1, 0, 2",
    "- - c1, a1 b1 c1, false, 1, 0, 0",
    "- - c1, a1 b1 c1, true, 1, 0, 0",
    ". b1 a2 b2, a1 . a2 b2, true, 2, 2, 0",
    ". . b1, a1 a b1, true, 1, 2, 0",
    ". b1 a2, a1 b1, true, 1, 1, 1"
  })
  void lagRetentionAndCompactionAreNoDifference(
      String source, String mirror, boolean compacts, long equal, long compacted, long unchecked) {
    Verification.Partition result = compare(source, mirror, compacts);
    assertThat(result.difference()).isEmpty();
    assertThat(List.of(result.records(), result.compacted(), result.unchecked()))
        .containsExactly(equal, compacted, unchecked);
  }

  @ParameterizedTest
  @CsvSource({
    "a1 b1, a1 b2, true, The records at offset 1 differ",
    "a1 b1, a1 b, true, The records at offset 1 differ",
    "a1 a2, . a2, false, Only the source has a committed record at offset 0",
    "a1 b1, . b1, true, Only the source has a committed record at offset 0",
    ". . b1, a1 . b1, true, Only the mirror has a committed record at offset 0",
    ". a b1, a1 . b1, true, Only the mirror has a committed record at offset 0",
    "a1, a1 b1, false, The source ends at offset 1"
  })
  void changedAndLostRecordsAndMissedTombstonesAreFound(
      String source, String mirror, boolean compacts, String difference) {
    assertThat(compare(source, mirror, compacts).difference().orElseThrow()).startsWith(difference);
  }
}
