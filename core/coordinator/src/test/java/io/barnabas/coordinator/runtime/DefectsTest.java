package io.barnabas.coordinator.runtime;

import static io.barnabas.coordinator.runtime.ExampleMachineNode.PARTITIONS;
import static io.barnabas.coordinator.runtime.ExampleMachineNode.SELF;
import static io.barnabas.coordinator.runtime.ExampleMachineNode.SLOW_DISK;
import static io.barnabas.coordinator.runtime.ExampleMachineNode.image;
import static io.barnabas.coordinator.runtime.ExampleMachineNode.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.coordinator.OpenTransaction;
import io.barnabas.coordinator.Producer;
import io.barnabas.coordinator.runtime.ExampleMachine.Command;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.replica.Replica;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.junit.jupiter.api.Test;

/** A defect costs the command, timer or partition that brings it to light, and nothing else. */
class DefectsTest {
  /** It runs out once more after half a minute. */
  @Test
  void aTimerThatCannotBeDecidedCostsNothingElse() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.write("a", ExampleMachine.DEFECT).join();
          node.coordinator.submit("a", new Command.WriteLater("a", 100)).join();
          node.sleepMs(1_000);
          assertThat(node.write("a", "mended").join()).isEqualTo(ExampleMachine.DEFECT);
          node.sleepMs(31_000);
          assertThat(node.read("a")).isEqualTo(ExampleMachine.ALARM);
        });
  }

  @Test
  void aCommandThatCannotBeDecidedCostsNothingElse() {
    run(
        SimulationOptions.defaults(),
        node -> {
          CompletableFuture<String> waiting = node.coordinator.submit("a", new Command.Await("a"));
          List<CompletableFuture<String>> defects =
              List.of(
                  node.coordinator.submit("a", new Command.Fail()),
                  node.coordinator.submit("a", new Command.RespondTwice("a")));
          assertThat(node.write("a", "1").join()).isEmpty();
          assertThat(waiting.join()).isEqualTo("1");
          for (CompletableFuture<String> defect : defects) {
            assertThatThrownBy(defect::join).hasCauseInstanceOf(UnknownServerException.class);
          }
        });
  }

  /** All are decided together, as they wait while a first one is written. */
  @Test
  void aRecordThatIsTooLargeCostsNoCommandButItsOwn() {
    run(
        SLOW_DISK,
        node -> {
          node.sleepMs(10);
          CompletableFuture<String> before = node.write("a", "1");
          CompletableFuture<String> large = node.write("a", "x".repeat(9_990));
          CompletableFuture<String> after = node.write("a", "2");
          assertThat(before.join()).isEmpty();
          assertThatThrownBy(large::join).hasCauseInstanceOf(RecordTooLargeException.class);
          assertThat(after.join()).isEqualTo("1");
        });
  }

  /** Kafka's records cannot be made for a producer without an id or an epoch. */
  @Test
  void recordsAndMarkersThatCannotBeMadeCostNothingElse() {
    run(
        SimulationOptions.defaults(),
        node -> {
          CompletableFuture<String> waiting = node.coordinator.submit("a", new Command.Await("a"));
          for (Producer producer :
              List.of(new Producer(-1, (short) 0), new Producer(5, (short) -1))) {
            TransactionEnd end = new TransactionEnd(producer.id(), producer.epoch(), 0, true, 2);
            OpenTransaction transaction = new OpenTransaction(producer, Optional.empty());
            assertThatThrownBy(
                    node.coordinator.submit("a", new Command.WriteIn(transaction, "a", "x"))::join)
                .hasCauseInstanceOf(UnknownServerException.class);
            assertThatThrownBy(
                    node.coordinator.endTransaction(Coordinator.partitionOf("a", PARTITIONS), end)
                        ::join)
                .hasCauseInstanceOf(UnknownServerException.class);
          }
          assertThat(node.write("a", "1").join()).isEmpty();
          assertThat(waiting.join()).isEqualTo("1");
        });
  }

  @Test
  void aDeletionThatCannotBeDecidedCostsNothing() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.write("a", ExampleMachine.DEFECT).join();
          Uuid gone = new Uuid(5, 5);
          ClusterImage image = image(SELF, 0);
          node.become(image.apply(List.of(new MetadataRecord.TopicCreated("gone", gone))));
          node.sleepMs(10);
          node.become(image);
          node.sleepMs(10);
          assertThat(node.write("a", "1").join()).isEqualTo(ExampleMachine.DEFECT);
        });
  }

  @Test
  void aRecordThatCannotBeGoneOnFromCostsItsPartitionAlone() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.write("a", ExampleMachine.DEFECT).join();
          node.become(image(SELF, 1));
          node.awaitReady("b");
          node.awaitReady("c");
          node.sleepMs(100_000);
          assertThatThrownBy(() -> node.read("a")).isInstanceOf(NotCoordinatorException.class);
          assertThatThrownBy(node.write("a", "1")::join)
              .hasCauseInstanceOf(NotCoordinatorException.class);
          assertThatThrownBy(() -> node.coordinator.readAll(ExampleMachine.State::texts))
              .isInstanceOf(UnknownServerException.class);
          assertThat(node.write("b", "1").join()).isEmpty();
          node.become(image(2, 2));
          assertThat(node.coordinator.readAll(ExampleMachine.State::texts)).isEmpty();
        });
  }

  /** Each write fails after its append. The client writes again as soon as it can. */
  @Test
  void aPartitionIsLoadedMoreAndMoreRarelyWhileADefectRecurs() {
    run(
        SimulationOptions.defaults(),
        node -> {
          Replica replica =
              node.replicas.require(
                  new TopicPartition("notes", Coordinator.partitionOf("a", PARTITIONS)));
          AtomicLong end = new AtomicLong();
          var defect =
              replica.onLogEnd(() -> {
                long now = replica.log().view().logEndOffset();
                if (end.getAndSet(now) != now) {
                  throw new StackOverflowError("a defect");
                }
              });
          long began = node.world.clock().nanoTime();
          int loads = 0;
          while (node.world.clock().nanoTime() - began < TimeUnit.MINUTES.toNanos(10)) {
            assertThatThrownBy(node.write("a", "1")::join)
                .hasCauseInstanceOf(CoordinatorLoadInProgressException.class);
            node.awaitReady("a");
            loads++;
          }
          assertThat(loads).isBetween(10, 50);
          node.sleepMs(60_000);
          assertThatThrownBy(node.write("a", "2")::join)
              .hasCauseInstanceOf(CoordinatorLoadInProgressException.class);
          defect.cancel();
          node.sleepMs(2_000);
          assertThat(node.write("a", "3").join()).as("after a first defect").isEqualTo("2");
        });
  }
}
