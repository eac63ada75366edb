package io.barnabas.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.api.verification.TransactionVerifier;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.groups.machine.GroupReads;
import io.barnabas.groups.state.CommittedOffset;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Offsets that a producer commits in its transaction. */
class TxnOffsetCommitTest {
  private static final String OFFSETS = "__consumer_offsets";
  private static final TopicPartition READ = new TopicPartition("t", 0);

  private interface Body {
    void run(DataNode node, Groups groups) throws Exception;
  }

  private static void run(Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() ->
            DataNode.with(
                world,
                node -> {
                  node.topic("t", 1, Map.of());
                  node.topic(OFFSETS, 1, Map.of());
                  NodeSettings settings =
                      SettingCatalog.of(GroupCoordinatorSettings.ALL)
                          .parse(Map.of("log.dirs", "/data", "node.id", "1"));
                  try (Coordinator<GroupsState, GroupCommand> coordinator =
                      GroupCoordination.of(node.world, settings, node.replicas, Optional.empty())) {
                    coordinator.accept(node.image());
                    Groups groups = new Groups(coordinator);
                    while (commit(node, groups, 5, 99, 0) != Errors.NONE) {
                      node.world.threads().sleep(1_000_000);
                    }
                    end(groups, 99, 1, false).join();
                    node.coordinator.requests.clear();
                    body.run(node, groups);
                  }
                }));
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static FakeCall start(
      DataNode node, Groups groups, int version, long producerId, long offset) {
    TxnOffsetCommitRequestTopic topic =
        new TxnOffsetCommitRequestTopic()
            .setName("t")
            .setTopicId(node.image().topicByName("t").orElseThrow().id())
            .setPartitions(
                List.of(
                    new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(0)
                        .setCommittedOffset(offset)));
    FakeCall call = new FakeCall(version);
    new TxnOffsetCommitHandler(
            node.world.threads(),
            node.replicas,
            groups,
            new TransactionVerifier(node.world, node.coordinator))
        .handle(
            new TxnOffsetCommitRequestData()
                .setTransactionalId("writer")
                .setGroupId("g")
                .setProducerId(producerId)
                .setProducerEpoch((short) 0)
                .setTopics(List.of(topic)),
            call);
    return call;
  }

  private static Errors error(FakeCall call) {
    return Errors.forCode(
        call.await(TxnOffsetCommitResponseData.class)
            .topics()
            .getFirst()
            .partitions()
            .getFirst()
            .errorCode());
  }

  private static Errors commit(
      DataNode node, Groups groups, int version, long producerId, long offset) {
    return error(start(node, groups, version, producerId, offset));
  }

  private static CompletableFuture<Object> end(
      Groups groups, long producerId, int epoch, boolean commits) {
    return groups
        .coordinator()
        .endTransaction(0, new TransactionEnd(producerId, (short) epoch, 0, commits, 1));
  }

  private static Optional<Long> committed(Groups groups) {
    return groups.read("g", state -> state.offsets().find("g", READ).map(CommittedOffset::offset));
  }

  private static boolean isUnstable(Groups groups) {
    return groups.read(
        "g", state -> !GroupReads.partitionsWithPendingOffsets(state, "g").isEmpty());
  }

  @ParameterizedTest
  @CsvSource({"0, true", "4, true", "5, false", "6, false"})
  void offsetsCountOnceTheTransactionCommits(int version, boolean verifyOnly) {
    run((node, groups) -> {
      assertThat(commit(node, groups, version, 5, 10)).isEqualTo(Errors.NONE);
      assertThat(commit(node, groups, version, 5, 11)).isEqualTo(Errors.NONE);
      assertThat(node.coordinator.requests).hasSize(1);
      AddPartitionsToTxnTransaction asked = node.coordinator.requests.getFirst().getFirst();
      assertThat(asked.topics().find(OFFSETS).partitions()).containsExactly(0);
      assertThat(asked.verifyOnly()).isEqualTo(verifyOnly);
      assertThat(committed(groups)).isEmpty();
      assertThat(isUnstable(groups)).isTrue();
      end(groups, 5, 0, true).join();
      assertThat(committed(groups)).contains(11L);
      assertThat(isUnstable(groups)).isFalse();
      assertThat(commit(node, groups, version, 5, 12)).isEqualTo(Errors.NONE);
      end(groups, 5, 0, false).join();
      assertThat(committed(groups)).contains(11L);
    });
  }

  @ParameterizedTest
  @CsvSource({
    "PRODUCER_FENCED, INVALID_PRODUCER_EPOCH",
    "TRANSACTION_ABORTABLE, TRANSACTION_ABORTABLE",
    "NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS",
    "COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS"
  })
  void offsetsOutsideOfTheTransactionAreRefused(Errors returned, Errors told) {
    run((node, groups) -> {
      node.coordinator.decides = _ -> returned;
      assertThat(commit(node, groups, 5, 5, 10)).isEqualTo(told);
      assertThat(isUnstable(groups)).isFalse();
    });
  }

  @Test
  void aMarkerThatOvertakesTheOffsetsKeepsThemOut() {
    run((node, groups) -> {
      CompletableFuture<Void> reply = new CompletableFuture<>();
      node.coordinator.replies = reply;
      FakeCall call = start(node, groups, 4, 5, 10);
      end(groups, 5, 0, false).join();
      reply.complete(null);
      assertThat(error(call)).isEqualTo(Errors.INVALID_TXN_STATE);
      assertThat(isUnstable(groups)).isFalse();
    });
  }
}
