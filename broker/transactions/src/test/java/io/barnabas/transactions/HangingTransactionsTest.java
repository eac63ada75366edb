package io.barnabas.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.DataNode;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.producer.TransactionStart;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.Acks;
import io.barnabas.replica.Replica;
import io.barnabas.transactions.KnownTransactions.Known;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Transactions that are open in a partition, and that no coordinator knows. */
class HangingTransactionsTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);
  private static final int MAX_TIMEOUT_MINUTES = 15;

  private interface Body {
    void run(DataNode node, Replica replica) throws Exception;
  }

  /** With a transaction of producer 5 that is open. */
  private static void run(KnownTransactions known, Body body) {
    run(known, TransactionsFeature::write, body);
  }

  private static void run(
      KnownTransactions known,
      BiFunction<Replica, TransactionEnd, CompletableFuture<?>> ender,
      Body body) {
    SimulatedWorld world =
        new SimulatedWorld(1, SimulationOptions.defaults().withMaxSteps(50_000_000));
    RunEnd end =
        world.run(() ->
            DataNode.with(
                world,
                node -> {
                  node.topic("t", 1, Map.of());
                  node.topic("__transaction_state", 2, Map.of());
                  write(node, 0);
                  try (HangingTransactions _ =
                      HangingTransactions.start(
                          node.world,
                          node.replicas,
                          node::image,
                          new HangingTransactions.Coordinators(
                              known, ender, TimeUnit.MINUTES.toMillis(MAX_TIMEOUT_MINUTES)))) {
                    body.run(node, node.replicas.require(PARTITION));
                  }
                }));
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static void write(DataNode node, int sequence) {
    MemoryRecords batch =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE,
            5,
            (short) 0,
            sequence,
            new SimpleRecord(node.world.clock().wallTimeMillis(), new byte[1]));
    Replica replica = node.replicas.require(PARTITION);
    replica.append(
        batch.buffer(),
        Origin.CLIENT,
        Acks.ALL,
        OptionalInt.empty(),
        Optional.of(
            replica
                .log()
                .beginTransactionVerification(TransactionStart.of(batch.buffer(), false))));
  }

  private static void sleepMinutes(DataNode node, int minutes) {
    node.world.threads().sleep(TimeUnit.MINUTES.toNanos(minutes));
  }

  private static CompletableFuture<List<Known>> none() {
    return CompletableFuture.completedFuture(List.of());
  }

  @Test
  void whatNoCoordinatorKnowsIsAborted() {
    run(
        _ -> none(),
        (node, replica) -> {
          sleepMinutes(node, MAX_TIMEOUT_MINUTES - 1);
          write(node, 1);
          sleepMinutes(node, MAX_TIMEOUT_MINUTES - 1);
          assertThat(replica.lastStableOffset()).as("it went on").isZero();
          sleepMinutes(node, 4);
          assertThat(replica.lastStableOffset()).isEqualTo(3);
        });
  }

  @Test
  void aClusterWithoutCoordinatorsAbortsToo() {
    run(
        _ -> none(),
        (node, replica) -> {
          var topic = node.image().topicByName("__transaction_state").orElseThrow().id();
          node.apply(List.of(new MetadataRecord.TopicDeleted(topic)));
          sleepMinutes(node, MAX_TIMEOUT_MINUTES + 3);
          assertThat(replica.lastStableOffset()).isEqualTo(2);
        });
  }

  @Test
  void anAbortThatIsNotReplicatedIsNotReportedAsDone() {
    run(
        _ -> none(),
        (node, replica) -> {
          var topic = replica.id().topicId();
          PartitionImage both = new PartitionImage(List.of(1, 2), List.of(1, 2), 1, 0, 1);
          node.apply(
              List.of(new MetadataRecord.PartitionChanged(topic, 0, both, Causes.UNRECORDED)));
          CompletableFuture<?> abort =
              TransactionsFeature.write(replica, new TransactionEnd(5, (short) 0, 0, false, 1));
          node.world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          assertThat(abort).isNotDone();
          node.apply(
              List.of(
                  new MetadataRecord.PartitionChanged(
                      topic, 0, DataNode.led(2, 2), Causes.UNRECORDED)));
          assertThatThrownBy(abort::join).hasCauseInstanceOf(NotLeaderOrFollowerException.class);
        });
  }

  @Test
  void theLogDoesNotCallAFailedAbortDone() throws IOException {
    Path file = Path.of(System.getProperty("org.slf4j.simpleLogger.logFile"));
    String begin = "The test of a failed abort begins";
    LoggerFactory.getLogger(HangingTransactionsTest.class).info(begin);
    run(
        _ -> none(),
        (_, _) -> CompletableFuture.failedFuture(new NotLeaderOrFollowerException("moved")),
        (node, _) -> sleepMinutes(node, MAX_TIMEOUT_MINUTES + 3));
    String log = Files.readString(file);
    assertThat(log.substring(log.lastIndexOf(begin)))
        .contains("may still hang. Its abort ended with NOT_LEADER_OR_FOLLOWER")
        .doesNotContain("was aborted");
  }

  @Test
  void whatACoordinatorKnowsIsLeftAlone() {
    run(
        _ -> CompletableFuture.completedFuture(List.of(new Known("id", 5, Set.of(PARTITION)))),
        (node, replica) -> {
          sleepMinutes(node, 3 * MAX_TIMEOUT_MINUTES);
          assertThat(replica.lastStableOffset()).isZero();
        });
  }

  @Test
  void nothingIsAbortedWhileACoordinatorDoesNotRespond() {
    run(
        _ -> CompletableFuture.failedFuture(new IOException("it is loading")),
        (node, replica) -> {
          sleepMinutes(node, 3 * MAX_TIMEOUT_MINUTES);
          assertThat(replica.lastStableOffset()).isZero();
        });
  }

  @Test
  void nothingIsAbortedWhileCoordinatorsMove() {
    run(
        _ -> none(),
        (node, replica) -> {
          sleepMinutes(node, MAX_TIMEOUT_MINUTES);
          var topic = node.image().topicByName("__transaction_state").orElseThrow().id();
          for (int epoch = 1; epoch < 5; epoch++) {
            node.apply(
                List.of(
                    new MetadataRecord.PartitionChanged(
                        topic, 1, DataNode.led(1, epoch), Causes.UNRECORDED)));
            sleepMinutes(node, 1);
          }
          assertThat(replica.lastStableOffset()).isZero();
          sleepMinutes(node, 2);
          assertThat(replica.lastStableOffset()).isEqualTo(2);
        });
  }
}
