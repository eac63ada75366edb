package io.barnabas.records;

import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.api.audit.Change.Deed;
import io.barnabas.metadata.ClusterImage;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsRequest;

/** Lists the deleted records of partitions for the audit. */
final class RecordDeletions implements Auditor {
  @Override
  public Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before) {
    return records((DeleteRecordsRequestData) request, (DeleteRecordsResponseData) response);
  }

  private static Stream<Change> records(
      DeleteRecordsRequestData request, DeleteRecordsResponseData response) {
    Map<String, Map<Integer, Long>> asked = new HashMap<>();
    for (var topic : request.topics()) {
      Map<Integer, Long> offsets = asked.computeIfAbsent(topic.name(), _ -> new HashMap<>());
      topic.partitions().forEach(each -> offsets.put(each.partitionIndex(), each.offset()));
    }
    return response.topics().stream()
        .flatMap(topic -> {
          Map<Integer, Long> offsets = asked.getOrDefault(topic.name(), Map.of());
          return topic.partitions().stream().map(each -> records(topic.name(), each, offsets));
        });
  }

  private static Change records(
      String topic, DeleteRecordsPartitionResult result, Map<Integer, Long> asked) {
    long wanted = asked.getOrDefault(result.partitionIndex(), DeleteRecordsRequest.HIGH_WATERMARK);
    long offset = wanted == DeleteRecordsRequest.HIGH_WATERMARK ? result.lowWatermark() : wanted;
    return new Change(
        Deed.DELETE_RECORDS,
        Change.partition(topic, result.partitionIndex()),
        offset < 0 ? "" : " before offset " + offset,
        Errors.forCode(result.errorCode()));
  }
}
