package io.barnabas.log.batch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.barnabas.log.settings.LogConfig;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class CodecBuffersTest {
  private static final int BATCHES = 100;

  private final CodecBuffers buffers = new CodecBuffers(2);
  private final BatchValidator validator =
      new BatchValidator(
          new TopicPartition("topic", 0),
          LogConfig.of(Map.of()),
          Origin.CLIENT,
          0,
          Optional.empty());

  /** Returns a batch with one record of about 1 KB, outside the heap as in a request. */
  private static ByteBuffer smallBatch(CompressionType type) {
    String value =
        IntStream.range(0, 200).mapToObj(i -> "" + i * i).collect(Collectors.joining(","));
    ByteBuffer batch =
        MemoryRecords.withRecords(
                Compression.of(type).build(), new SimpleRecord(0, value.getBytes(UTF_8)))
            .buffer();
    return ByteBuffer.allocateDirect(batch.remaining()).put(batch).flip();
  }

  @ParameterizedTest
  @EnumSource(names = {"LZ4", "ZSTD", "GZIP", "SNAPPY"})
  void aSmallCompressedBatchAllocatesLessThan8Kb(CompressionType type) {
    ByteBuffer batch = smallBatch(type);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    validator.validate(batch, buffers);
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < BATCHES; i++) {
      validator.validate(batch, buffers);
    }
    assertThat((threads.getCurrentThreadAllocatedBytes() - before) / BATCHES).isBetween(1L, 8_000L);
  }

  @Test
  void aBufferThatOneVirtualThreadHasReleasedServesTheNext() throws InterruptedException {
    ByteBuffer first = buffers.get(1_000).position(10);
    Thread.startVirtualThread(() -> buffers.release(first)).join();
    assertThat(buffers.get(1_001)).isNotSameAs(first);
    assertThat(buffers.get(1_000)).isSameAs(first).returns(1_000, ByteBuffer::remaining);
    assertThat(buffers.get(1_000)).isNotSameAs(first);
  }

  @ParameterizedTest
  @CsvSource({"65536, 4", "4194304, 1", "8388608, 0"})
  void thePoolKeepsFewBuffersOfEachSize(int bytes, int kept) {
    Set<ByteBuffer> released = Collections.newSetFromMap(new IdentityHashMap<>());
    released.addAll(borrowSix(bytes));
    released.forEach(buffers::release);
    assertThat(borrowSix(bytes).stream().filter(released::contains).count()).isEqualTo(kept);
  }

  private List<ByteBuffer> borrowSix(int bytes) {
    return Stream.generate(() -> buffers.get(bytes)).limit(6).toList();
  }
}
