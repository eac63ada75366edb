package io.barnabas.groups.streams;

import io.barnabas.coordinator.Bytes;
import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupStep;
import io.barnabas.groups.state.GroupTimer;
import io.barnabas.groups.topology.Task;
import io.barnabas.groups.topology.TopicPlan;
import io.barnabas.groups.topology.Topology;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.reports.groups.GroupCause;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.errors.FencedMemberEpochException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;

/**
 * Handles StreamsGroupHeartbeat requests in the coordinator's state machine. With them members
 * join, report their tasks, receive their assignments, and leave. A refusal is an {@link
 * org.apache.kafka.common.errors.ApiException}, and discards all changes of the step.
 */
public final class StreamsHeartbeats {
  private final StreamsLimits limits;
  private final StreamsMembership members;

  public StreamsHeartbeats(StreamsLimits limits, StreamsMembership members) {
    this.limits = limits;
    this.members = members;
  }

  public StreamsResult decide(
      GroupStep step, GroupCommand.StreamsHeartbeat command, ClusterImage image) {
    StreamsGroupHeartbeatRequestData request = command.request();
    boolean joins = request.memberEpoch() == EpochMember.JOIN_EPOCH;
    StreamsGroup group =
        members.findOrCreateGroup(step, request.groupId(), joins, _ -> Optional.empty());
    if (request.memberEpoch() < 0) {
      return leave(step, group, request);
    }
    Optional<Set<Task>> owned = StreamsChecks.reportedTasks(request);
    if (joins) {
      group = withTopology(step, group, command);
      group = members.admit(step, group, request);
    } else {
      StreamsChecks.checkEpoch(
          StreamsMembership.requireMember(group, request), request.memberEpoch(), owned);
    }
    if (group.topology().isEmpty()) {
      throw new FencedMemberEpochException(
          "The group has no topology: the member must join again.");
    }
    return heartbeat(step, applyShutdownRequest(group, request), command, owned, image);
  }

  private static StreamsGroup applyShutdownRequest(
      StreamsGroup group, StreamsGroupHeartbeatRequestData request) {
    return request.shutdownApplication()
        ? group.with(group.transientState().stopping(request.memberId()))
        : group;
  }

  private StreamsResult leave(
      GroupStep step, StreamsGroup group, StreamsGroupHeartbeatRequestData request) {
    StreamsMember member = StreamsMembership.requireMember(group, request);
    if (request.memberEpoch() == EpochMember.STATIC_LEAVE_EPOCH) {
      members.markTemporarilyLeft(step, applyShutdownRequest(group, request), member);
    } else {
      members.remove(step, applyShutdownRequest(group, request), member, GroupCause.MEMBER_LEFT);
    }
    return new StreamsResult(
        new StreamsGroupHeartbeatResponseData()
            .setMemberId(member.id())
            .setMemberEpoch(request.memberEpoch())
            .setStatus(List.of()),
        List.of());
  }

  /**
   * Checks a joining member's topology, and stores it if no other member is running. Otherwise it
   * must equal the group's topology or have a lower epoch, in which case the member is told that
   * its topology is stale.
   */
  private StreamsGroup withTopology(
      GroupStep step, StreamsGroup before, GroupCommand.StreamsHeartbeat command) {
    Topology sent = command.topology().orElseThrow();
    StreamsGroup group = before;
    Optional<Topology> running = before.topology();
    if (!running.equals(Optional.of(sent))) {
      if (running.isEmpty() || before.isStopped()) {
        group = members.removeAll(step, group);
        Bytes serialized = StreamsRecords.serialize(command.request().topology());
        var application = new StreamsGroup.Application(sent, serialized, Optional.empty());
        group = group.withApplication(Optional.of(application));
        step.write(group, StreamsRecords.topology(group.id(), serialized, Optional.empty()));
      } else if (sent.epoch() >= running.get().epoch()) {
        throw new InvalidRequestException(
            "The group runs another topology: stop all its members before you start this one.");
      }
    }
    return group.hasNoMembers()
        ? group.with(group.transientState().gathering(Optional.of(step.nowMs())))
        : group;
  }

  private StreamsResult heartbeat(
      GroupStep step,
      StreamsGroup before,
      GroupCommand.StreamsHeartbeat command,
      Optional<Set<Task>> owned,
      ClusterImage image) {
    StreamsGroupHeartbeatRequestData request = command.request();
    Optional<StreamsMember> known = before.member(request.memberId());
    StreamsMember was = known.orElseGet(() -> StreamsMember.named(request.memberId()));
    StreamsMember member = was.with(merged(was.metadata(), request, command.client()));
    StreamsGroup group = before;
    if (known.isEmpty() || !member.metadata().equals(was.metadata())) {
      group =
          step.write(
              group.with(member), StreamsRecords.FORMAT.memberMetadataRecord(group.id(), member));
    }
    StreamsGroup.Planned planned = StreamsMembership.planFor(group, image);
    if (planned.plan() instanceof TopicPlan.Ready ready && owned.isPresent()) {
      StreamsChecks.checkTasks(ready, member, owned.get());
    }
    StreamsSettings settings = StreamsSettings.of(image, group.id(), limits);
    boolean isOther =
        known.isEmpty() || !member.metadata().process().equals(was.metadata().process());
    group =
        members.beginEpochIfChanged(
            step,
            group,
            planned,
            settings.standbys(),
            isOther ? Optional.of(member) : Optional.empty());
    group = members.updateTargetAssignment(step, group, planned.plan(), settings);
    group = members.reconcile(step, group, member, owned);
    step.setTimer(new GroupTimer.Session(group.id(), member.id()), settings.sessionTimeoutMs());
    long delayMs = StreamsMembership.delayMs(step, group, settings);
    return new StreamsResponses(group, planned.plan(), settings, delayMs)
        .buildResponse(request, was, owned, image);
  }

  /**
   * Returns the member's metadata updated from a heartbeat. Omitted fields keep their values,
   * except in a join, which replaces all of them.
   */
  private static StreamsMember.Metadata merged(
      StreamsMember.Metadata known,
      StreamsGroupHeartbeatRequestData request,
      GroupCommand.Client client) {
    StreamsMember.Metadata before =
        request.topology() == null ? known : StreamsMember.Metadata.NONE;
    SortedMap<String, String> tags = new TreeMap<>(before.tags());
    if (request.clientTags() != null) {
      tags.clear();
      request.clientTags().forEach(tag -> tags.put(tag.key(), tag.value()));
    }
    return new StreamsMember.Metadata(
        Optional.ofNullable(request.instanceId()).or(before::instanceId),
        Optional.ofNullable(request.rackId()).or(before::rackId),
        client,
        request.rebalanceTimeoutMs() < 0
            ? before.rebalanceTimeoutMs()
            : request.rebalanceTimeoutMs(),
        request.topology() == null ? before.topologyEpoch() : request.topology().epoch(),
        request.processId() == null ? before.process() : request.processId(),
        Optional.ofNullable(request.userEndpoint())
            .map(at -> new StreamsMember.Endpoint(at.host(), at.port()))
            .or(before::endpoint),
        tags);
  }
}
