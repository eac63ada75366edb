package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The requests about transactions in every version, as raw requests. */
@OnEverySubject
class TransactionVersionsTest {
  private static final int FIRST_INIT_WITH_EPOCH = 3;
  private static final int FIRST_INIT_WITH_FENCED = 4;
  private static final int FIRST_WITH_FENCED = 2;
  private static final int FIRST_ADD_OF_BROKERS = 4;
  private static final int FIRST_END_WITH_EPOCH = 5;
  private static final int NO_SUCH_PARTITION = 7;

  private final Subject subject;

  TransactionVersionsTest(Subject subject) {
    this.subject = subject;
  }

  static Stream<Integer> initVersions() {
    return Requests.servedVersions(ApiKeys.INIT_PRODUCER_ID);
  }

  static Stream<Integer> addVersionsOfClients() {
    return Requests.servedVersions(ApiKeys.ADD_PARTITIONS_TO_TXN)
        .filter(version -> version < FIRST_ADD_OF_BROKERS);
  }

  static Stream<Integer> addVersionsOfBrokers() {
    return Requests.servedVersions(ApiKeys.ADD_PARTITIONS_TO_TXN)
        .filter(version -> version >= FIRST_ADD_OF_BROKERS);
  }

  static Stream<Integer> addOffsetsVersions() {
    return Requests.servedVersions(ApiKeys.ADD_OFFSETS_TO_TXN);
  }

  static Stream<Integer> endVersions() {
    return Requests.servedVersions(ApiKeys.END_TXN);
  }

  static Stream<Integer> markerVersions() {
    return Requests.servedVersions(ApiKeys.WRITE_TXN_MARKERS);
  }

  static Stream<Integer> listVersions() {
    return Requests.servedVersions(ApiKeys.LIST_TRANSACTIONS);
  }

  static Stream<Integer> describeVersions() {
    return Requests.servedVersions(ApiKeys.DESCRIBE_TRANSACTIONS);
  }

  static Stream<Integer> producersVersions() {
    return Requests.servedVersions(ApiKeys.DESCRIBE_PRODUCERS);
  }

  private static Errors fenced(int version, int firstWithFenced) {
    return version < firstWithFenced ? Errors.INVALID_PRODUCER_EPOCH : Errors.PRODUCER_FENCED;
  }

  private List<List<String>> committed(RawProducer producer) {
    return IsolatedReads.values(
        subject.broker().bootstrapServers(), producer.name(), 2, "read_committed");
  }

  @ParameterizedTest
  @MethodSource("initVersions")
  void initProducerId(int version) throws Exception {
    try (RawProducer producer = RawProducer.start(subject, version)) {
      long id = producer.id();
      assertThat(producer.epoch()).isZero();
      producer.initialise(version);
      assertThat(producer.id()).isEqualTo(id);
      assertThat(producer.epoch()).isOne();
      assertThat(init(producer, version, producer.initRequest().setTransactionalId("")))
          .isEqualTo(Errors.INVALID_REQUEST);
      assertThat(init(producer, version, producer.initRequest().setTransactionTimeoutMs(900_001)))
          .isEqualTo(Errors.INVALID_TRANSACTION_TIMEOUT);
      producer.write(0, "left open", false);
      producer.initialise(version);
      assertThat(producer.epoch()).as("one epoch is for the marker").isEqualTo((short) 3);
      assertThat(state(producer).currentTxnStartOffset()).isEqualTo(-1);
      if (version >= FIRST_INIT_WITH_EPOCH) {
        goOnWithTheNextEpoch(producer, version);
      }
    }
  }

  private static void goOnWithTheNextEpoch(RawProducer producer, int version) throws IOException {
    InitProducerIdRequestData request = producer.initRequest().setProducerId(producer.id());
    assertThat(init(producer, version, request)).isEqualTo(Errors.INVALID_REQUEST);
    request.setProducerEpoch(producer.epoch());
    InitProducerIdResponseData next =
        new InitProducerIdResponseData()
            .setProducerId(producer.id())
            .setProducerEpoch((short) (producer.epoch() + 1));
    assertThat(producer.call(version, request, InitProducerIdResponseData.class)).isEqualTo(next);
    assertThat(producer.call(version, request, InitProducerIdResponseData.class))
        .as("the same request again")
        .isEqualTo(next);
    assertThat(init(producer, version, request.setProducerEpoch((short) 0)))
        .isEqualTo(fenced(version, FIRST_INIT_WITH_FENCED));
  }

  private static Errors init(RawProducer producer, int version, InitProducerIdRequestData request)
      throws IOException {
    return Errors.forCode(
        producer.call(version, request, InitProducerIdResponseData.class).errorCode());
  }

  @ParameterizedTest
  @MethodSource("addVersionsOfClients")
  void addPartitionsOfAClient(int version) throws Exception {
    try (RawProducer producer = RawProducer.start(subject)) {
      producer.initialise(4);
      long id = producer.id();
      assertThat(producer.add(version, id, 0, 0))
          .containsExactly(fenced(version, FIRST_WITH_FENCED));
      assertThat(producer.add(version, id + 1, 1, 0))
          .containsExactly(Errors.INVALID_PRODUCER_ID_MAPPING);
      assertThat(producer.add(version, id, 1, 0, NO_SUCH_PARTITION))
          .containsExactly(Errors.OPERATION_NOT_ATTEMPTED, Errors.UNKNOWN_TOPIC_OR_PARTITION);
      assertThat(producer.describe().transactionState()).isEqualTo("Empty");
      assertThat(producer.add(version, id, 1, 0, 1)).containsExactly(Errors.NONE, Errors.NONE);
      assertThat(producer.describe().topics().find(producer.name()).partitions())
          .containsExactlyInAnyOrder(0, 1);
    }
  }

  @ParameterizedTest
  @MethodSource("addVersionsOfBrokers")
  void addPartitionsOfABroker(int version) throws Exception {
    try (RawProducer one = RawProducer.start(subject);
        RawProducer other = RawProducer.start(subject)) {
      assertThat(addAll(one, version, entry(one, 0), entry(other, 0).setVerifyOnly(true)))
          .containsExactly(List.of(Errors.NONE), List.of(Errors.TRANSACTION_ABORTABLE));
      assertThat(other.describe().transactionState()).isEqualTo("Empty");
      other.initialise(4);
      assertThat(
              addAll(
                  one,
                  version,
                  entry(one, 0, 1).setVerifyOnly(true),
                  entry(other, 0).setProducerEpoch((short) 0)))
          .containsExactly(
              List.of(Errors.NONE, Errors.TRANSACTION_ABORTABLE), List.of(Errors.PRODUCER_FENCED));
      assertThat(one.describe().topics().find(one.name()).partitions()).containsExactly(0);
    }
  }

  private static AddPartitionsToTxnTransaction entry(RawProducer producer, Integer... partitions) {
    AddPartitionsToTxnTransaction entry =
        new AddPartitionsToTxnTransaction()
            .setTransactionalId(producer.name())
            .setProducerId(producer.id())
            .setProducerEpoch(producer.epoch());
    entry.topics().add(producer.partitions(partitions));
    return entry;
  }

  private static List<List<Errors>> addAll(
      RawProducer sender, int version, AddPartitionsToTxnTransaction... entries)
      throws IOException {
    AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData();
    request.transactions().addAll(List.of(entries));
    AddPartitionsToTxnResponseData response =
        sender.call(version, request, AddPartitionsToTxnResponseData.class);
    return Stream.of(entries)
        .map(AddPartitionsToTxnTransaction::transactionalId)
        .map(id ->
            RawProducer.errors(response.resultsByTransaction().find(id).topicResults().find(id)))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("addOffsetsVersions")
  void addOffsets(int version) throws Exception {
    try (RawProducer producer = RawProducer.start(subject)) {
      producer.initialise(4);
      assertThat(addGroup(producer, version, producer.id(), 0))
          .isEqualTo(fenced(version, FIRST_WITH_FENCED));
      assertThat(addGroup(producer, version, producer.id() + 1, 1))
          .isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
      assertThat(producer.describe().transactionState()).isEqualTo("Empty");
      assertThat(addGroup(producer, version, producer.id(), 1)).isEqualTo(Errors.NONE);
      assertThat(producer.describe().topics())
          .extracting(TopicData::topic)
          .containsExactly("__consumer_offsets");
    }
  }

  private static Errors addGroup(RawProducer producer, int version, long id, int epoch)
      throws IOException {
    AddOffsetsToTxnRequestData request =
        new AddOffsetsToTxnRequestData()
            .setTransactionalId(producer.name())
            .setGroupId(producer.name())
            .setProducerId(id)
            .setProducerEpoch((short) epoch);
    return Errors.forCode(
        producer.call(version, request, AddOffsetsToTxnResponseData.class).errorCode());
  }

  @ParameterizedTest
  @MethodSource("endVersions")
  void endTxn(int version) throws Exception {
    boolean hasOwnEpoch = version >= FIRST_END_WITH_EPOCH;
    try (RawProducer producer = RawProducer.start(subject)) {
      assertThat(producer.end(version, 0, true)).isEqualTo(Errors.INVALID_TXN_STATE);
      producer.write(0, "committed", hasOwnEpoch);
      assertThat(producer.end(version, 0, true)).isEqualTo(Errors.NONE);
      producer.awaitState("CompleteCommit");
      assertThat(producer.end(version, 0, true)).as("the same again").isEqualTo(Errors.NONE);
      assertThat(producer.end(version, 0, false)).isEqualTo(Errors.INVALID_TXN_STATE);
      assertThat((int) producer.epoch()).isEqualTo(hasOwnEpoch ? 1 : 0);
      producer.write(1, "aborted", hasOwnEpoch);
      assertThat(producer.end(version, producer.epoch(), false)).isEqualTo(Errors.NONE);
      producer.awaitState("CompleteAbort");
      assertThat((int) producer.epoch()).isEqualTo(hasOwnEpoch ? 2 : 0);
      producer.initialise(4);
      producer.write(1, "next", hasOwnEpoch);
      assertThat(producer.end(version, producer.epoch() - 1, false))
          .isEqualTo(fenced(version, FIRST_WITH_FENCED));
      assertThat(producer.end(version, producer.epoch(), true)).isEqualTo(Errors.NONE);
      producer.awaitState("CompleteCommit");
      assertThat(committed(producer)).containsExactly(List.of("committed"), List.of("next"));
    }
  }

  /** From version 2 on, a marker may say that its epoch must be above that of the records. */
  @ParameterizedTest
  @MethodSource("markerVersions")
  void writeTxnMarkers(int version) throws Exception {
    boolean hasOwnEpoch = version >= 2;
    try (RawProducer producer = RawProducer.start(subject)) {
      producer.initialise(4);
      producer.write(0, "committed", hasOwnEpoch);
      producer.write(1, "aborted", hasOwnEpoch);
      short epoch = (short) (producer.epoch() + (hasOwnEpoch ? 1 : 0));
      WritableTxnMarker marker =
          new WritableTxnMarker()
              .setProducerId(producer.id())
              .setProducerEpoch((short) (epoch - 1))
              .setTransactionVersion((byte) (hasOwnEpoch ? 2 : 0));
      assertThat(mark(producer, version, marker, 0)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
      assertThat(state(producer).currentTxnStartOffset()).isZero();
      marker.setProducerEpoch(epoch);
      assertThat(mark(producer, version, marker, 1)).isEqualTo(Errors.NONE);
      marker.setTransactionResult(true);
      assertThat(mark(producer, version, marker, 0)).isEqualTo(Errors.NONE);
      assertThat(mark(producer, version, marker, 0)).as("the same again").isEqualTo(Errors.NONE);
      assertThat(committed(producer)).containsExactly(List.of("committed"), List.of());
      assertThat(mark(producer, version, marker, NO_SUCH_PARTITION))
          .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
      // With another producer id, so that the real coordinator is not fenced.
      marker.setProducerId(producer.id() + 1).setCoordinatorEpoch(5);
      assertThat(mark(producer, version, marker, 0)).isEqualTo(Errors.NONE);
      assertThat(mark(producer, version, marker.setCoordinatorEpoch(4), 0))
          .isEqualTo(Errors.TRANSACTION_COORDINATOR_FENCED);
    }
  }

  private static Errors mark(
      RawProducer producer, int version, WritableTxnMarker marker, int partition)
      throws IOException {
    WritableTxnMarkerTopic topic =
        new WritableTxnMarkerTopic()
            .setName(producer.name())
            .setPartitionIndexes(List.of(partition));
    WriteTxnMarkersRequestData request =
        new WriteTxnMarkersRequestData().setMarkers(List.of(marker.setTopics(List.of(topic))));
    WriteTxnMarkersResponseData response =
        producer.call(version, request, WriteTxnMarkersResponseData.class);
    return Errors.forCode(
        response.markers().getFirst().topics().getFirst().partitions().getFirst().errorCode());
  }

  @ParameterizedTest
  @MethodSource("listVersions")
  void listTransactions(int version) throws Exception {
    try (RawProducer open = RawProducer.start(subject);
        RawProducer idle = RawProducer.start(subject)) {
      open.write(0, "open", false);
      assertThat(list(open, version, new ListTransactionsRequestData()).transactionStates())
          .contains(listed(open, "Ongoing"), listed(idle, "Empty"));
      ListTransactionsRequestData request =
          new ListTransactionsRequestData().setProducerIdFilters(List.of(open.id(), idle.id()));
      assertThat(list(open, version, request).transactionStates())
          .containsExactlyInAnyOrder(listed(open, "Ongoing"), listed(idle, "Empty"));
      if (version >= 2) {
        ListTransactionsRequestData named = request.duplicate();
        assertThat(
                list(open, version, named.setTransactionalIdPattern(idle.name() + "x?"))
                    .transactionStates())
            .containsExactly(listed(idle, "Empty"));
        assertThat(list(open, version, named.setTransactionalIdPattern("(")).errorCode())
            .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION.code());
      }
      ListTransactionsResponseData byState =
          list(open, version, request.setStateFilters(List.of("Ongoing", "Asleep")));
      assertThat(byState.transactionStates()).containsExactly(listed(open, "Ongoing"));
      assertThat(byState.unknownStateFilters()).containsExactly("Asleep");
      if (version >= 1) {
        assertThat(list(open, version, request.setDurationFilter(3_600_000)).transactionStates())
            .isEmpty();
        request.setDurationFilter(1);
        Await.until(
            "a transaction that is older than a millisecond",
            RawProducer.TIMEOUT_MS,
            () -> list(open, version, request).transactionStates().size() == 1);
      }
    }
  }

  private static ListTransactionsResponseData list(
      RawProducer sender, int version, ListTransactionsRequestData request) throws IOException {
    return sender.call(version, request, ListTransactionsResponseData.class);
  }

  private static ListTransactionsResponseData.TransactionState listed(
      RawProducer producer, String state) {
    return new ListTransactionsResponseData.TransactionState()
        .setTransactionalId(producer.name())
        .setProducerId(producer.id())
        .setTransactionState(state);
  }

  @ParameterizedTest
  @MethodSource("describeVersions")
  void describeTransactions(int version) throws Exception {
    try (RawProducer producer = RawProducer.start(subject)) {
      producer.initialise(4);
      assertThat(producer.describe().transactionStartTimeMs()).isEqualTo(-1);
      long beforeMs = System.currentTimeMillis();
      producer.write(1, "open", false);
      DescribeTransactionsRequestData request =
          new DescribeTransactionsRequestData()
              .setTransactionalIds(List.of(producer.name(), producer.name() + "-unknown", ""));
      List<TransactionState> states =
          producer
              .call(version, request, DescribeTransactionsResponseData.class)
              .transactionStates();
      assertThat(states)
          .extracting(each -> Errors.forCode(each.errorCode()))
          .containsExactly(Errors.NONE, Errors.TRANSACTIONAL_ID_NOT_FOUND, Errors.INVALID_REQUEST);
      long startMs = states.getFirst().transactionStartTimeMs();
      assertThat(startMs).isBetween(beforeMs, System.currentTimeMillis());
      TransactionState expected =
          new TransactionState()
              .setTransactionalId(producer.name())
              .setTransactionState("Ongoing")
              .setTransactionTimeoutMs(RawProducer.TIMEOUT_MS)
              .setTransactionStartTimeMs(startMs)
              .setProducerId(producer.id())
              .setProducerEpoch((short) 1);
      expected.topics().add(new TopicData().setTopic(producer.name()).setPartitions(List.of(1)));
      assertThat(states.getFirst()).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @MethodSource("producersVersions")
  void describeProducers(int version) throws Exception {
    try (RawProducer producer = RawProducer.start(subject)) {
      producer.write(0, "committed", true);
      assertThat(producer.end(5, 0, true)).isEqualTo(Errors.NONE);
      producer.awaitState("CompleteCommit");
      assertThat(state(producer).currentTxnStartOffset()).isEqualTo(-1);
      producer.write(0, "open", true);
      ProducerState open =
          new ProducerState()
              .setProducerId(producer.id())
              .setProducerEpoch(1)
              .setLastSequence(0)
              .setLastTimestamp(Requests.records("open")[0].timestamp())
              .setCoordinatorEpoch(0)
              .setCurrentTxnStartOffset(2);
      assertThat(producers(producer, version, 0, 1, NO_SUCH_PARTITION))
          .extracting(each -> Errors.forCode(each.errorCode()), PartitionResponse::activeProducers)
          .containsExactly(
              tuple(Errors.NONE, List.of(open)),
              tuple(Errors.NONE, List.of()),
              tuple(Errors.UNKNOWN_TOPIC_OR_PARTITION, List.of()));
    }
  }

  /** What partition 0 knows of its only producer. */
  private static ProducerState state(RawProducer producer) throws IOException {
    return producers(producer, 0, 0).getFirst().activeProducers().getFirst();
  }

  private static List<PartitionResponse> producers(
      RawProducer producer, int version, Integer... partitions) throws IOException {
    DescribeProducersRequestData request = new DescribeProducersRequestData();
    request
        .topics()
        .add(new TopicRequest().setName(producer.name()).setPartitionIndexes(List.of(partitions)));
    return producer
        .call(version, request, DescribeProducersResponseData.class)
        .topics()
        .iterator()
        .next()
        .partitions();
  }
}
