package io.barnabas.transactions;

import static io.barnabas.api.simulated.Wire.at;
import static io.barnabas.api.simulated.Wire.only;
import static io.barnabas.api.simulated.Wire.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.ControlNode;
import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.api.simulated.Wire;
import io.barnabas.api.verification.TransactionVerifier;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.groups.GroupCoordination;
import io.barnabas.groups.GroupCoordinatorSettings;
import io.barnabas.groups.GroupsFeature;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.producer.TransactionStart;
import io.barnabas.log.producer.VerificationGuard;
import io.barnabas.replica.Acks;
import io.barnabas.replica.Replica;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.settings.SettingsException;
import io.barnabas.transactions.KnownTransactions.Known;
import io.barnabas.world.World;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The responses of a partition to requests that read or end transactions. */
class TransactionHandlersTest {
  private static final String TOPIC = "t";
  private static final String OFFSETS = "__consumer_offsets";
  private static final byte COMMITTED = 1;
  private static final KnownTransactions UNKNOWN =
      _ -> CompletableFuture.completedFuture(List.of());

  private static void run(DataNode.Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() -> with(world, body));
  }

  private static void with(World world, DataNode.Body body) throws Exception {
    DataNode.with(
        world,
        node -> {
          RecordHandlers.install(node);
          body.run(node);
        });
  }

  /** As a producer that its coordinator has let in. */
  private static void write(DataNode node, long producerId, int epoch, int sequence, String value) {
    SimpleRecord record =
        new SimpleRecord(Wire.FIRST_TIMESTAMP, value.getBytes(StandardCharsets.UTF_8));
    MemoryRecords batch =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE, producerId, (short) epoch, sequence, record);
    append(node, TOPIC, batch, Origin.CLIENT);
  }

  private static void append(DataNode node, String topic, MemoryRecords batch, Origin origin) {
    Replica replica = node.replicas.require(new TopicPartition(topic, 0));
    Optional<VerificationGuard> guard =
        Optional.of(
            replica.log().beginTransactionVerification(TransactionStart.of(batch.buffer(), true)));
    replica.append(batch.buffer(), origin, Acks.ALL, OptionalInt.empty(), guard);
  }

  /** At a node that coordinates no groups. */
  private static Errors end(
      DataNode node, String topic, long producerId, int epoch, boolean commits)
      throws SettingsException {
    try (Coordinator<GroupsState, GroupCommand> groups = groups(node)) {
      return end(node, groups, topic, producerId, epoch, commits);
    }
  }

  private static Coordinator<GroupsState, GroupCommand> groups(DataNode node)
      throws SettingsException {
    NodeSettings settings =
        SettingCatalog.of(TransactionSettings.ALL, GroupCoordinatorSettings.ALL)
            .parse(Map.of("log.dirs", "/data", "node.id", "1"));
    return GroupCoordination.of(node.world, settings, node.replicas, Optional.empty());
  }

  private static Errors end(
      DataNode node,
      Coordinator<GroupsState, GroupCommand> groups,
      String topic,
      long producerId,
      int epoch,
      boolean commits) {
    return send(node, groups, marker(topic, producerId, epoch, commits), 2);
  }

  private static WritableTxnMarker marker(
      String topic, long producerId, int epoch, boolean commits) {
    return new WritableTxnMarker()
        .setProducerId(producerId)
        .setProducerEpoch((short) epoch)
        .setTransactionResult(commits)
        .setTransactionVersion((byte) 2)
        .setCoordinatorEpoch(7)
        .setTopics(
            List.of(new WritableTxnMarkerTopic().setName(topic).setPartitionIndexes(List.of(0))));
  }

  private static Errors send(
      DataNode node,
      Coordinator<GroupsState, GroupCommand> groups,
      WritableTxnMarker marker,
      int version) {
    WriteTxnMarkersRequestData sent = new WriteTxnMarkersRequestData().setMarkers(List.of(marker));
    WriteTxnMarkersRequestData received =
        new WriteTxnMarkersRequestData(
            MessageUtil.toByteBufferAccessor(sent, (short) version), (short) version);
    FakeCall call = new FakeCall(version);
    new WriteTxnMarkersHandler(node.world, node.replicas, groups::endTransaction, UNKNOWN)
        .handle(received, call);
    WriteTxnMarkersResponseData response = call.await(WriteTxnMarkersResponseData.class);
    assertThat(response.markers().getFirst().producerId()).isEqualTo(marker.producerId());
    return Errors.forCode(
        response.markers().getFirst().topics().getFirst().partitions().getFirst().errorCode());
  }

  private static long latest(DataNode node, int isolation) {
    FakeCall call = new FakeCall(11);
    ListOffsetsRequestData request =
        new ListOffsetsRequestData()
            .setReplicaId(-1)
            .setIsolationLevel((byte) isolation)
            .setTopics(
                List.of(
                    new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName(TOPIC)
                        .setPartitions(
                            List.of(
                                new ListOffsetsRequestData.ListOffsetsPartition()
                                    .setCurrentLeaderEpoch(-1)
                                    .setTimestamp(-1)))));
    node.handler(ApiKeys.LIST_OFFSETS).handle(request, call);
    return call.await(ListOffsetsResponseData.class)
        .topics()
        .getFirst()
        .partitions()
        .getFirst()
        .offset();
  }

  private static FetchRequestData committed(Uuid id, long offset) {
    return Wire.fetch(id, at(0, offset)).setIsolationLevel(COMMITTED);
  }

  @Test
  void readCommittedStopsAtTheFirstOpenTransaction() {
    run(node -> {
      Uuid id = node.topic(TOPIC, 1, Map.of());
      node.append(id, 0, "a");
      write(node, 5, 0, 0, "b");
      node.append(id, 0, "c");
      assertThat(valuesOf(only(node.fetch(Wire.fetch(id, at(0, 0)))))).hasSize(3);
      PartitionData stable = only(node.fetch(committed(id, 0)));
      assertThat(valuesOf(stable)).containsExactly("a");
      assertThat(stable.highWatermark()).isEqualTo(3);
      assertThat(stable.lastStableOffset()).isEqualTo(1);
      assertThat(stable.abortedTransactions()).isEmpty();
      assertThat(latest(node, 0)).isEqualTo(3);
      assertThat(latest(node, COMMITTED)).isEqualTo(1);
    });
  }

  @ParameterizedTest
  @CsvSource({
    "hidden, t, TRANSACTIONAL_ID_AUTHORIZATION_FAILED, 0",
    "hidden, other, NONE, 2",
    "shown, t, NONE, 2"
  })
  void anAdministratorCannotEndATransactionThatAclsMakeLookHanging(
      String id, String topicAtCoordinator, Errors expected, long lastStableOffset) {
    run(node -> {
      node.topic(TOPIC, 1, Map.of());
      write(node, 5, 0, 0, "a");
      var transaction = new Known(id, 5, Set.of(new TopicPartition(topicAtCoordinator, 0)));
      FakeCall call = new FakeCall(2, "admin", (_, _, name) -> !name.equals("hidden"));
      var request =
          new WriteTxnMarkersRequestData().setMarkers(List.of(marker(TOPIC, 5, 1, false)));
      try (Coordinator<GroupsState, GroupCommand> groups = groups(node)) {
        new WriteTxnMarkersHandler(
                node.world,
                node.replicas,
                groups::endTransaction,
                _ -> CompletableFuture.completedFuture(List.of(transaction)))
            .handle(request, call);
      }
      var result = call.await(WriteTxnMarkersResponseData.class).markers().getFirst();
      assertThat(result.topics().getFirst().partitions().getFirst().errorCode())
          .isEqualTo(expected.code());
      assertThat(latest(node, COMMITTED)).isEqualTo(lastStableOffset);
    });
  }

  /** The coordinator has sent it again by then, and the producer may be in its next transaction. */
  @Test
  void aMarkerThatAHungDiskHasHeldBeyondTheTimeLimitIsNotWritten() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    DataNode.Body body =
        node -> {
          node.topic("hung", 1, Map.of());
          node.topic(TOPIC, 1, Map.of());
          write(node, 5, 0, 0, "a");
          int micros = 1_000 * (WriteTxnMarkersHandler.TIMEOUT_MS + 1);
          world
              .disk()
              .hang(
                  DelayRange.ofMicros(micros, micros), path -> path.toString().contains("hung-0"));
          List<WritableTxnMarker> markers =
              List.of(marker("hung", 4, 1, true), marker(TOPIC, 5, 1, true));
          FakeCall call = new FakeCall(2);
          try (Coordinator<GroupsState, GroupCommand> groups = groups(node)) {
            new WriteTxnMarkersHandler(node.world, node.replicas, groups::endTransaction, UNKNOWN)
                .handle(new WriteTxnMarkersRequestData().setMarkers(markers), call);
          }
          world.disk().heal();
          var second = call.await(WriteTxnMarkersResponseData.class).markers().getLast();
          assertThat(second.topics().getFirst().partitions().getFirst().errorCode())
              .isEqualTo(Errors.REQUEST_TIMED_OUT.code());
          assertThat(latest(node, 0)).isOne();
        };
    assertThat(world.run(() -> with(world, body))).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void aMarkerWakesReadCommittedFetchesAndListsAbortedTransactions() {
    run(node -> {
      Uuid id = node.topic(TOPIC, 1, Map.of());
      write(node, 5, 0, 0, "a");
      node.append(id, 0, "b");
      FakeCall waits = node.startFetch(committed(id, 0).setMaxWaitMs(60_000));
      FetchRequestData opening = committed(id, 0).setSessionEpoch(0);
      FetchResponseData opened = node.fetch(opening);
      assertThat(only(opened).records().sizeInBytes()).isZero();
      FakeCall next =
          node.startFetch(
              committed(id, 0)
                  .setTopics(List.of())
                  .setSessionId(opened.sessionId())
                  .setSessionEpoch(1)
                  .setMaxWaitMs(60_000));
      assertThat(end(node, TOPIC, 5, 1, false)).isEqualTo(Errors.NONE);
      for (FakeCall call : List.of(waits, next)) {
        PartitionData read = only(call.await(FetchResponseData.class));
        assertThat(read.lastStableOffset()).isEqualTo(3);
        assertThat(read.records().sizeInBytes()).isPositive();
        assertThat(read.abortedTransactions())
            .containsExactly(new AbortedTransaction().setProducerId(5).setFirstOffset(0));
      }
      assertThat(only(node.fetch(Wire.fetch(id, at(0, 0)))).abortedTransactions()).isNull();
    });
  }

  @Test
  void markersThatComeLateAreRefused() {
    run(node -> {
      node.topic(TOPIC, 1, Map.of());
      write(node, 5, 1, 0, "a");
      assertThat(end(node, TOPIC, 5, 1, true)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
      assertThat(end(node, TOPIC, 5, 2, true)).isEqualTo(Errors.NONE);
      assertThat(end(node, TOPIC, 5, 2, true)).as("repeated").isEqualTo(Errors.NONE);
      assertThat(end(node, TOPIC, 5, 1, true)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
      assertThat(end(node, "other", 5, 2, true)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
      assertThat(end(node, "__consumer_offsets", 5, 2, true))
          .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
      node.topic("__transaction_state", 1, Map.of());
      assertThat(end(node, "__transaction_state", 5, 2, true))
          .isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
      assertThat(latest(node, COMMITTED)).isEqualTo(2);
    });
  }

  /** Version 1 of the request, which older brokers speak, has no transaction.version. */
  @Test
  void aMarkerWithTheNextEpochEndsItsTransactionInTheOlderRequest() {
    run(node -> {
      node.topic(TOPIC, 1, Map.of());
      write(node, 5, 1, 0, "a");
      try (Coordinator<GroupsState, GroupCommand> groups = groups(node)) {
        WritableTxnMarker marker = marker(TOPIC, 5, 2, true);
        assertThat(send(node, groups, marker, 1)).isEqualTo(Errors.NONE);
        assertThat(latest(node, COMMITTED)).isEqualTo(2);
        assertThat(send(node, groups, marker, 2)).as("repeated").isEqualTo(Errors.NONE);
      }
      assertThatThrownBy(() -> write(node, 5, 1, 1, "late"))
          .isInstanceOf(InvalidProducerEpochException.class);
    });
  }

  @Test
  void markersWithoutAProducerAreRefused() {
    run(node -> {
      node.topic(TOPIC, 1, Map.of());
      node.topic(OFFSETS, 1, Map.of());
      try (Coordinator<GroupsState, GroupCommand> groups = groups(node)) {
        groups.accept(node.image());
        while (end(node, groups, OFFSETS, 7, 1, false) != Errors.NONE) {
          node.world.threads().sleep(1_000_000);
        }
        for (String topic : List.of(TOPIC, OFFSETS)) {
          assertThat(end(node, groups, topic, -1, 0, true)).isEqualTo(Errors.INVALID_REQUEST);
          assertThat(end(node, groups, topic, 5, -1, true)).isEqualTo(Errors.INVALID_REQUEST);
          assertThat(end(node, groups, topic, 5, 0, true)).isEqualTo(Errors.NONE);
        }
      }
    });
  }

  private static PartitionResponse describe(DataNode node, String topic) {
    FakeCall call = new FakeCall(0);
    DescribeProducersRequestData request = new DescribeProducersRequestData();
    request
        .topics()
        .add(
            new DescribeProducersRequestData.TopicRequest()
                .setName(topic)
                .setPartitionIndexes(List.of(0)));
    node.handler(ApiKeys.DESCRIBE_PRODUCERS).handle(request, call);
    return call.await(DescribeProducersResponseData.class)
        .topics()
        .getFirst()
        .partitions()
        .getFirst();
  }

  @Test
  void producersAreDescribedWithTheirTransactions() {
    run(node -> {
      Uuid id = node.topic(TOPIC, 1, Map.of());
      node.append(id, 0, "a");
      write(node, 5, 1, 0, "b");
      ProducerState open =
          new ProducerState()
              .setProducerId(5)
              .setProducerEpoch(1)
              .setLastSequence(0)
              .setLastTimestamp(Wire.FIRST_TIMESTAMP)
              .setCoordinatorEpoch(-1)
              .setCurrentTxnStartOffset(1);
      assertThat(describe(node, TOPIC).activeProducers()).containsExactly(open);
      assertThat(end(node, TOPIC, 5, 2, true)).isEqualTo(Errors.NONE);
      ProducerState ended = describe(node, TOPIC).activeProducers().getFirst();
      assertThat(ended.currentTxnStartOffset()).isEqualTo(-1);
      assertThat(ended.coordinatorEpoch()).isEqualTo(7);
      assertThat(describe(node, "other").errorCode())
          .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    });
  }

  /** Commits an offset of the group g for the partition t-0, as Kafka writes it. */
  private static void commit(DataNode node, long producerId, long offset) {
    ByteBuffer key = ByteBuffer.allocate(12);
    key.putShort((short) 1).putShort((short) 1).put((byte) 'g');
    key.putShort((short) 1).put((byte) 't').putInt(0);
    ByteBuffer value = ByteBuffer.allocate(24);
    value.putShort((short) 3).putLong(offset).putInt(-1).putShort((short) 0).putLong(1);
    MemoryRecords batch =
        MemoryRecords.withTransactionalRecords(
            Compression.gzip().build(),
            producerId,
            (short) 0,
            0,
            new SimpleRecord(1, key.array(), value.array()));
    append(node, OFFSETS, batch, Origin.COORDINATOR);
  }

  private static Coordinator<GroupsState, GroupCommand> installGroups(
      ControlNode control, DataNode node) {
    GroupsFeature groups =
        new GroupsFeature(
            node.world,
            control.settings().atStart(),
            control.controller(),
            node.replicas,
            control.client(),
            new TransactionVerifier(node.world, node.coordinator),
            Optional.empty());
    node.install(groups);
    return groups.coordinator();
  }

  private static OffsetFetchResponsePartitions fetch(DataNode node, boolean requireStable) {
    FakeCall call = new FakeCall(9);
    OffsetFetchRequestTopics topic =
        new OffsetFetchRequestTopics().setName(TOPIC).setPartitionIndexes(List.of(0));
    node.handler(ApiKeys.OFFSET_FETCH)
        .handle(
            new OffsetFetchRequestData()
                .setRequireStable(requireStable)
                .setGroups(
                    List.of(
                        new OffsetFetchRequestGroup().setGroupId("g").setTopics(List.of(topic)))),
            call);
    return call.await(OffsetFetchResponseData.class)
        .groups()
        .getFirst()
        .topics()
        .getFirst()
        .partitions()
        .getFirst();
  }

  @Test
  void offsetsOfATransactionCountWhenItsMarkerIsWritten() {
    ControlNode.run(
        SettingCatalog.of(TransactionSettings.ALL, GroupCoordinatorSettings.ALL),
        control ->
            with(
                control.world(),
                node -> {
                  node.topic(TOPIC, 1, Map.of());
                  node.topic(OFFSETS, 1, Map.of());
                  commit(node, 5, 10);
                  commit(node, 6, 20);
                  try (Coordinator<GroupsState, GroupCommand> groups =
                      installGroups(control, node)) {
                    assertThat(end(node, groups, OFFSETS, 5, 1, true))
                        .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
                    groups.accept(node.image());
                    while (end(node, groups, OFFSETS, 6, 1, false) != Errors.NONE) {
                      node.world.threads().sleep(1_000_000);
                    }
                    assertThat(fetch(node, false).committedOffset()).isEqualTo(-1);
                    OffsetFetchResponsePartitions unstable = fetch(node, true);
                    assertThat(unstable.errorCode())
                        .isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT.code());
                    assertThat(unstable.committedOffset()).isEqualTo(-1);
                    assertThat(end(node, groups, OFFSETS, 5, 1, true)).isEqualTo(Errors.NONE);
                    assertThat(fetch(node, true).errorCode()).isZero();
                    assertThat(fetch(node, true).committedOffset()).isEqualTo(10);
                    assertThat(end(node, groups, OFFSETS, 5, 0, true))
                        .isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
                  }
                  try (Coordinator<GroupsState, GroupCommand> groups =
                      installGroups(control, node)) {
                    groups.accept(node.image());
                    while (end(node, groups, OFFSETS, 7, 1, false) != Errors.NONE) {
                      node.world.threads().sleep(1_000_000);
                    }
                    assertThat(fetch(node, true).committedOffset()).as("loaded anew").isEqualTo(10);
                  }
                }));
  }
}
