package io.barnabas.server.api;

import io.barnabas.server.api.Change.Deed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsRequest;

/** Lists the {@link Changes} of records, groups, committed offsets and the places of replicas. */
final class DataChanges {
  /** The APIs with such changes. The node that gets a request carries it out. */
  static final Set<ApiKeys> APIS =
      Set.of(
          ApiKeys.DELETE_RECORDS,
          ApiKeys.DELETE_GROUPS,
          ApiKeys.OFFSET_DELETE,
          ApiKeys.ALTER_REPLICA_LOG_DIRS);

  private DataChanges() {}

  static Stream<Change> of(ApiMessage request, ApiMessage answer) {
    return switch (answer) {
      case DeleteRecordsResponseData it -> records((DeleteRecordsRequestData) request, it).stream();
      case DeleteGroupsResponseData it ->
          it.results().stream()
              .map(each -> new Change(Deed.DELETE, "group " + each.groupId(), each.errorCode()));
      case OffsetDeleteResponseData it -> offsets((OffsetDeleteRequestData) request, it).stream();
      case AlterReplicaLogDirsResponseData it ->
          moves((AlterReplicaLogDirsRequestData) request, it).stream();
      default -> Stream.empty();
    };
  }

  private static List<Change> records(
      DeleteRecordsRequestData request, DeleteRecordsResponseData answer) {
    Map<String, Long> asked = new HashMap<>();
    for (var topic : request.topics()) {
      for (var each : topic.partitions()) {
        asked.put(partition(topic.name(), each.partitionIndex()), each.offset());
      }
    }
    List<Change> changes = new ArrayList<>();
    for (var topic : answer.topics()) {
      for (var each : topic.partitions()) {
        String name = partition(topic.name(), each.partitionIndex());
        long wanted = asked.getOrDefault(name, DeleteRecordsRequest.HIGH_WATERMARK);
        long offset = wanted == DeleteRecordsRequest.HIGH_WATERMARK ? each.lowWatermark() : wanted;
        String detail = offset < 0 ? "" : " before offset " + offset;
        changes.add(
            new Change(Deed.DELETE_RECORDS, name, detail, Errors.forCode(each.errorCode())));
      }
    }
    return changes;
  }

  private static List<Change> offsets(
      OffsetDeleteRequestData request, OffsetDeleteResponseData answer) {
    String group = "group " + request.groupId();
    if (answer.errorCode() != Errors.NONE.code()) {
      return List.of(new Change(Deed.DELETE_OFFSET, group, answer.errorCode()));
    }
    List<Change> changes = new ArrayList<>();
    for (var topic : answer.topics()) {
      for (var each : topic.partitions()) {
        String detail = " for the " + partition(topic.name(), each.partitionIndex());
        changes.add(
            new Change(Deed.DELETE_OFFSET, group, detail, Errors.forCode(each.errorCode())));
      }
    }
    return changes;
  }

  private static List<Change> moves(
      AlterReplicaLogDirsRequestData request, AlterReplicaLogDirsResponseData answer) {
    Map<String, List<String>> asked = new HashMap<>();
    for (var directory : request.dirs()) {
      for (var topic : directory.topics()) {
        for (int number : topic.partitions()) {
          asked
              .computeIfAbsent(partition(topic.name(), number), _ -> new ArrayList<>())
              .add(directory.path());
        }
      }
    }
    List<Change> changes = new ArrayList<>();
    for (var topic : answer.results()) {
      for (var each : topic.partitions()) {
        String name = partition(topic.topicName(), each.partitionIndex());
        List<String> paths = asked.getOrDefault(name, List.of());
        // The answer does not say which of several directories counts.
        String detail =
            paths.size() == 1 ? " to the directory " + paths.getFirst() : " to another directory";
        changes.add(new Change(Deed.MOVE, name, detail, Errors.forCode(each.errorCode())));
      }
    }
    return changes;
  }

  private static String partition(String topic, int number) {
    return "partition " + topic + "-" + number;
  }
}
