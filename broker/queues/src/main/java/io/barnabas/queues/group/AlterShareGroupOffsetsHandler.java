package io.barnabas.queues.group;

import io.barnabas.api.Handler;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * AlterShareGroupOffsets, version 0: sets start offsets of a share group without members, and
 * discards the state of these partitions. Creates the group if it does not exist.
 */
final class AlterShareGroupOffsetsHandler extends Handler<AlterShareGroupOffsetsRequestData> {
  private final ShareGroups groups;

  AlterShareGroupOffsetsHandler(ShareGroups groups) {
    super(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, 0);
    this.groups = groups;
  }

  @Override
  public void handle(AlterShareGroupOffsetsRequestData request, Call call) {
    String id = request.groupId();
    Errors error = groups.check(call, AclOperation.READ, id);
    if (error != Errors.NONE) {
      call.respond(refusal(error));
      return;
    }
    var response = new AlterShareGroupOffsetsResponseData();
    SortedMap<PartitionId, Long> offsets = new TreeMap<>();
    request.topics().forEach(it -> response.responses().add(check(it, call.access(), offsets)));
    if (offsets.isEmpty()) {
      call.respond(response);
    } else {
      var command = new ShareCommand.ResetOffsets(id, offsets, groups.clients().apply(call));
      groups.submitOffsetChange(
          call, id, command, response, AlterShareGroupOffsetsHandler::refusal);
    }
  }

  /**
   * Validates one topic of the request, adds its valid start offsets to the map, and returns the
   * topic's part of the response.
   */
  private AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic check(
      AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic topic,
      Access access,
      Map<PartitionId, Long> offsets) {
    ClusterImage image = groups.coordinator().image();
    boolean isAllowed = access.allows(AclOperation.READ, ResourceType.TOPIC, topic.topicName());
    Uuid id = image.topicIds().getOrDefault(topic.topicName(), Uuid.ZERO_UUID);
    var result =
        new AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic()
            .setTopicName(topic.topicName());
    for (var asked : topic.partitions()) {
      var partition =
          new AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition();
      Errors error = isAllowed ? check(image, id, asked) : Errors.TOPIC_AUTHORIZATION_FAILED;
      if (error == Errors.NONE) {
        offsets.put(new PartitionId(id, asked.partitionIndex()), asked.startOffset());
      } else {
        partition.setErrorCode(error.code()).setErrorMessage(error.message());
      }
      result.partitions().add(partition.setPartitionIndex(asked.partitionIndex()));
    }
    return isAllowed ? result.setTopicId(id) : result;
  }

  private static Errors check(
      ClusterImage image,
      Uuid topic,
      AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition asked) {
    if (image.partition(topic, asked.partitionIndex()).isEmpty()) {
      return Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
    return asked.startOffset() < ShareTask.Initialize.AUTO_OFFSET
        ? Errors.INVALID_REQUEST
        : Errors.NONE;
  }

  private static ApiMessage refusal(Errors error) {
    return new AlterShareGroupOffsetsResponseData()
        .setErrorCode(error.code())
        .setErrorMessage(error.message());
  }
}
