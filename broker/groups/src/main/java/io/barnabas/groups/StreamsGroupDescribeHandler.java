package io.barnabas.groups;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.AuthorizedOperations;
import io.barnabas.api.Handler;
import io.barnabas.coordinator.Bytes;
import io.barnabas.groups.machine.GroupReads;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.groups.streams.StreamsChecks;
import io.barnabas.groups.streams.StreamsReads;
import io.barnabas.groups.streams.TopologyDescriptions;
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
 * description of the topology's processors. Its status is ERROR if the client may not see one of
 * its topics, or if the response has too many descriptions already. A group that is named twice is
 * described once.
 */
final class StreamsGroupDescribeHandler extends Handler<StreamsGroupDescribeRequestData> {
  private static final int FIRST_WITH_ASSIGNOR = 1;
  private static final byte DESCRIPTION_NOT_STORED = 1;
  private static final byte DESCRIPTION_ERROR = 2;
  private static final byte DESCRIPTION_AVAILABLE = 3;

  /**
   * Limits the total serialized size of the topology descriptions in one response, because a parsed
   * description needs many times its size in heap.
   */
  private static final int MAX_DESCRIPTIONS_BYTES = 2 * TopologyDescriptions.MAX_BYTES;

  /** A group, and the serialized description of its topology. */
  private record Found(DescribedGroup group, Optional<Bytes> description) {
    Found(DescribedGroup refusal) {
      this(refusal, Optional.empty());
    }
  }

  private final Supplier<ClusterImage> images;
  private final Groups groups;

  StreamsGroupDescribeHandler(Supplier<ClusterImage> images, Groups groups) {
    super(ApiKeys.STREAMS_GROUP_DESCRIBE, 0, 1);
    this.images = images;
    this.groups = groups;
  }

  @Override
  public void handle(StreamsGroupDescribeRequestData request, Call call) {
    StreamsGroupDescribeResponseData response = new StreamsGroupDescribeResponseData();
    long descriptionsBytes = 0;
    for (String group : new LinkedHashSet<>(request.groupIds())) {
      Found found = find(group, request.includeAuthorizedOperations(), call);
      DescribedGroup described = found.group();
      if (described.errorCode() == Errors.NONE.code()) {

        if (request.includeTopologyDescription()) {
          descriptionsBytes += found.description().map(Bytes::size).orElse(0);
          addDescription(found, descriptionsBytes <= MAX_DESCRIPTIONS_BYTES, call.access());
        }
        if (call.version() >= FIRST_WITH_ASSIGNOR) {
          described.setAssignorName("sticky");
        }
      }
      response.groups().add(described);
    }
    call.respond(response);
  }

  private static void addDescription(Found found, boolean fits, Access access) {
    DescribedGroup group = found.group();
    group.setTopologyDescriptionStatus(
        found.description().isEmpty() ? DESCRIPTION_NOT_STORED : DESCRIPTION_ERROR);
    if (fits && found.description().isPresent()) {
      var parsed = TopologyDescriptions.parse(found.description().get());
      if (TopologyDescriptions.topics(parsed).allMatch(it -> AccessChecks.showsTopic(access, it))) {
        group.setTopologyDescription(parsed).setTopologyDescriptionStatus(DESCRIPTION_AVAILABLE);
      }
    }
  }

  private Found find(String group, boolean withOperations, Call call) {
    if (!images.get().features().containsKey(Features.STREAMS_VERSION)) {
      return new Found(errorEntry(group, Errors.UNSUPPORTED_VERSION));
    } else if (!AccessChecks.allowsGroup(call, AclOperation.DESCRIBE, group)) {
      return new Found(errorEntry(group, Errors.GROUP_AUTHORIZATION_FAILED));
    } else if (group.isEmpty() || group.length() > StreamsChecks.MAX_ID_CHARACTERS) {
      return new Found(errorEntry(group, Errors.INVALID_GROUP_ID));
    }
    try {
      return groups.read(
          group,
          state ->
              new Found(
                  describe(state, group, withOperations, call.access()),
                  TopologyDescriptions.stored(state, group)));
    } catch (ApiException e) {
      return new Found(errorEntry(group, Errors.forException(e)));
    }
  }

  /**
   * Describes a streams group, or returns TOPIC_AUTHORIZATION_FAILED if the client may not describe
   * one of the group's topics.
   */
  private DescribedGroup describe(
      GroupsState state, String group, boolean withOperations, Access access) {
    Optional<DescribedGroup> found = StreamsReads.describe(state, group, images.get());
    if (withOperations) {
      found.ifPresent(
          it -> it.setAuthorizedOperations(AuthorizedOperations.onGroup(access, group)));
    }
    if (!AccessChecks.allowsDescribingAll(access, StreamsReads.topics(state, group).stream())) {
      return errorEntry(group, Errors.TOPIC_AUTHORIZATION_FAILED)
          .setErrorMessage("No ACL allows the client DESCRIBE on a topic of the group.");
    }
    return found.orElseGet(() ->
        errorEntry(group, Errors.GROUP_ID_NOT_FOUND)
            .setErrorMessage(
                (GroupReads.exists(state, group)
                        ? "Group %s is not a streams group."
                        : "Group %s not found.")
                    .formatted(group)));
  }

  private static DescribedGroup errorEntry(String group, Errors error) {
    return new DescribedGroup().setGroupId(group).setErrorCode(error.code());
  }
}
