package io.barnabas.server.api;

import io.barnabas.net.Call;
import io.barnabas.server.api.Change.Deed;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsRequest;

/**
 * Lists the {@link Changes} of records, groups, committed offsets, transactions and the places of
 * replicas.
 */
final class DataChanges {
  /** The APIs with such changes. The node that gets a request carries it out. */
  static final Set<ApiKeys> APIS =
      Set.of(
          ApiKeys.DELETE_RECORDS,
          ApiKeys.DELETE_GROUPS,
          ApiKeys.OFFSET_COMMIT,
          ApiKeys.OFFSET_DELETE,
          ApiKeys.ALTER_REPLICA_LOG_DIRS,
          ApiKeys.WRITE_TXN_MARKERS);

  private static final String ELSEWHERE = " to another directory";

  /** The beginning of the client id with which coordinators send their markers. */
  static final String MARKERS_CLIENT_ID = "barnabas-markers-";

  private DataChanges() {}

  /** Whether a request is the ordinary work of a coordinator or a consumer, and so no change. */
  static boolean isRoutine(ApiMessage request, Call call) {
    return switch (request) {
      case WriteTxnMarkersRequestData _ ->
          call.clientId().startsWith(MARKERS_CLIENT_ID) && call.access().mayBeNode();
      case OffsetCommitRequestData commit -> !commit.memberId().isEmpty() || !isOfTool(call);
      default -> false;
    };
  }

  /** A consumer that assigns its own partitions sends the same commits. Only its name differs. */
  private static boolean isOfTool(Call call) {
    return call.clientId().startsWith("adminclient-") || call.clientId().equals("barnabas-cli");
  }

  static Stream<Change> of(ApiMessage request, ApiMessage answer) {
    return switch (answer) {
      case DeleteRecordsResponseData it -> records((DeleteRecordsRequestData) request, it);
      case DeleteGroupsResponseData it ->
          it.results().stream()
              .map(each -> new Change(Deed.DELETE, "group " + each.groupId(), each.errorCode()));
      case OffsetDeleteResponseData it -> offsets((OffsetDeleteRequestData) request, it);
      case AlterReplicaLogDirsResponseData it ->
          moves((AlterReplicaLogDirsRequestData) request, it);
      case WriteTxnMarkersResponseData it -> markers((WriteTxnMarkersRequestData) request, it);
      default -> Stream.empty();
    };
  }

  private static Stream<Change> markers(
      WriteTxnMarkersRequestData request, WriteTxnMarkersResponseData answer) {
    Set<Long> committed =
        request.markers().stream()
            .filter(marker -> marker.transactionResult())
            .map(marker -> marker.producerId())
            .collect(Collectors.toSet());
    return answer.markers().stream()
        .flatMap(
            marker ->
                markers(
                    committed.contains(marker.producerId()) ? Deed.COMMIT : Deed.ABORT, marker));
  }

  private static Stream<Change> markers(Deed deed, WritableTxnMarkerResult marker) {
    return marker.topics().stream()
        .flatMap(
            topic ->
                topic.partitions().stream()
                    .map(
                        each ->
                            new Change(
                                deed,
                                "producer " + marker.producerId(),
                                " in the " + Change.partition(topic.name(), each.partitionIndex()),
                                Errors.forCode(each.errorCode()))));
  }

  private static Stream<Change> records(
      DeleteRecordsRequestData request, DeleteRecordsResponseData answer) {
    Map<String, Map<Integer, Long>> asked = new HashMap<>();
    for (var topic : request.topics()) {
      Map<Integer, Long> offsets = asked.computeIfAbsent(topic.name(), _ -> new HashMap<>());
      topic.partitions().forEach(each -> offsets.put(each.partitionIndex(), each.offset()));
    }
    return answer.topics().stream()
        .flatMap(
            topic -> {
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

  private static Stream<Change> offsets(
      OffsetDeleteRequestData request, OffsetDeleteResponseData answer) {
    String group = "group " + Change.shortened(request.groupId());
    if (answer.errorCode() != Errors.NONE.code()) {
      return Stream.of(new Change(Deed.DELETE_OFFSET, group, answer.errorCode()));
    }
    return answer.topics().stream()
        .flatMap(
            topic ->
                topic.partitions().stream()
                    .map(
                        each ->
                            new Change(
                                Deed.DELETE_OFFSET,
                                group,
                                " for the " + Change.partition(topic.name(), each.partitionIndex()),
                                Errors.forCode(each.errorCode()))));
  }

  private static Stream<Change> moves(
      AlterReplicaLogDirsRequestData request, AlterReplicaLogDirsResponseData answer) {
    Map<String, Map<Integer, String>> asked = new HashMap<>();
    for (var directory : request.dirs()) {
      String detail = " to the directory " + Change.shortened(directory.path());
      for (var topic : directory.topics()) {
        Map<Integer, String> details = asked.computeIfAbsent(topic.name(), _ -> new HashMap<>());
        // The answer does not say which of several directories counts.
        topic.partitions().forEach(number -> details.merge(number, detail, (_, _) -> ELSEWHERE));
      }
    }
    return answer.results().stream()
        .flatMap(
            topic -> {
              Map<Integer, String> details = asked.getOrDefault(topic.topicName(), Map.of());
              return topic.partitions().stream()
                  .map(
                      each ->
                          new Change(
                              Deed.MOVE,
                              Change.partition(topic.topicName(), each.partitionIndex()),
                              details.getOrDefault(each.partitionIndex(), ELSEWHERE),
                              Errors.forCode(each.errorCode())));
            });
  }
}
