package io.barnabas.transactions;

import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.api.audit.Change.Deed;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import io.barnabas.transactions.state.TransactionStatus;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Lists, for the audit, the transactions that are ended by a client other than their own producer.
 */
final class TransactionChanges implements Auditor {
  private final Transactions transactions;

  TransactionChanges(Transactions transactions) {
    this.transactions = transactions;
  }

  /**
   * Covers each InitProducerId that aborts the open transaction of another producer. Operators
   * abort a transaction with this request, and so does a producer that replaces an earlier one.
   * Markers count unless a coordinator sends them.
   */
  @Override
  public boolean covers(ApiMessage request, Call call) {
    if (request instanceof InitProducerIdRequestData init) {
      String id = init.transactionalId();
      return id != null && init.producerId() == RecordBatch.NO_PRODUCER_ID && isOpen(id);
    }
    return !WriteTxnMarkersHandler.isFromCoordinator(call);
  }

  private boolean isOpen(String id) {
    try {
      return transactions
          .read(id, state -> state.find(id))
          .filter(transaction -> transaction.status() == TransactionStatus.ONGOING)
          .isPresent();
    } catch (ApiException e) {
      // This node does not coordinate the id, and the handler says so.
      return false;
    }
  }

  @Override
  public Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before) {
    return switch (response) {
      case InitProducerIdResponseData it ->
          Stream.of(abort(((InitProducerIdRequestData) request).transactionalId(), it));
      case WriteTxnMarkersResponseData it -> markers((WriteTxnMarkersRequestData) request, it);
      default -> Stream.empty();
    };
  }

  /**
   * Builds the audit entry for a transaction aborted by InitProducerId. CONCURRENT_TRANSACTIONS
   * counts as success, because it means that the abort markers are being written.
   */
  private static Change abort(String id, InitProducerIdResponseData response) {
    Errors error = Errors.forCode(response.errorCode());
    return new Change(
        Deed.ABORT,
        "transactional id " + Change.shortened(id),
        "",
        error == Errors.CONCURRENT_TRANSACTIONS ? Errors.NONE : error);
  }

  private static Stream<Change> markers(
      WriteTxnMarkersRequestData request, WriteTxnMarkersResponseData response) {
    Set<Long> committed =
        request.markers().stream()
            .filter(marker -> marker.transactionResult())
            .map(marker -> marker.producerId())
            .collect(Collectors.toSet());
    return response.markers().stream()
        .flatMap(marker ->
            markers(committed.contains(marker.producerId()) ? Deed.COMMIT : Deed.ABORT, marker));
  }

  private static Stream<Change> markers(Deed deed, WritableTxnMarkerResult marker) {
    return marker.topics().stream()
        .flatMap(topic ->
            topic.partitions().stream()
                .map(each ->
                    new Change(
                        deed,
                        "producer " + marker.producerId(),
                        " in the " + Change.partition(topic.name(), each.partitionIndex()),
                        Errors.forCode(each.errorCode()))));
  }
}
