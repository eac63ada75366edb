package io.barnabas.tiering.read;

import static io.barnabas.tiering.read.UploadedSegments.batches;
import static io.barnabas.tiering.read.UploadedSegments.partition;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.segment.AbortedTransaction;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.replica.remote.TieredEnd;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.settings.SettingsException;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.format.SegmentObjects;
import io.barnabas.tiering.s3.StoreSettings;
import io.barnabas.world.MemoryFile;
import io.barnabas.world.RegionStream;
import io.barnabas.world.Signal;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedBucket;
import io.barnabas.world.simulated.SimulatedBucket.Faults;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads from a simulated store, in virtual time. */
class StoreReaderTest {
  private static final int CACHE_BYTES = 16 << 20;
  private static final int MB = 1_000_000;
  private static final Faults SLOW = new Faults(DelayRange.ofMicros(2_000_000, 3_000_000), 0, 0, 0);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final SimulatedBucket bucket = world.bucket();
  private final SegmentObjects objects =
      new SegmentObjects(
          world.objectStore(() -> {
            throw new AssertionError();
          }));
  private final UploadedSegments uploaded = new UploadedSegments(objects);
  private final Signal signal = new Signal(world);
  private final Runnable arrived = signal::wake;
  private final StoreReader reader;
  private NodeSettings settings;

  StoreReaderTest() throws SettingsException {
    settings =
        SettingCatalog.of(StoreSettings.ALL)
            .parse(Map.of(StoreSettings.CACHE_BYTES.name(), Integer.toString(CACHE_BYTES)));
    reader = new StoreReader(world, objects, uploaded, () -> settings);
  }

  private Optional<LogSlice> poll(int partition, long offset, int maxBytes) {
    return reader.read(partition(partition), offset, maxBytes, true, arrived);
  }

  /** Waits without a deadline, so a lost wake-up fails the test. */
  private LogSlice read(int partition, long offset, int maxBytes) {
    while (true) {
      Optional<LogSlice> slice = poll(partition, offset, maxBytes);
      if (slice.isPresent()) {
        return slice.orElseThrow();
      }
      signal.pause();
    }
  }

  private static List<Long> offsets(LogSlice slice) throws IOException {
    try (slice) {
      ByteBuffer bytes = ByteBuffer.wrap(new RegionStream(slice.regions()).readAllBytes());
      List<Long> offsets = new ArrayList<>();
      for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
        batch.ensureValid();
        offsets.add(batch.baseOffset());
      }
      return offsets;
    }
  }

  private static long offsetOf(CompletableFuture<Optional<OffsetAndTimestamp>> search) {
    return search.join().map(OffsetAndTimestamp::offset).orElse(-1L);
  }

  @Test
  void aReadBelowTheOldestSegmentSkipsNoRecords() {
    world.run(() -> {
      uploaded.add(0, 2, batches(0, 10, 1, 2));
      uploaded.add(0, 3, batches(2, 10, 3));
      uploaded.expireOldest();
      for (int fetch = 0; fetch < 5; fetch++) {
        assertThat(poll(0, 0, MB)).isEmpty();
        world.threads().sleep(SECONDS.toNanos(1));
      }
      assertThat(offsets(read(0, 2, MB))).containsExactly(2L);
    });
  }

  @Test
  void aDownloadOutlivesTheFetchesThatGiveUp() {
    world.run(() -> {
      uploaded.add(0, 2, batches(0, 10, 1, 2));
      bucket.setFaults(SLOW);
      for (int fetch = 0; fetch < 8; fetch++) {
        assertThat(poll(0, fetch % 2, MB)).isEmpty();
        world.threads().sleep(SECONDS.toNanos(1));
      }
      assertThat(offsets(read(0, 0, MB))).containsExactly(0L, 1L);
      assertThat(bucket.reads()).isEqualTo(2);
    });
  }

  @Test
  void morePartitionsThanTheCacheHoldsAreAllServedWithOneDownloadEach() {
    world.run(() -> {
      long[] positions = new long[12];
      for (int i = 0; i < positions.length; i++) {
        uploaded.add(i, 3, batches(0, MB, 1, 2, 3));
      }
      while (Arrays.stream(positions).anyMatch(position -> position < 3)) {
        for (int i = 0; i < positions.length; i++) {
          Optional<LogSlice> slice =
              positions[i] < 3 ? poll(i, positions[i], 2 * MB) : Optional.empty();
          if (slice.isPresent()) {
            assertThat(offsets(slice.orElseThrow())).containsExactly(positions[i]++);
          }
        }
        assertThat(reader.stats().cacheBytes()).isLessThanOrEqualTo(CACHE_BYTES);
        world.threads().sleep(SECONDS.toNanos(1));
      }
      assertThat(bucket.reads()).isEqualTo(2L * positions.length);
    });
  }

  @Test
  void aBatchLargerThanTheCacheWaitsForOpenSlicesAndRespectsTheFetchLimit() {
    world.run(() -> {
      uploaded.add(0, 1, batches(0, 10, 1));
      uploaded.add(1, 1, batches(0, CACHE_BYTES, 1));
      LogSlice open = read(0, 0, MB);
      MemoryFile pinned = (MemoryFile) open.regions().getFirst().file();
      assertThat(pinned.isCacheScarce()).isFalse();
      for (int fetch = 0; fetch < 10; fetch++) {
        assertThat(poll(1, 0, MB)).isEmpty();
        world.threads().sleep(SECONDS.toNanos(1));
      }
      assertThat(pinned.isCacheScarce()).isTrue();
      assertThat(offsets(open)).containsExactly(0L);
      assertThat(offsets(read(1, 0, MB))).containsExactly(0L);
      assertThat(reader.read(partition(1), 0, MB, false, arrived).orElseThrow().sizeBytes())
          .isZero();
    });
  }

  @Test
  void aSequentialReaderWaitsOnlyForItsFirstChunk() {
    world.run(() -> {
      uploaded.add(0, 9, batches(0, MB, new long[9]));
      uploaded.add(0, 18, batches(9, MB, new long[9]));
      read(0, 0, 1).close();
      for (long offset = 1; offset < 18; offset++) {
        world.threads().sleep(SECONDS.toNanos(1));
        assertThat(offsets(poll(0, offset, 1).orElseThrow())).containsExactly(offset);
      }
    });
  }

  @Test
  void downloadsKeepToTheRate() {
    world.run(() -> {
      settings = settings.with(Map.of(StoreSettings.FETCH_BYTES_PER_SECOND.name(), "1000"));
      uploaded.add(0, 1, batches(0, 10_000, 1));
      long start = world.clock().nanoTime();
      read(0, 0, 1).close();
      assertThat(world.clock().nanoTime() - start)
          .isBetween(SECONDS.toNanos(9), SECONDS.toNanos(10));
    });
  }

  @Test
  void manySearchesReturnAtOnceAndShareTheirDownloads() {
    world.run(() -> {
      uploaded.add(0, 2, batches(0, 10, 1, 2));
      uploaded.add(0, 5, batches(2, 10, 10, 30, 20));
      bucket.setFaults(SLOW);
      var searches =
          IntStream.range(0, 100)
              .mapToObj(_ -> reader.offsetForTimestamp(partition(0), 0, 15))
              .toList();
      assertThat(searches).noneMatch(CompletableFuture::isDone);
      assertThat(searches).allMatch(search -> offsetOf(search) == 3);
      assertThat(bucket.reads()).isEqualTo(2);
    });
  }

  @Test
  void searchesIgnoreDeletedRecords() {
    world.run(() -> {
      uploaded.add(0, 4, batches(0, 10, 90, 40, 50, 10));
      uploaded.add(0, 7, batches(4, 10, 20, 50, 30));
      assertThat(
              LongStream.range(0, 8).map(from -> offsetOf(reader.maxTimestamp(partition(0), from))))
          .containsExactly(0L, 2L, 2L, 5L, 5L, 5L, 6L, -1L);
      assertThat(offsetOf(reader.offsetForTimestamp(partition(0), 3, 40))).isEqualTo(5);
      assertThat(offsetOf(reader.offsetForTimestamp(partition(0), 1, 60))).isEqualTo(-1);
    });
  }

  @Test
  void aSearchTimesOut() {
    world.run(() -> {
      settings = settings.with(Map.of(StoreSettings.SEARCH_TIMEOUT_MS.name(), "1000"));
      uploaded.add(0, 1, batches(0, 10, 1));
      bucket.setFaults(SLOW);
      assertThatThrownBy(reader.maxTimestamp(partition(0), 0)::join)
          .hasCauseInstanceOf(TimeoutException.class);
    });
  }

  @Test
  void abortedTransactionsOverlapTheSliceAndCostNoFurtherRequest() {
    world.run(() -> {
      AbortedTransaction before = new AbortedTransaction(1, 0, 1, 2);
      AbortedTransaction after = new AbortedTransaction(2, 3, 4, 2);
      AbortedTransaction endsMuchLater = new AbortedTransaction(3, 2, 900, 901);
      uploaded.add(0, 5, batches(0, 10, new long[5]), before, after, endsMuchLater);
      assertThat(read(0, 2, 1).abortedTransactions()).containsExactly(endsMuchLater);
      assertThat(read(0, 1, MB).abortedTransactions())
          .containsExactly(before, after, endsMuchLater);
      assertThat(bucket.reads()).isEqualTo(2);
    });
  }

  @Test
  void readsAcrossGapsAtTheEndsOfSegments() {
    world.run(() -> {
      uploaded.add(0, 10, batches(0, 10, 1, 2));
      uploaded.add(0, 16, batches(15, 10, 3));
      assertThat(offsets(read(0, 2, MB))).containsExactly(15L);
      assertThat(offsets(read(0, 12, MB))).containsExactly(15L);
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCorruptDownloadIsNeitherServedNorKept(boolean isIndex) {
    world.run(() -> {
      SegmentId id = uploaded.add(0, 1, batches(0, 10, 1)).id();
      byte[] object =
          Objects.requireNonNull(bucket.objects().get(isIndex ? id.indexKey() : id.logKey()));
      // In a batch this is the base offset, which its own checksum does not cover.
      object[7] ^= 1;
      assertThatThrownBy(() -> read(0, 0, MB)).isInstanceOf(KafkaStorageException.class);
      assertThat(reader.stats().cacheBytes()).isZero();
      object[7] ^= 1;
      assertThat(offsets(read(0, 0, MB))).containsExactly(0L);
    });
  }

  @Test
  void aReaderWaitsThroughAnOutageWithOneRequestASecond() {
    world.run(() -> {
      uploaded.add(0, 1, batches(0, 10, 1));
      bucket.setFaults(Faults.DOWN);
      world.clock().schedule(SECONDS.toNanos(10), () -> bucket.setFaults(Faults.NONE));
      assertThat(offsets(read(0, 0, MB))).containsExactly(0L);
      assertThat(reader.stats().errors()).isEqualTo(10);
    });
  }

  @Test
  void keysAndManifestDescribeASegment() {
    world.run(() -> {
      RemoteSegment segment = uploaded.add(0, 2, batches(0, 10, 9, 5));
      assertThat(bucket.objects().keySet())
          .map(SegmentId::parse)
          .containsOnly(Optional.of(segment.id()));
      assertThat(objects.manifest(segment.id()).segment()).isEqualTo(segment);
      assertThat(reader.fetchTieredEnd(partition(0)).join())
          .contains(new TieredEnd(2, ByteBuffer.allocate(7)));
      objects.delete(segment.id());
      assertThat(bucket.objects()).isEmpty();
    });
  }

  @Test
  void aSegmentWithACorruptHeaderIsNotUploaded() {
    world.run(() -> {
      ByteBuffer[] batches = batches(0, 100, 1, 2);
      batches[1].put(BatchFormat.MAGIC, (byte) 9);
      assertThatIOException().isThrownBy(() -> uploaded.add(0, 2, batches));
      assertThat(bucket.objects()).isEmpty();
    });
  }
}
