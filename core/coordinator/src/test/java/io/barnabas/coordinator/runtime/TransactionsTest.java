package io.barnabas.coordinator.runtime;

import static io.barnabas.coordinator.runtime.ExampleMachineNode.SLOW_DISK;
import static io.barnabas.coordinator.runtime.ExampleMachineNode.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.coordinator.OpenTransaction;
import io.barnabas.coordinator.Producer;
import io.barnabas.coordinator.runtime.ExampleMachine.Command;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.producer.TransactionStart;
import io.barnabas.log.producer.VerificationGuard;
import io.barnabas.replica.Acks;
import io.barnabas.replica.Replica;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records of transactions in the log of a coordinator, and their markers. */
class TransactionsTest {
  private static final int PARTITION = Coordinator.partitionOf("a", ExampleMachineNode.PARTITIONS);

  /** Notes under the name a, as another program may have written them in a transaction. */
  private static void write(ExampleMachineNode node, long producerId, String... texts) {
    SimpleRecord[] records = new SimpleRecord[texts.length];
    for (int i = 0; i < texts.length; i++) {
      records[i] = record("a", texts[i]);
    }
    write(node, producerId, records);
  }

  private static SimpleRecord record(String name, String text) {
    return new SimpleRecord(1, name.getBytes(UTF_8), text.getBytes(UTF_8));
  }

  private static void write(ExampleMachineNode node, long producerId, SimpleRecord... records) {
    MemoryRecords batch =
        MemoryRecords.withTransactionalRecords(
            Compression.gzip().build(), producerId, (short) 3, 0, records);
    replica(node)
        .append(
            batch.buffer(),
            Origin.COORDINATOR,
            Acks.ALL,
            OptionalInt.empty(),
            guard(node, new Producer(producerId, (short) 3)));
  }

  /** As if the transaction's coordinator had just confirmed it. */
  private static Optional<VerificationGuard> guard(ExampleMachineNode node, Producer producer) {
    TransactionStart start = new TransactionStart(producer.id(), producer.epoch(), 0, true);
    return Optional.of(replica(node).log().beginTransactionVerification(start));
  }

  private static Replica replica(ExampleMachineNode node) {
    return node.replicas.require(new TopicPartition("notes", PARTITION));
  }

  private static CompletableFuture<Object> end(
      ExampleMachineNode node, long producerId, int epoch, boolean commits) {
    return node.coordinator.endTransaction(
        PARTITION, new TransactionEnd(producerId, (short) epoch, 0, commits, 2));
  }

  @Test
  void recordsCountWhenTheirMarkerIsWrittenAndWhenItIsReplayed() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.write("a", "before").join();
          write(node, 5, "first", "second");
          write(node, 6, "aborted");
          node.leading(1);
          assertThat(node.read("a")).isEqualTo("before");
          end(node, 6, 4, false).join();
          assertThat(node.read("a")).isEqualTo("before");
          end(node, 5, 4, true).join();
          assertThat(node.read("a")).isEqualTo("second");
          node.leading(2);
          assertThat(node.read("a")).isEqualTo("second");
        });
  }

  @Test
  void aMarkerThatTheLogRefusesChangesNothing() {
    run(
        SimulationOptions.defaults(),
        node -> {
          write(node, 5, "first");
          node.leading(1);
          assertThatThrownBy(end(node, 5, 2, true)::join)
              .hasCauseInstanceOf(InvalidProducerEpochException.class);
          assertThat(node.read("a")).isEmpty();
          assertThatThrownBy(node.coordinator.endTransaction(99, anyEnd())::join)
              .hasCauseInstanceOf(NotCoordinatorException.class);
        });
  }

  private static TransactionEnd anyEnd() {
    return new TransactionEnd(5, (short) 4, 0, true, 2);
  }

  /** Between two commands, all three of which wait for a slow disk. */
  @Test
  void aMarkerKeepsItsPlaceAmongTheCommands() {
    run(
        SLOW_DISK,
        node -> {
          write(node, 5, "in the transaction");
          node.leading(1);
          CompletableFuture<String> before = node.write("b", "1");
          CompletableFuture<Object> marker = end(node, 5, 4, true);
          CompletableFuture<String> after = node.write("a", "2");
          node.sleepMs(100);
          assertThat(marker).isNotDone();
          assertThat(before.join()).isEmpty();
          marker.join();
          assertThat(after.join()).isEqualTo("in the transaction");
          assertThat(node.read("a")).isEqualTo("2");
        });
  }

  /** All names are in one partition. The commands wait for the slow disk together. */
  @Test
  void aStateMachineWritesInTransactions() {
    run(
        SLOW_DISK,
        node -> {
          List<CompletableFuture<String>> written =
              List.of(
                  writeIn(node, 5, "d", "open"),
                  writeIn(node, 6, "a", "first"),
                  writeIn(node, 6, "a", "second"),
                  node.write("g", "plain"));
          written.forEach(CompletableFuture::join);
          end(node, 6, 4, true).join();
          assertThat(node.read("a")).isEqualTo("second");
          node.leading(1);
          assertThat(node.read("a")).isEqualTo("second");
          assertThat(node.read("d")).isEmpty();
          assertThat(node.read("g")).isEqualTo("plain");
          assertThatThrownBy(() -> writeIn(node, 6, "a", "late"))
              .isInstanceOf(InvalidProducerEpochException.class);
          assertThat(node.read("a")).isEqualTo("second");
        });
  }

  private static CompletableFuture<String> writeIn(
      ExampleMachineNode node, long producerId, String name, String text) {
    Producer producer = new Producer(producerId, (short) 3);
    return node.coordinator.submit(
        name,
        new Command.WriteIn(new OpenTransaction(producer, guard(node, producer)), name, text));
  }

  /** The log is compacted between two loads, which give the same. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  @Tag("slow")
  void compactionKeepsWhatReplayNeeds(long seed) {
    run(
        SimulationOptions.defaults(),
        node -> {
          writeMany(node, new Random(seed));
          ExampleMachine.State before = node.leading(1).state();
          long bytes = replica(node).log().sizeBytes();
          assertThat(before.drafts()).isNotEmpty();
          for (int epoch = 2; epoch < 5; epoch++) {
            node.sleepMs(60_000);
            ExampleMachine.State after = node.leading(epoch).state();
            assertThat(after.texts()).isEqualTo(before.texts());
            assertThat(after.drafts()).isEqualTo(before.drafts());
          }
          assertThat(replica(node).log().sizeBytes()).isLessThan(bytes / 2);
        });
  }

  /** Each producer has names of its own, which are written outside of transactions too. */
  private static void writeMany(ExampleMachineNode node, Random random) {
    for (int i = 0; i < 1_000; i++) {
      long producerId = random.nextInt(4);
      SimpleRecord record =
          record("p%s-%s".formatted(producerId, random.nextInt(3)), i + "x".repeat(100));
      switch (random.nextInt(6)) {
        case 0 -> {
          TransactionEnd end =
              new TransactionEnd(producerId, (short) 3, 0, random.nextBoolean(), 1);
          replica(node).endTransaction(end, OptionalInt.empty());
        }
        case 1 ->
            replica(node)
                .append(
                    MemoryRecords.withRecords(Compression.NONE, record).buffer(),
                    Origin.COORDINATOR,
                    Acks.ALL);
        default -> write(node, producerId, record);
      }
    }
    write(node, 5, "open");
  }
}
