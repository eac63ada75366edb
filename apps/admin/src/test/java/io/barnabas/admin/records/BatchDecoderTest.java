package io.barnabas.admin.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.seeds.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class BatchDecoderTest {
  private static final int MAX_BYTES = 1_000;

  static LongStream seeds() {
    return Seeds.atLeast(20).stream();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void decodesAsKafkaDoesButKeepsABoundedPart(long seed) throws IOException {
    Random random = new Random(seed);
    List<SimpleRecord> written = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      Header[] headers = new Header[random.nextInt(4)];
      Arrays.setAll(headers, _ -> new RecordHeader("ü".repeat(size(random)), bytes(random)));
      written.add(
          new SimpleRecord(random.nextLong(1L << 50), bytes(random), bytes(random), headers));
    }
    CompressionType type =
        CompressionType.forId(Math.floorMod(seed, CompressionType.values().length));
    MemoryRecords records =
        MemoryRecords.withRecords(
            1L << 60, Compression.of(type).build(), written.toArray(SimpleRecord[]::new));
    DefaultRecordBatch batch = (DefaultRecordBatch) records.firstBatch();
    try (BatchDecoder decoder =
        new BatchDecoder(new TopicPartition("t", 0), batch, records.buffer(), MAX_BYTES)) {
      for (Record expected : batch) {
        ScannedRecord record = decoder.next();
        var kept = record.kept();
        assertThat(kept.offset()).isEqualTo(expected.offset());
        assertThat(kept.serializedKeySize()).isEqualTo(expected.keySize());
        assertThat(kept.serializedValueSize()).isEqualTo(expected.valueSize());
        assertThat(record.heapBytes())
            .isLessThanOrEqualTo(ScannedRecord.OVERHEAD_BYTES + MAX_BYTES * 3 / 2);
        Header[] headers = kept.headers().toArray();
        assertThat(headers).hasSize(expected.headers().length - record.omittedHeaders());
        assertThat(record.isWhole())
            .isEqualTo(
                new SimpleRecord(kept.timestamp(), kept.key(), kept.value(), headers)
                    .equals(new SimpleRecord(expected)));
        assertThat(record.isWhole() || expected.sizeInBytes() > MAX_BYTES / 10).isTrue();
      }
      assertThat(decoder.hasNext()).isFalse();
    }
  }

  @Test
  void aSnappyBlockMustFitAsAWhole() {
    MemoryRecords records =
        MemoryRecords.withRecords(Compression.snappy().build(), new SimpleRecord(new byte[5_000]));
    assertThat(BatchDecoder.canDecompressWithin(records.firstBatch(), records.buffer(), 4_000))
        .isFalse();
    assertThat(BatchDecoder.canDecompressWithin(records.firstBatch(), records.buffer(), 6_000))
        .isTrue();
  }

  private static int size(Random random) {
    return random.nextInt(random.nextInt(8) == 0 ? 20 * MAX_BYTES : 10);
  }

  private static byte @Nullable [] bytes(Random random) {
    byte[] bytes = new byte[size(random)];
    random.nextBytes(bytes);
    return random.nextInt(5) == 0 ? null : bytes;
  }
}
