package io.barnabas.conformance;

import java.util.List;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;

/** Requests about transactions that begin, change and end none. */
final class TransactionRequests {
  private TransactionRequests() {}

  /** As a producer asks, until version 3. */
  static AddPartitionsToTxnRequestData addPartitions(Subject.Topic topic, String id) {
    AddPartitionsToTxnRequestData request =
        new AddPartitionsToTxnRequestData().setV3AndBelowTransactionalId(id);
    request.v3AndBelowTopics().add(partition(topic));
    return request;
  }

  /** As a broker asks, from version 4 on. */
  static AddPartitionsToTxnRequestData verify(Subject.Topic topic, String id) {
    AddPartitionsToTxnTransaction transaction =
        new AddPartitionsToTxnTransaction().setTransactionalId(id).setVerifyOnly(true);
    transaction.topics().add(partition(topic));
    AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData();
    request.transactions().add(transaction);
    return request;
  }

  private static AddPartitionsToTxnTopic partition(Subject.Topic topic) {
    return new AddPartitionsToTxnTopic().setName(topic.name()).setPartitions(List.of(0));
  }

  static TxnOffsetCommitRequestData commit(Subject.Topic topic, String id, String group) {
    return new TxnOffsetCommitRequestData()
        .setTransactionalId(id)
        .setGroupId(group)
        .setTopics(
            List.of(
                new TxnOffsetCommitRequestTopic()
                    .setName(topic.name())
                    .setPartitions(List.of(new TxnOffsetCommitRequestPartition()))));
  }

  static WriteTxnMarkersRequestData markerNowhere() {
    return new WriteTxnMarkersRequestData()
        .setMarkers(
            List.of(
                new WritableTxnMarker()
                    .setTopics(
                        List.of(
                            new WritableTxnMarkerTopic()
                                .setName("no")
                                .setPartitionIndexes(List.of(0))))));
  }
}
