package io.barnabas.bench.transactions;

import io.barnabas.bench.client.Deadline;
import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.client.RawConnection;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * One transaction of a transactional id, by raw requests: thousands of Java producers would not fit
 * into this process. It uses the versions in which a client adds its partitions by itself. So the
 * coordinator's part and the leader's part are separate steps. For one thread at a time.
 */
final class RawTransaction {
  private static final short INIT_VERSION = 4;
  private static final short ADD_VERSION = 3;
  private static final short PRODUCE_VERSION = 11;
  private static final short END_VERSION = 3;

  /** Longer than a turn, so that no coordinator aborts the transaction. */
  private static final int TIMEOUT_MS = 900_000;

  private static final int PRODUCE_TIMEOUT_MS = 30_000;

  /** Sends a request, and returns the error codes of its response. */
  private interface Request {
    List<Short> send() throws IOException;
  }

  private final String id;
  private final int firstNumber;
  private long producerId;
  private short epoch;

  /** Its records will have the numbers from {@code firstNumber} on. */
  RawTransaction(String id, int firstNumber) {
    this.id = id;
    this.firstNumber = firstNumber;
  }

  String id() {
    return id;
  }

  long producerId() {
    return producerId;
  }

  void initialise(RawConnection coordinator) throws IOException, InterruptedException {
    var request =
        new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(TIMEOUT_MS);
    untilAccepted(() -> {
      var response =
          new InitProducerIdResponseData(
              coordinator.call(ApiKeys.INIT_PRODUCER_ID, INIT_VERSION, request), INIT_VERSION);
      producerId = response.producerId();
      epoch = response.producerEpoch();
      return List.of(response.errorCode());
    });
  }

  void add(RawConnection coordinator, String topic, List<Integer> partitions)
      throws IOException, InterruptedException {
    var request =
        new AddPartitionsToTxnRequestData()
            .setV3AndBelowTransactionalId(id)
            .setV3AndBelowProducerId(producerId)
            .setV3AndBelowProducerEpoch(epoch);
    request
        .v3AndBelowTopics()
        .add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(partitions));
    untilAccepted(() ->
        new AddPartitionsToTxnResponseData(
                coordinator.call(ApiKeys.ADD_PARTITIONS_TO_TXN, ADD_VERSION, request), ADD_VERSION)
            .resultsByTopicV3AndBelow().stream()
                .flatMap(result -> result.resultsByPartition().stream())
                .map(result -> result.partitionErrorCode())
                .toList());
  }

  /** Writes one record to each partition. */
  void write(RawConnection leader, String topic, List<Integer> partitions)
      throws IOException, InterruptedException {
    var batches = new ProduceRequestData.TopicProduceData().setName(topic);
    for (int i = 0; i < partitions.size(); i++) {
      SimpleRecord record =
          new SimpleRecord(System.currentTimeMillis(), NumberedRecords.value(firstNumber + i));
      batches
          .partitionData()
          .add(
              new ProduceRequestData.PartitionProduceData()
                  .setIndex(partitions.get(i))
                  .setRecords(
                      MemoryRecords.withTransactionalRecords(
                          Compression.NONE, producerId, epoch, 0, record)));
    }
    var request =
        new ProduceRequestData()
            .setTransactionalId(id)
            .setAcks((short) -1)
            .setTimeoutMs(PRODUCE_TIMEOUT_MS);
    request.topicData().add(batches);
    untilAccepted(() ->
        new ProduceResponseData(
                leader.call(ApiKeys.PRODUCE, PRODUCE_VERSION, request), PRODUCE_VERSION)
            .responses().stream()
                .flatMap(result -> result.partitionResponses().stream())
                .map(result -> result.errorCode())
                .toList());
  }

  void commit(RawConnection coordinator) throws IOException, InterruptedException {
    var request =
        new EndTxnRequestData()
            .setTransactionalId(id)
            .setProducerId(producerId)
            .setProducerEpoch(epoch)
            .setCommitted(true);
    untilAccepted(() ->
        List.of(
            new EndTxnResponseData(
                    coordinator.call(ApiKeys.END_TXN, END_VERSION, request), END_VERSION)
                .errorCode()));
  }

  /** Whether a response has no error. Fails for an error that another try cannot mend. */
  static boolean isAccepted(short errorCode) throws IOException {
    Errors error = Errors.forCode(errorCode);
    if (error != Errors.NONE && !(error.exception() instanceof RetriableException)) {
      throw new PipelinedProducer.RefusedException(error);
    }
    return error == Errors.NONE;
  }

  /** A new coordinator refuses requests while it loads its state or waits for producer ids. */
  private void untilAccepted(Request request) throws IOException, InterruptedException {
    Deadline deadline = Deadline.fromNow();
    while (true) {
      short error = request.send().stream().filter(code -> code != 0).findAny().orElse((short) 0);
      if (isAccepted(error)) {
        return;
      }
      deadline.pause(id + " is refused with " + Errors.forCode(error));
    }
  }
}
