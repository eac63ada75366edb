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
 * The commands for a partition's groups. Requests are as clients send them, with topics by name,
 * and must not be changed any more. The response to a command is the client's response.
 */
public sealed interface GroupCommand {
  /**
   * Joins a group; returns a JoinGroupResponseData when all have joined.
   *
   * @param needsKnownId whether a newcomer has to come back with the id that it is given
   * @param takesAssignmentAsItIs whether the client knows that a leader need not assign anew
   * @param uniquePart of the id of a newcomer
   * @param image of the cluster, with the topics that consumers read
   */
  record Join(
      JoinGroupRequestData request,
      Client client,
      boolean needsKnownId,
      boolean takesAssignmentAsItIs,
      String uniquePart,
      ClusterImage image)
      implements GroupCommand {}

  /**
   * Joins a group of the consumer protocol, reports to it or leaves it; returns a
   * ConsumerGroupHeartbeatResponseData.
   *
   * @param version of the request
   * @param uniquePart the id of a newcomer that brings none
   * @param image of the cluster, with the topics that consumers read
   * @param matches the topics that its regular expression matches there, if they were searched
   * @param isVisible whether the client may know of a topic, by its name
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
   * Joins a streams group, reports to it or leaves it; returns a {@link StreamsResult}.
   *
   * @param request has passed {@link StreamsChecks#check}
   * @param topology that of the request, if it has one
   */
  record StreamsHeartbeat(
      StreamsGroupHeartbeatRequestData request, Optional<Topology> topology, Client client)
      implements GroupCommand {}

  /** Stores the description of a streams group's topology; returns an {@code ApiError}. */
  record UpdateTopologyDescription(
      String group, String memberId, int topologyEpoch, Bytes description)
      implements GroupCommand {}

  /** A command for the {@code GroupExtension}. */
  non-sealed interface Extension extends GroupCommand {
    /** The group whose growth the heap may refuse. */
    Optional<String> growingGroup();
  }

  /** Brings or fetches assignments; returns a SyncGroupResponseData. */
  record Sync(SyncGroupRequestData request, ClusterImage image) implements GroupCommand {}

  /** Says that a member lives; returns a HeartbeatResponseData. */
  record Heartbeat(HeartbeatRequestData request) implements GroupCommand {}

  /** Takes members out; returns a LeaveGroupResponseData. */
  record Leave(LeaveGroupRequestData request) implements GroupCommand {}

  /**
   * Commits offsets; returns an OffsetCommitResponseData.
   *
   * @param request with the names and the ids of topics, also if the client sent only one of them
   * @param version of the request; for a commit in a transaction, the version with the same errors
   * @param transaction in which the offsets are committed, if they are in one
   * @param outsider the sender, if it names no member and commits outside a transaction
   */
  record Commit(
      OffsetCommitRequestData request,
      int version,
      Optional<OpenTransaction> transaction,
      Optional<Client> outsider)
      implements GroupCommand {
    public Commit(
        OffsetCommitRequestData request, int version, Optional<OpenTransaction> transaction) {
      this(request, version, transaction, Optional.empty());
    }

    /** False for an administrator, and for a consumer that assigns its partitions itself. */
    public boolean namesMember() {
      return request.generationIdOrMemberEpoch() >= 0
          || !request.memberId().isEmpty()
          || request.groupInstanceId() != null;
    }
  }

  /** Forgets some offsets; returns an OffsetDeleteResponseData. */
  record DeleteOffsets(OffsetDeleteRequestData request, Client client) implements GroupCommand {}

  /** Forgets a group; returns the {@code Errors}. */
  record DeleteGroup(String group) implements GroupCommand {}

  /**
   * The sender of a request.
   *
   * @param id the client's name for itself
   * @param host its address, as Kafka shows it: {@code /10.0.0.1}
   */
  record Client(String id, String host) {
    /** A consumer that assigns its own partitions commits as a tool does. Only its id differs. */
    public boolean isAdmin() {
      return id.startsWith("adminclient-")
          || id.equals("barnabas-cli")
          || id.startsWith("barnabas-console@");
    }

    /** Names a client that is no member. */
    public MemberName name() {
      return GroupTrigger.name("", id, host);
    }
  }
}
