package io.barnabas.cluster.partitions;

import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.api.audit.Change.Deed;
import io.barnabas.metadata.ClusterImage;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Lists moves between directories and leader elections for the audit. */
final class PartitionChanges implements Auditor {
  private static final String ELSEWHERE = " to another directory";

  @Override
  public Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before) {
    return switch (response) {
      case ElectLeadersResponseData it -> electionChanges((ElectLeadersRequestData) request, it);
      case AlterReplicaLogDirsResponseData it ->
          moves((AlterReplicaLogDirsRequestData) request, it);
      default -> Stream.empty();
    };
  }

  private static Stream<Change> electionChanges(
      ElectLeadersRequestData request, ElectLeadersResponseData response) {
    String way = request.electionType() == 0 ? ", the preferred one" : ", in sync or not";
    if (response.errorCode() != 0 && response.replicaElectionResults().isEmpty()) {
      Errors error = Errors.forCode(response.errorCode());
      return Stream.of(new Change(Deed.ELECT_LEADER, "partitions of all topics", way, error));
    }
    return response.replicaElectionResults().stream()
        .flatMap(topic ->
            topic.partitionResult().stream()
                .map(each ->
                    new Change(
                        Deed.ELECT_LEADER,
                        Change.partition(topic.topic(), each.partitionId()),
                        way,
                        Errors.forCode(each.errorCode()))));
  }

  private static Stream<Change> moves(
      AlterReplicaLogDirsRequestData request, AlterReplicaLogDirsResponseData response) {
    Map<String, Map<Integer, String>> asked = new HashMap<>();
    for (var directory : request.dirs()) {
      String detail = " to the directory " + Change.shortened(directory.path());
      for (var topic : directory.topics()) {
        Map<Integer, String> details = asked.computeIfAbsent(topic.name(), _ -> new HashMap<>());
        // If a request names several directories for a partition, the response does not say which
        // one was used.
        topic.partitions().forEach(number -> details.merge(number, detail, (_, _) -> ELSEWHERE));
      }
    }
    return response.results().stream()
        .flatMap(topic -> {
          Map<Integer, String> details = asked.getOrDefault(topic.topicName(), Map.of());
          return topic.partitions().stream()
              .map(each ->
                  new Change(
                      Deed.MOVE,
                      Change.partition(topic.topicName(), each.partitionIndex()),
                      details.getOrDefault(each.partitionIndex(), ELSEWHERE),
                      Errors.forCode(each.errorCode())));
        });
  }
}
