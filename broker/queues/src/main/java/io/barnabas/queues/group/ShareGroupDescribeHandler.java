package io.barnabas.queues.group;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.AuthorizedOperations;
import io.barnabas.api.Handler;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import java.util.LinkedHashSet;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** ShareGroupDescribe, version 1: share groups with their members and assignments. */
final class ShareGroupDescribeHandler extends Handler<ShareGroupDescribeRequestData> {
  private final ShareGroups groups;

  ShareGroupDescribeHandler(ShareGroups groups) {
    super(ApiKeys.SHARE_GROUP_DESCRIBE, 1, 1);
    this.groups = groups;
  }

  @Override
  public void handle(ShareGroupDescribeRequestData request, Call call) {
    var response = new ShareGroupDescribeResponseData();
    for (String id : new LinkedHashSet<>(request.groupIds())) {
      Errors error = groups.check(call, AclOperation.DESCRIBE, id);
      DescribedGroup group = error == Errors.NONE ? describe(id) : refused(id, error.exception());
      if (request.includeAuthorizedOperations() && group.errorCode() == Errors.NONE.code()) {
        group.setAuthorizedOperations(AuthorizedOperations.onGroup(call.access(), id));
      }
      response.groups().add(refuseIfTopicsHidden(group, call.access()));
    }
    call.respond(response);
  }

  /**
   * Returns the group's description, or TOPIC_AUTHORIZATION_FAILED if a member is assigned a topic
   * that the client may not describe.
   */
  private static DescribedGroup refuseIfTopicsHidden(DescribedGroup group, Access access) {
    Stream<String> topics =
        group.members().stream()
            .flatMap(member -> member.assignment().topicPartitions().stream())
            .map(topic -> topic.topicName());
    return AccessChecks.allowsDescribingAll(access, topics)
        ? group
        : refused(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED.exception());
  }

  private DescribedGroup describe(String id) {
    try {
      return ShareReads.describe(groups.coordinator().read(id, all -> all), id);
    } catch (ApiException e) {
      return refused(id, e);
    }
  }

  private static DescribedGroup refused(String id, ApiException reason) {
    return new DescribedGroup()
        .setGroupId(id)
        .setErrorCode(Errors.forException(reason).code())
        .setErrorMessage(ErrorMessages.messageOf(reason));
  }
}
