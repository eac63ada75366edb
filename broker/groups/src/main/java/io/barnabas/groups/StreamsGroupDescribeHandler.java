package io.barnabas.groups;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.AuthorizedOperations;
import io.barnabas.api.Handler;
import io.barnabas.coordinator.group.GroupReads;
import io.barnabas.coordinator.group.state.GroupsState;
import io.barnabas.coordinator.group.streams.StreamsChecks;
import io.barnabas.coordinator.group.streams.StreamsReads;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * StreamsGroupDescribe, versions 0 and 1: streams groups with their topologies and members, and the
 * present and target tasks of each. Version 1 has the assignor's name. It may also ask for a
 * description of the topology's processors, which is not stored here. A group that is named twice
 * is described once.
 */
final class StreamsGroupDescribeHandler extends Handler<StreamsGroupDescribeRequestData> {
  private static final int FIRST_WITH_ASSIGNOR = 1;
  private static final byte DESCRIPTION_NOT_STORED = 1;

  private final Supplier<ClusterImage> images;
  private final Groups groups;

  StreamsGroupDescribeHandler(Supplier<ClusterImage> images, Groups groups) {
    super(ApiKeys.STREAMS_GROUP_DESCRIBE, 0, 1);
    this.images = images;
    this.groups = groups;
  }

  @Override
  public void handle(StreamsGroupDescribeRequestData request, Call call) {
    StreamsGroupDescribeResponseData answer = new StreamsGroupDescribeResponseData();
    for (String group : new LinkedHashSet<>(request.groupIds())) {
      DescribedGroup described = describe(group, call);
      if (described.errorCode() == Errors.NONE.code()) {
        if (request.includeAuthorizedOperations()) {
          described.setAuthorizedOperations(AuthorizedOperations.onGroup(call.access(), group));
        }
        if (request.includeTopologyDescription()) {
          described.setTopologyDescriptionStatus(DESCRIPTION_NOT_STORED);
        }
        if (call.version() >= FIRST_WITH_ASSIGNOR) {
          described.setAssignorName("sticky");
        }
      }
      answer.groups().add(described);
    }
    call.answer(answer);
  }

  private DescribedGroup describe(String group, Call call) {
    if (!images.get().features().containsKey(Features.STREAMS_VERSION)) {
      return refused(group, Errors.UNSUPPORTED_VERSION);
    } else if (!AccessChecks.allowsGroup(call, AclOperation.DESCRIBE, group)) {
      return refused(group, Errors.GROUP_AUTHORIZATION_FAILED);
    } else if (group.isEmpty() || group.length() > StreamsChecks.MAX_ID_CHARACTERS) {
      return refused(group, Errors.INVALID_GROUP_ID);
    }
    try {
      return groups.read(group, state -> describe(state, group, call.access()));
    } catch (ApiException e) {
      return refused(group, Errors.forException(e));
    }
  }

  /** A group with a topic that the client may not see is not described at all. */
  private DescribedGroup describe(GroupsState state, String group, Access access) {
    if (!StreamsReads.topics(state, group).stream()
        .allMatch(topic -> AccessChecks.showsTopic(access, topic))) {
      return refused(group, Errors.TOPIC_AUTHORIZATION_FAILED)
          .setErrorMessage("No ACL allows the client DESCRIBE on a topic of the group.");
    }
    Optional<DescribedGroup> found = StreamsReads.describe(state, group, images.get());
    return found.orElseGet(
        () ->
            refused(group, Errors.GROUP_ID_NOT_FOUND)
                .setErrorMessage(
                    (GroupReads.exists(state, group)
                            ? "Group %s is not a streams group."
                            : "Group %s not found.")
                        .formatted(group)));
  }

  private static DescribedGroup refused(String group, Errors error) {
    return new DescribedGroup().setGroupId(group).setErrorCode(error.code());
  }
}
