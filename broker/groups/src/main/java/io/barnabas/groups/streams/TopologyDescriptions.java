package io.barnabas.groups.streams;

import io.barnabas.coordinator.Bytes;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.ApiError;

/**
 * The descriptions of topologies, with their processors and stores (KIP-1331). A description is a
 * tagged field of its topology's record, so it is replicated, replaced and deleted with the
 * topology. It stays serialized until an administrator asks for it.
 */
public final class TopologyDescriptions {
  /**
   * The size limit of a serialized topology description, chosen so that it fits into one batch
   * together with the largest topology.
   */
  public static final int MAX_BYTES = 256 * 1024;

  private static final short FIRST_RELEASE = 2;

  // A description has the same layout in these versions of the two APIs.
  private static final short UPDATE_VERSION = 0;
  private static final short DESCRIBE_VERSION = 1;

  private static final byte SOURCE = 1;
  private static final byte PROCESSOR = 2;
  private static final byte SINK = 3;

  private TopologyDescriptions() {}

  /**
   * Returns whether topology descriptions can be stored: streams groups are enabled, and the
   * feature level guarantees that all nodes support them.
   */
  public static boolean areStored(ClusterImage image) {
    return image.features().containsKey(Features.STREAMS_VERSION)
        && Features.release(image) >= FIRST_RELEASE;
  }

  /**
   * Checks and serializes a request.
   *
   * @throws org.apache.kafka.common.errors.ApiException if it is wrong whatever the group's state
   */
  public static GroupCommand.UpdateTopologyDescription command(
      StreamsGroupTopologyDescriptionUpdateRequestData request) {
    StreamsChecks.checkIds(request.groupId(), request.memberId());
    StreamsChecks.checkLengths(Stream.of(request.groupId(), request.memberId()));
    var sent = request.topologyDescription();
    StreamsChecks.require(
        sent.subtopologies().stream()
            .flatMap(part -> part.nodes().stream())
            .allMatch(node -> node.nodeType() >= SOURCE && node.nodeType() <= SINK),
        "A node of a topology must be a source, a processor or a sink.");
    StreamsChecks.require(
        sent.globalStores().stream()
            .allMatch(
                it -> it.source().nodeType() == SOURCE && it.processor().nodeType() == PROCESSOR),
        "A global store must have a source node and a processor node.");
    if (sent.size(new ObjectSerializationCache(), UPDATE_VERSION) > MAX_BYTES) {
      throw Errors.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED.exception(
          "A topology description may have %s bytes at most.".formatted(MAX_BYTES));
    }
    ByteBuffer bytes = MessageUtil.toByteBufferAccessor(sent, UPDATE_VERSION).buffer();
    return new GroupCommand.UpdateTopologyDescription(
        request.groupId(),
        request.memberId(),
        request.topologyEpoch(),
        Bytes.of(MessageUtil.byteBufferToArray(bytes)));
  }

  /**
   * Stores a member's description of its group's topology, and returns the error or NONE. A record
   * is written only if the description has changed.
   */
  public static ApiError update(GroupStep step, GroupCommand.UpdateTopologyDescription update) {
    Optional<StreamsGroup> found = step.state().group(update.group(), StreamsGroup.class);
    if (found.isEmpty()) {
      return new ApiError(
          Errors.GROUP_ID_NOT_FOUND, "There is no streams group %s.".formatted(update.group()));
    }
    StreamsGroup group = found.get();
    if (group.member(update.memberId()).isEmpty()) {
      return new ApiError(
          Errors.UNKNOWN_MEMBER_ID,
          "The group %s has no member %s.".formatted(group.id(), update.memberId()));
    }
    Optional<StreamsGroup.Application> running =
        group.application().filter(it -> it.topology().epoch() == update.topologyEpoch());
    if (running.isEmpty()) {
      return new ApiError(
          Errors.INVALID_REQUEST,
          "The group runs no topology of epoch %s.".formatted(update.topologyEpoch()));
    }
    if (!running.get().description().equals(Optional.of(update.description()))) {
      StreamsGroup.Application described = running.get().with(update.description());
      step.write(
          group.withApplication(Optional.of(described)).with(group.transientState()),
          StreamsRecords.topology(group.id(), described.serialized(), described.description()));
    }
    return ApiError.NONE;
  }

  /** The serialized description of a group's topology, if a member has sent one. */
  public static Optional<Bytes> stored(GroupsState state, String group) {
    return state
        .group(group, StreamsGroup.class)
        .flatMap(StreamsGroup::application)
        .flatMap(StreamsGroup.Application::description);
  }

  public static TopologyDescription parse(Bytes stored) {
    return new TopologyDescription(
        new ByteBufferAccessor(ByteBuffer.wrap(stored.array())), DESCRIBE_VERSION);
  }

  /**
   * Returns the topic names in a topology description, which unlike the topology itself include
   * output topics and global tables.
   */
  public static Stream<String> topics(TopologyDescription description) {
    return Stream.concat(
            description.subtopologies().stream().flatMap(part -> part.nodes().stream()),
            description.globalStores().stream().map(store -> store.source()))
        .flatMap(node ->
            Stream.concat(node.sourceTopics().stream(), Stream.ofNullable(node.sinkTopic())));
  }
}
