package io.barnabas.groups;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.AuthorizedOperations;
import io.barnabas.api.Handler;
import io.barnabas.groups.consumer.ConsumerReads;
import io.barnabas.groups.machine.GroupReads;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.settings.NodeSettings;
import java.util.LinkedHashSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * ConsumerGroupDescribe, versions 0 and 1: groups of the consumer protocol with their members, and
 * the present and target assignment of each. Version 1 has each member's protocol.
 */
final class ConsumerGroupDescribeHandler extends Handler<ConsumerGroupDescribeRequestData> {
  private final Supplier<ClusterImage> images;
  private final NodeSettings settings;
  private final Groups groups;

  ConsumerGroupDescribeHandler(
      Supplier<ClusterImage> images, NodeSettings settings, Groups groups) {
    super(ApiKeys.CONSUMER_GROUP_DESCRIBE, 0, 1);
    this.images = images;
    this.settings = settings;
    this.groups = groups;
  }

  @Override
  public void handle(ConsumerGroupDescribeRequestData request, Call call) {
    ConsumerGroupDescribeResponseData response = new ConsumerGroupDescribeResponseData();
    for (String group : new LinkedHashSet<>(request.groupIds())) {
      DescribedGroup described =
          AccessChecks.allowsGroup(call, AclOperation.DESCRIBE, group)
              ? describe(group)
              : errorEntry(group, Errors.GROUP_AUTHORIZATION_FAILED);
      if (request.includeAuthorizedOperations() && described.errorCode() == Errors.NONE.code()) {
        described.setAuthorizedOperations(AuthorizedOperations.onGroup(call.access(), group));
      }
      response.groups().add(refuseIfTopicsHidden(described, call.access()));
    }
    call.respond(response);
  }

  /**
   * Returns the group's description, or TOPIC_AUTHORIZATION_FAILED if any member is assigned a
   * topic that the client may not describe.
   */
  private static DescribedGroup refuseIfTopicsHidden(DescribedGroup group, Access access) {
    Stream<String> topics =
        group.members().stream()
            .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
            .flatMap(assignment -> assignment.topicPartitions().stream())
            .map(TopicPartitions::topicName);
    return AccessChecks.allowsDescribingAll(access, topics)
        ? group
        : errorEntry(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED)
            .setErrorMessage(
                "The group has described topic(s) that the client is not authorized to describe.");
  }

  private DescribedGroup describe(String group) {
    if (group.isEmpty()) {
      return errorEntry(group, Errors.INVALID_GROUP_ID);
    }
    try {
      return groups.read(group, state -> describe(state, group));
    } catch (ApiException e) {
      return errorEntry(group, Errors.forException(e));
    }
  }

  private DescribedGroup describe(GroupsState state, String group) {
    return ConsumerReads.describe(
            state, group, images.get(), ConsumerGroupSettings.limits(settings.values()))
        .orElseGet(() ->
            errorEntry(group, Errors.GROUP_ID_NOT_FOUND)
                .setErrorMessage(
                    (GroupReads.exists(state, group)
                            ? "Group %s is not a consumer group."
                            : "Group %s not found.")
                        .formatted(group)));
  }

  private static DescribedGroup errorEntry(String group, Errors error) {
    return new DescribedGroup().setGroupId(group).setErrorCode(error.code());
  }
}
