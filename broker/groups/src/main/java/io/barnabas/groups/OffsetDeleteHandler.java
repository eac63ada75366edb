package io.barnabas.groups;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Handler;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles OffsetDelete, version 0, which deletes a group's committed offsets for topics that its
 * members are not subscribed to.
 */
final class OffsetDeleteHandler extends Handler<OffsetDeleteRequestData> {
  private final Supplier<ClusterImage> images;
  private final Groups groups;

  OffsetDeleteHandler(Supplier<ClusterImage> images, Groups groups) {
    super(ApiKeys.OFFSET_DELETE, 0, 0);
    this.images = images;
    this.groups = groups;
  }

  @Override
  public void handle(OffsetDeleteRequestData request, Call call) {
    if (!AccessChecks.allowsGroup(call, AclOperation.DELETE, request.groupId())) {
      call.respond(
          new OffsetDeleteResponseData().setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code()));
      return;
    }
    OffsetDeleteRequestTopicCollection known = new OffsetDeleteRequestTopicCollection();
    OffsetDeleteResponseData unknown = new OffsetDeleteResponseData();
    for (OffsetDeleteRequestTopic topic : request.topics()) {
      if (!call.access().allows(AclOperation.READ, ResourceType.TOPIC, topic.name())) {
        unknown.topics().add(refused(topic, Errors.TOPIC_AUTHORIZATION_FAILED));
      } else if (images.get().topicByName(topic.name()).isPresent()) {
        known.add(topic.duplicate());
      } else {
        unknown.topics().add(refused(topic, Errors.UNKNOWN_TOPIC_OR_PARTITION));
      }
    }
    groups.<OffsetDeleteResponseData>submitAndRespond(
        call,
        AclOperation.DELETE,
        request.groupId(),
        new GroupCommand.DeleteOffsets(
            new OffsetDeleteRequestData().setGroupId(request.groupId()).setTopics(known),
            Groups.client(call)),
        response -> {
          if (response.errorCode() == Errors.NONE.code()) {
            unknown.topics().forEach(topic -> response.topics().add(topic.duplicate()));
          }
          return response;
        },
        error -> new OffsetDeleteResponseData().setErrorCode(error.code()));
  }

  private static OffsetDeleteResponseTopic refused(OffsetDeleteRequestTopic topic, Errors error) {
    OffsetDeleteResponseTopic response = new OffsetDeleteResponseTopic().setName(topic.name());
    topic
        .partitions()
        .forEach(partition ->
            response
                .partitions()
                .add(
                    new OffsetDeleteResponsePartition()
                        .setPartitionIndex(partition.partitionIndex())
                        .setErrorCode(error.code())));
    return response;
  }
}
