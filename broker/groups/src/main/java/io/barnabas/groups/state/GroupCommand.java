package io.barnabas.groups.state;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.OpenTransaction;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.groups.streams.StreamsChecks;
import io.barnabas.groups.streams.StreamsResult;
import io.barnabas.groups.topology.Topology;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.reports.groups.MemberName;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;

/**
 * A command for the state machine of a {@code __consumer_offsets} partition. Most wrap a client's
 * request, which must not be modified afterwards, and yield the client's response.
 */
public sealed interface GroupCommand {
  /**
   * The command for a JoinGroup request. It yields a JoinGroupResponseData when the join phase
   * completes.
   *
   * @param requiresKnownMemberId whether a new member must first get its ID with MEMBER_ID_REQUIRED
   * @param supportsSkipAssignment whether the client supports SkipAssignment
   * @param uniquePart the random suffix for a new member's ID
   * @param image the metadata image in which to look up subscribed topics
   */
  record Join(
      JoinGroupRequestData request,
      Client client,
      boolean requiresKnownMemberId,
      boolean supportsSkipAssignment,
      String uniquePart,
      ClusterImage image)
      implements GroupCommand {}

  /**
   * The command for a ConsumerGroupHeartbeat request. It yields a
   * ConsumerGroupHeartbeatResponseData.
   *
   * @param version the version of the request
   * @param uniquePart the ID for a new member that sends none
   * @param image the metadata image in which to look up subscribed topics
   * @param matches the topics that the member's regular expression matches, if they were searched
   *     in advance
   * @param isVisible tests whether the client may describe a topic name
   */
  record ConsumerHeartbeat(
      ConsumerGroupHeartbeatRequestData request,
      int version,
      Client client,
      String uniquePart,
      ClusterImage image,
      Optional<RegexMatches> matches,
      Predicate<String> isVisible)
      implements GroupCommand {}

  /**
   * The command for a StreamsGroupHeartbeat request. It yields a {@link StreamsResult}.
   *
   * @param request a request that has passed {@link StreamsChecks#check}
   * @param topology the request's parsed topology, if it has one
   */
  record StreamsHeartbeat(
      StreamsGroupHeartbeatRequestData request, Optional<Topology> topology, Client client)
      implements GroupCommand {}

  /** Stores the description of a streams group's topology; returns an {@code ApiError}. */
  record UpdateTopologyDescription(
      String group, String memberId, int topologyEpoch, Bytes description)
      implements GroupCommand {}

  /**
   * A command that the group coordinator passes on to its {@code GroupExtension}, which implements
   * share groups.
   */
  non-sealed interface Extension extends GroupCommand {
    /**
     * Returns the ID of the group whose heap use this command may increase, so that it can be
     * refused at the heap limit; empty if it must never be refused.
     */
    Optional<String> growingGroup();
  }

  /**
   * The command for a SyncGroup request, which sends or fetches assignments. It yields a
   * SyncGroupResponseData.
   */
  record Sync(SyncGroupRequestData request, ClusterImage image) implements GroupCommand {}

  /** The command for a classic member's Heartbeat request. It yields a HeartbeatResponseData. */
  record Heartbeat(HeartbeatRequestData request) implements GroupCommand {}

  /**
   * The command for a LeaveGroup request, which removes members. It yields a
   * LeaveGroupResponseData.
   */
  record Leave(LeaveGroupRequestData request) implements GroupCommand {}

  /**
   * The command to commit offsets. It yields an OffsetCommitResponseData.
   *
   * @param request the request, with both the name and the ID of each topic filled in
   * @param version the OffsetCommit version; for a transactional commit, the version with the same
   *     error codes
   * @param transaction the transaction, if the commit is transactional
   * @param outsider the client, if it is not a member and the commit is not transactional
   */
  record Commit(
      OffsetCommitRequestData request,
      int version,
      Optional<OpenTransaction> transaction,
      Optional<Client> outsider)
      implements GroupCommand {

    /**
     * Returns whether the commit has a member ID, instance ID or generation. That is false for
     * admin clients and for consumers that assign their own partitions.
     */
    public boolean namesMember() {
      return request.generationIdOrMemberEpoch() >= 0
          || !request.memberId().isEmpty()
          || request.groupInstanceId() != null;
    }
  }

  /** The command for an OffsetDelete request. It yields an OffsetDeleteResponseData. */
  record DeleteOffsets(OffsetDeleteRequestData request, Client client) implements GroupCommand {}

  /** The command to delete a group. It yields an {@code Errors} value. */
  record DeleteGroup(String group) implements GroupCommand {}

  /**
   * The sender of a request.
   *
   * @param id the client's name for itself
   * @param host its address, as Kafka shows it: {@code /10.0.0.1}
   */
  record Client(String id, String host) {
    /**
     * Returns whether the client ID is that of an admin tool. Nothing else distinguishes a tool's
     * commit from that of a consumer that assigns its own partitions.
     */
    public boolean isAdmin() {
      return id.startsWith("adminclient-")
          || id.equals("barnabas-cli")
          || id.startsWith("barnabas-console@");
    }

    /**
     * Returns the name under which this client, which is not a group member, appears in a group's
     * history.
     */
    public MemberName name() {
      return GroupTrigger.name("", id, host);
    }
  }
}
