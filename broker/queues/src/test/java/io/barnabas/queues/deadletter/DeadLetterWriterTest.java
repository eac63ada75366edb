package io.barnabas.queues.deadletter;

import static io.barnabas.queues.deadletter.WriterFixture.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.ControlNode;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.metadata.settings.ShareGroupSettings;
import io.barnabas.queues.settings.QueueDeclarations;
import io.barnabas.queues.settings.ShareSettings;
import io.barnabas.queues.state.DeadLetterCause;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeadLetterWriterTest {
  private static final String OFFSET = "__dlq.errors.offset";
  private static final String OMITTED = "__dlq.errors.omitted";
  private static final Header TRACE = new RecordHeader("trace", Utils.utf8("7"));

  private static SimpleRecord job(int valueBytes) {
    return job(new byte[valueBytes], TRACE);
  }

  private static SimpleRecord job(byte[] value, Header... headers) {
    return new SimpleRecord(5, Utils.utf8("key"), value, headers);
  }

  private static SimpleRecord[] jobs(int count, int valueBytes) {
    return Collections.nCopies(count, job(valueBytes)).toArray(SimpleRecord[]::new);
  }

  @Test
  void aDeadLetterHasItsRecordItsOriginAndTheTimeOfItsWrite() {
    WriterFixture.run(f -> {
      f.append(
          CompressionType.NONE,
          job(Utils.utf8("value"), TRACE, new RecordHeader("none", null), TRACE));
      long beforeMs = f.node.world.clock().wallTimeMillis();
      assertThat(f.reject(0, 0)).isZero();
      Record letter = f.letters.getFirst();
      assertThat(Utils.utf8(letter.key()) + "=" + Utils.utf8(letter.value()))
          .isEqualTo("key=value");
      assertThat(letter.timestamp()).isBetween(beforeMs, f.node.world.clock().wallTimeMillis());
      assertThat(letter.headers())
          .extracting(
              each -> each.key() + (each.value() == null ? "" : "=" + Utils.utf8(each.value())))
          .containsExactly(
              "trace=7",
              "none",
              "trace=7",
              "__dlq.errors.topic=jobs",
              "__dlq.errors.partition=3",
              "__dlq.errors.offset=0",
              "__dlq.errors.group=workers",
              "__dlq.errors.delivery.count=1",
              "__dlq.errors.message=Offset rejected by client.",
              "__dlq.errors.cause=rejected",
              "__dlq.errors.topic.id=" + f.source.id().topicId(),
              "__dlq.errors.transaction=none");
      assertThat(f.node.replicas.require(new TopicPartition("dlq.jobs", 1)).highWatermark())
          .isOne();

      f.append(CompressionType.NONE, new SimpleRecord(letter));
      f.reject(1, 1);
      assertThat(f.letters.getLast().headers())
          .as("after a redrive")
          .hasSameSizeAs(letter.headers());
      assertThat(f.header(OFFSET)).containsExactly("0", "1");
    });
  }

  @ParameterizedTest
  @EnumSource(CompressionType.class)
  void rangesOverSeveralBatchesTakeOneRequest(CompressionType codec) {
    WriterFixture.run(f -> {
      f.append(codec, job(70_000), job(1), new SimpleRecord(5, (byte[]) null), job(3));
      f.append(codec, job(0), job(5), job(6), job(7));
      assertThat(
              f.write(
                  range(1, 1, 5, DeadLetterCause.REJECTED),
                  range(3, 4, 5, DeadLetterCause.DELIVERY_LIMIT),
                  range(6, 6, 0, DeadLetterCause.EXPIRED)))
          .isEqualTo(6);
      assertThat(f.letters).extracting(Record::valueSize).containsExactly(1, 3, 0, 6);
      assertThat(f.header("__dlq.errors.cause"))
          .containsExactly("rejected", "delivery-limit", "delivery-limit", "expired");
      assertThat(f.requests).isOne();
    });
  }

  @Test
  void headersAreKeptWithoutCopying() {
    WriterFixture.run(f -> {
      f.setGroup(ShareGroupSettings.COPY_RECORD, "false");
      f.append(CompressionType.ZSTD, job(3_000_000));
      f.reject(0, 0);
      assertThat(f.letters).noneMatch(letter -> letter.hasKey() || letter.hasValue());
      assertThat(f.header("trace")).containsExactly("7");
      assertThat(f.header(OMITTED)).containsExactly("-");
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"producer", "gzip", "snappy", "lz4", "zstd"})
  void noSizeIsRefusedByTheTarget(String compression) {
    WriterFixture.run(f -> {
      f.setTarget("max.message.bytes", "2000");
      f.setTarget("compression.type", compression);
      for (int size = 1_500; size < 1_700; size++) {
        byte[] value = new byte[size];
        new Random(size).nextBytes(value);
        f.append(CompressionType.NONE, job(value, TRACE));
      }
      for (long done = -1; done < 199; ) {
        done = f.reject(done + 1, 199);
      }
      assertThat(f.header(OMITTED)).hasSize(200).startsWith("-").endsWith("too-large");
      assertThat(f.header("trace")).containsOnly("7");
      assertThat(f.letters).allMatch(letter -> letter.hasKey() == letter.hasValue());
    });
  }

  @Test
  void partsThatExceedTheHeapOrTheTargetAreOmitted() {
    WriterFixture.run(f -> {
      Header[] many = Collections.nCopies(50_000, TRACE).toArray(Header[]::new);
      Header large = new RecordHeader("trace", new byte[1_100_000]);
      f.append(
          CompressionType.ZSTD,
          job(30_000_000),
          job(new byte[1], many),
          job(new byte[1], large),
          job(1_000_000));
      f.append(CompressionType.NONE, job(3_000_000));
      assertThat(f.reject(0, 4)).isEqualTo(4);
      assertThat(f.header(OMITTED))
          .containsExactly("too-large", "too-large", "too-large", "-", "too-large");
      assertThat(f.header("trace")).containsExactly("7", "-", "-", "7", "-");
      assertThat(f.letters)
          .extracting(Record::valueSize)
          .containsExactly(-1, -1, -1, 1_000_000, -1);
    });
  }

  @Test
  void onlyAcknowledgedDeadLettersAreDone() {
    WriterFixture.run(f -> {
      f.append(CompressionType.GZIP, jobs(6, 600_000));
      f.refusals =
          number -> number == 3 || number == 4 ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.NONE;
      assertThat(f.reject(0, 5)).isOne();
      assertThatThrownBy(() -> f.reject(2, 5))
          .isInstanceOf(ApiException.class)
          .hasMessageContaining("super.users");
      assertThat(f.reject(2, 5)).isEqualTo(5);
      assertThat(f.header(OFFSET)).containsExactly("0", "1", "2", "3", "4", "5");
    });
  }

  @Test
  void aCorruptReplicaLeavesTheDeadLetterToTheNextLeader() {
    WriterFixture.run(f -> {
      f.append(CompressionType.NONE, jobs(1, 100));
      f.corruptSource(BatchFormat.HEADER_BYTES + 50);
      assertThatThrownBy(() -> f.reject(0, 0)).isInstanceOf(KafkaStorageException.class);
      assertThat(f.letters).isEmpty();
    });
  }

  @Test
  void theRecordsBeforeAnUnreadableBatchAreWritten() {
    WriterFixture.run(f -> {
      f.append(CompressionType.NONE, jobs(2, 100));
      f.append(CompressionType.NONE, jobs(1, 1_000));
      f.corruptSource(1_000);
      assertThat(f.reject(0, 2)).isOne();
      assertThat(f.header(OFFSET)).containsExactly("0", "1");
    });
  }

  @Test
  void aHangingTopicLeavesProducersToTheOthers() {
    ControlNode.run(
        SettingCatalog.of(ShareSettings.ALL),
        control -> {
          World world = control.world();
          BufferLimit limit = BufferLimit.initial(0);
          try (ProducerPool pool = new ProducerPool(world, control.client(), limit.maxBytes())) {
            for (int i = 0; i < 4; i++) {
              var _ = pool.lease("dlq.hangs", limit);
            }
            assertThatThrownBy(() -> pool.lease("dlq.hangs", limit)).hasMessageContaining("busy");
            for (int i = 0; i < 4; i++) {
              var _ = pool.lease("dlq.other", limit);
            }
            assertThatThrownBy(() -> pool.lease("dlq.third", limit)).hasMessageContaining("busy");
          }
        });
  }

  @Test
  void aFullHeapRefusesLargeWritesAndLetsSmallOnesPass() {
    ControlNode.run(
        SettingCatalog.of(ShareSettings.ALL),
        control -> {
          World world = control.world();
          Heaps.exhaust(world.heap());
          HeapAllowance heap = world.heap().of(QueueDeclarations.DEAD_LETTERS);
          BufferLimit small = BufferLimit.initial(heap.maxBytes());
          try (ProducerPool pool = new ProducerPool(world, control.client(), small.maxBytes())) {
            assertThatThrownBy(() -> pool.lease("dlq", small.raisedTo(small.maxBytes())))
                .hasMessageContaining("heap has no room");
            pool.lease("dlq", small).close();
          }
          assertThat(heap.usedBytes()).isZero();
        });
  }

  @Test
  void deletedAndUnreadableRecordsHaveDeadLettersAndMarkersHaveNone() {
    WriterFixture.run(f -> {
      f.append(CompressionType.NONE, jobs(2, 1));
      f.source.deleteRecords(1).join();
      f.source.endTransaction(new TransactionEnd(1, (short) 0, 0, true, 1), OptionalInt.empty());
      MemoryRecordsBuilder compacted =
          MemoryRecords.builder(
              ByteBuffer.allocate(500),
              RecordBatch.MAGIC_VALUE_V2,
              Compression.gzip().build(),
              TimestampType.CREATE_TIME,
              4,
              -1,
              0);
      compacted.appendWithOffset(5, job(1));
      compacted.overrideLastOffset(6);
      f.copyIn(compacted.build().buffer());
      ByteBuffer notGzip = MemoryRecords.withRecords(7, Compression.NONE, 0, jobs(2, 1)).buffer();
      notGzip.putShort(BatchFormat.ATTRIBUTES, CompressionType.GZIP.id);
      f.copyIn(notGzip.putInt(BatchFormat.CRC, BatchFormat.computeChecksum(notGzip, 0)));

      assertThat(f.reject(2, 2)).isEqualTo(2);
      assertThat(f.requests).isZero();
      assertThat(f.reject(0, 9)).isEqualTo(9);
      assertThat(f.header(OFFSET)).containsExactly("0", "1", "3", "4", "5", "6", "7", "8", "9");
      assertThat(f.header(OMITTED))
          .containsExactly(
              "deleted",
              "-",
              "deleted",
              "deleted",
              "-",
              "deleted",
              "unreadable",
              "unreadable",
              "deleted");
    });
  }

  @ParameterizedTest
  @CsvSource({
    "jobs, its own dead letter topic",
    "other, lacks the prefix 'dlq.'",
    "dlq.a b, not a valid topic name",
    "dlq.missing, does not exist",
    "dlq.plain, Set errors.deadletterqueue.group.enable=true",
    "dlq.compacted, cleanup.policy=delete"
  })
  void anUnfitTopicIsRefusedWithAdvice(String topic, String advice) {
    WriterFixture.run(f -> {
      f.node.topic("other", 1, Map.of(ShareGroupSettings.TOPIC_OPT_IN, "true"));
      f.node.topic("dlq.plain", 1, Map.of());
      f.node.topic(
          "dlq.compacted",
          1,
          Map.of(ShareGroupSettings.TOPIC_OPT_IN, "true", "cleanup.policy", "compact"));
      f.setGroup(ShareGroupSettings.DEAD_LETTER_TOPIC, topic);
      f.append(CompressionType.NONE, new SimpleRecord(5, new byte[1]));
      assertThatThrownBy(() -> f.reject(0, 0))
          .isInstanceOf(ApiException.class)
          .hasMessageContaining(advice);
      assertThat(f.letters).isEmpty();
    });
  }

  @Test
  void thePrefixIsLive() {
    WriterFixture.run(f -> {
      f.set(ConfigResource.Type.BROKER, "", ShareSettings.DEAD_LETTER_PREFIX.name(), "dead.");
      assertThatThrownBy(() -> f.reject(0, 0)).hasMessageContaining("'dead.'");
      f.set(ConfigResource.Type.BROKER, "", ShareSettings.DEAD_LETTER_PREFIX.name(), "");
      assertThat(f.reject(0, 0)).isZero();
    });
  }

  @ParameterizedTest
  @CsvSource({"10, 4", "900000, 2"})
  void concurrentWritesShareTheHeap(int valueBytes, int mostAtOnce) {
    WriterFixture.run(f -> {
      f.append(CompressionType.NONE, job(valueBytes));
      List<Integer> underWay = new ArrayList<>();
      f.refusals =
          number -> {
            underWay.add(number - f.letters.size());
            CompletableFuture<Errors> late = new CompletableFuture<>();
            f.node
                .world
                .clock()
                .schedule(TimeUnit.SECONDS.toNanos(1), () -> late.complete(Errors.NONE));
            return late.join();
          };
      IntStream.range(0, 12)
          .mapToObj(_ -> f.node.world.threads().startVirtual("write", () -> f.reject(0, 0)))
          .toList()
          .forEach(WorldThread::join);
      assertThat(f.letters).hasSize(12);
      assertThat(Collections.max(underWay)).isEqualTo(mostAtOnce);

      f.writer.close();
      assertThatThrownBy(() -> f.reject(0, 0)).hasMessageContaining("stopping");
    });
  }
}
