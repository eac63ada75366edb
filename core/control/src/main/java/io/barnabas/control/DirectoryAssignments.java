package io.barnabas.control;

import io.barnabas.metadata.partition.AssignReplicasToDirs;
import io.barnabas.metadata.partition.AssignReplicasToDirs.Assignment;
import io.barnabas.metadata.partition.AssignReplicasToDirs.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AssignReplicasToDirsRequestData;
import org.apache.kafka.common.message.AssignReplicasToDirsResponseData;
import org.apache.kafka.common.message.AssignReplicasToDirsResponseData.DirectoryData;
import org.apache.kafka.common.message.AssignReplicasToDirsResponseData.PartitionData;
import org.apache.kafka.common.message.AssignReplicasToDirsResponseData.TopicData;

/**
 * Translates reports of the replicas' log directories from the protocol's message to a command, and
 * the result back.
 */
final class DirectoryAssignments {
  private DirectoryAssignments() {}

  static AssignReplicasToDirs command(AssignReplicasToDirsRequestData request) {
    List<Assignment> assignments = new ArrayList<>();
    for (AssignReplicasToDirsRequestData.DirectoryData directory : request.directories()) {
      for (AssignReplicasToDirsRequestData.TopicData topic : directory.topics()) {
        topic
            .partitions()
            .forEach(each ->
                assignments.add(
                    new Assignment(topic.topicId(), each.partitionIndex(), directory.id())));
      }
    }
    return new AssignReplicasToDirs(request.brokerId(), request.brokerEpoch(), assignments);
  }

  static AssignReplicasToDirsResponseData toResponse(List<Result> results) {
    Map<Uuid, Map<Uuid, TopicData>> topics = new LinkedHashMap<>();
    for (Result result : results) {
      Assignment assignment = result.assignment();
      topics
          .computeIfAbsent(assignment.directory(), id -> new LinkedHashMap<>())
          .computeIfAbsent(assignment.topicId(), id -> new TopicData().setTopicId(id))
          .partitions()
          .add(
              new PartitionData()
                  .setPartitionIndex(assignment.partition())
                  .setErrorCode(result.error().code()));
    }
    List<DirectoryData> directories = new ArrayList<>();
    topics.forEach((id, found) ->
        directories.add(new DirectoryData().setId(id).setTopics(List.copyOf(found.values()))));
    return new AssignReplicasToDirsResponseData().setDirectories(directories);
  }
}
