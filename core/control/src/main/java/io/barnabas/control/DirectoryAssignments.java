package io.barnabas.control;

import io.barnabas.metadata.partition.AssignReplicasToDirs;
import io.barnabas.metadata.partition.AssignReplicasToDirs.Assignment;
import io.barnabas.metadata.partition.AssignReplicasToDirs.Result;
import io.barnabas.metadata.recovery.ReplicaVersion;
import io.barnabas.reports.tags.TaggedField;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AssignReplicasToDirsRequestData;
import org.apache.kafka.common.message.AssignReplicasToDirsResponseData;
import org.apache.kafka.common.message.AssignReplicasToDirsResponseData.DirectoryData;
import org.apache.kafka.common.message.AssignReplicasToDirsResponseData.PartitionData;
import org.apache.kafka.common.message.AssignReplicasToDirsResponseData.TopicData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Converts between the AssignReplicasToDirs messages and the controller's command. In the messages,
 * a corrupt replica is assigned to Kafka's special directory ID for lost replicas.
 */
public final class DirectoryAssignments {
  private static final Uuid LOST = Uuid.ONE_UUID;

  private DirectoryAssignments() {}

  public static AssignReplicasToDirsRequestData request(AssignReplicasToDirs command) {
    Map<Uuid, Map<Uuid, AssignReplicasToDirsRequestData.TopicData>> topics = new LinkedHashMap<>();
    for (Assignment each : command.assignments()) {
      var partition =
          new AssignReplicasToDirsRequestData.PartitionData().setPartitionIndex(each.partition());
      each.version()
          .ifPresent(version ->
              TaggedField.REPLICA_VERSION.put(
                  partition,
                  ByteBuffer.allocate(2 * Integer.BYTES)
                      .putInt(version.generation())
                      .putInt(version.leaderEpoch())
                      .array()));
      topics
          .computeIfAbsent(each.directory().orElse(LOST), _ -> new LinkedHashMap<>())
          .computeIfAbsent(
              each.topicId(), id -> new AssignReplicasToDirsRequestData.TopicData().setTopicId(id))
          .partitions()
          .add(partition);
    }
    List<AssignReplicasToDirsRequestData.DirectoryData> directories = new ArrayList<>();
    topics.forEach((id, found) ->
        directories.add(
            new AssignReplicasToDirsRequestData.DirectoryData()
                .setId(id)
                .setTopics(List.copyOf(found.values()))));
    return new AssignReplicasToDirsRequestData()
        .setBrokerId(command.brokerId())
        .setBrokerEpoch(command.brokerEpoch())
        .setDirectories(directories);
  }

  /**
   * Returns those of the sent assignments that the controller's response refuses, each with its
   * error.
   */
  public static Map<Assignment, Errors> refusals(
      List<Assignment> sent, AssignReplicasToDirsResponseData response) {
    record Key(Uuid topicId, int partition) {}
    Map<Key, Short> errors = new HashMap<>();
    for (DirectoryData directory : response.directories()) {
      for (TopicData topic : directory.topics()) {
        topic
            .partitions()
            .forEach(each ->
                errors.put(new Key(topic.topicId(), each.partitionIndex()), each.errorCode()));
      }
    }
    Map<Assignment, Errors> refused = new LinkedHashMap<>();
    for (Assignment each : sent) {
      Errors error =
          Errors.forCode(
              errors.getOrDefault(new Key(each.topicId(), each.partition()), Errors.NONE.code()));
      if (error != Errors.NONE) {
        refused.put(each, error);
      }
    }
    return refused;
  }

  private static Optional<ReplicaVersion> version(
      AssignReplicasToDirsRequestData.PartitionData partition) {
    return TaggedField.REPLICA_VERSION
        .find(partition)
        .filter(bytes -> bytes.length >= 2 * Integer.BYTES)
        .map(ByteBuffer::wrap)
        .map(bytes -> new ReplicaVersion(bytes.getInt(), bytes.getInt()));
  }

  static AssignReplicasToDirs command(AssignReplicasToDirsRequestData request) {
    List<Assignment> assignments = new ArrayList<>();
    for (AssignReplicasToDirsRequestData.DirectoryData directory : request.directories()) {
      for (AssignReplicasToDirsRequestData.TopicData topic : directory.topics()) {
        topic
            .partitions()
            .forEach(each ->
                assignments.add(
                    new Assignment(
                        topic.topicId(),
                        each.partitionIndex(),
                        Optional.of(directory.id()).filter(id -> !id.equals(LOST)),
                        version(each))));
      }
    }
    return new AssignReplicasToDirs(request.brokerId(), request.brokerEpoch(), assignments);
  }

  static AssignReplicasToDirsResponseData toResponse(List<Result> results) {
    Map<Uuid, Map<Uuid, TopicData>> topics = new LinkedHashMap<>();
    for (Result result : results) {
      Assignment assignment = result.assignment();
      topics
          .computeIfAbsent(assignment.directory().orElse(LOST), id -> new LinkedHashMap<>())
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
