package io.barnabas.groups.streams;

import io.barnabas.groups.epoch.CurrentAssignment;
import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.topology.Task;
import io.barnabas.groups.topology.TopicPlan;
import io.barnabas.groups.topology.Topology;
import io.barnabas.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TaskIds;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;

/**
 * Makes the response to a heartbeat of a streams group.
 *
 * @param group after the heartbeat
 * @param delayMs how long the group still waits before it computes its next targets
 */
record StreamsResponses(
    StreamsGroup group, TopicPlan plan, StreamsSettings settings, long delayMs) {
  /**
   * The shortened heartbeat interval for a member that waits for tasks or internal topics, so that
   * it gets them sooner.
   */
  private static final int WAITING_INTERVAL_MS = 500;

  /**
   * Kafka's default for the task offset interval; the recovery lag below is Kafka's default too.
   * Both only affect warm-up tasks, which the sticky assignor does not use.
   */
  private static final int TASK_OFFSET_INTERVAL_MS = 60_000;

  private static final long ACCEPTABLE_RECOVERY_LAG = 10_000;

  /**
   * Builds the response to a streams heartbeat.
   *
   * @param before the member's state before the heartbeat
   * @param owned the tasks that the member runs, if the request reports them
   */
  StreamsResult buildResponse(
      StreamsGroupHeartbeatRequestData request,
      StreamsMember before,
      Optional<Set<Task>> owned,
      ClusterImage image) {
    StreamsMember member = group.member(before.id()).orElseThrow();
    Topology topology = group.topology().orElseThrow();
    List<Topology.InternalTopic> toCreate =
        plan instanceof TopicPlan.NotReady missing ? missing.toCreate() : List.of();
    StreamsGroupHeartbeatResponseData response =
        new StreamsGroupHeartbeatResponseData()
            .setMemberId(member.id())
            .setMemberEpoch(member.epoch())
            .setHeartbeatIntervalMs(intervalMs(member, !toCreate.isEmpty()))
            .setTaskOffsetIntervalMs(TASK_OFFSET_INTERVAL_MS)
            .setAcceptableRecoveryLag(ACCEPTABLE_RECOVERY_LAG)
            .setStatus(statuses(member, topology))
            .setEndpointInformationEpoch(endpointsEpoch());
    boolean joins = request.memberEpoch() == EpochMember.JOIN_EPOCH;
    Set<Task> tasks = member.current().assigned().keySet();
    // A member that runs other tasks may have missed a response.
    if (joins
        || !tasks.equals(before.current().assigned().keySet())
        || owned.filter(running -> !running.equals(tasks)).isPresent()) {
      response
          .setActiveTasks(toTaskIds(tasks, Task.Role.ACTIVE))
          .setStandbyTasks(toTaskIds(tasks, Task.Role.STANDBY))
          .setWarmupTasks(List.of());
    }
    if (joins || request.endpointInformationEpoch() != endpointsEpoch()) {
      response.setPartitionsByUserEndpoint(StreamsEndpoints.of(group, topology, image));
    }
    return new StreamsResult(response, toCreate);
  }

  /**
   * Returns the hash that serves as the epoch of the endpoint list. It includes the number of input
   * partitions, because the list also changes when an input topic grows without changing the tasks.
   */
  private int endpointsEpoch() {
    int partitions = group.transientState().planned().orElseThrow().inputPartitions();
    return group.endpoints() == 0 ? 0 : group.endpoints() + partitions;
  }

  /**
   * Returns the heartbeat interval for a member, shortened while it waits for tasks or internal
   * topics. It is not shortened for a missing source topic, because Kafka Streams waits only two
   * intervals for that.
   */
  private int intervalMs(StreamsMember member, boolean awaitsTopics) {
    long soonMs = settings.heartbeatIntervalMs();
    if (awaitsTopics || member.current().state() == CurrentAssignment.State.UNRELEASED) {
      soonMs = WAITING_INTERVAL_MS;
    } else if (delayMs > 0 && plan instanceof TopicPlan.Ready) {
      soonMs = Math.max(delayMs, WAITING_INTERVAL_MS);
    }
    return (int) Math.min(soonMs, settings.heartbeatIntervalMs());
  }

  private List<StreamsGroupHeartbeatResponseData.Status> statuses(
      StreamsMember member, Topology topology) {
    List<StreamsGroupHeartbeatResponseData.Status> all = new ArrayList<>();
    int epoch = member.metadata().topologyEpoch();
    if (epoch < topology.epoch()) {
      String detail =
          "The member's topology has the epoch %s, and the group's has %s."
              .formatted(epoch, topology.epoch());
      all.add(status(Status.STALE_TOPOLOGY, detail));
    }
    if (delayMs > 0 && !group.core().targets().containsKey(member.id())) {
      all.add(status(Status.ASSIGNMENT_DELAYED, "The group waits a moment for more members."));
    }
    if (plan instanceof TopicPlan.NotReady missing) {
      all.add(status(missing.status(), missing.detail()));
    }
    group
        .transientState()
        .stoppedBy()
        .map("The member %s has failed, and asks the whole application to shut down."::formatted)
        .ifPresent(detail -> all.add(status(Status.SHUTDOWN_APPLICATION, detail)));
    return all;
  }

  private static StreamsGroupHeartbeatResponseData.Status status(Status status, String detail) {
    return new StreamsGroupHeartbeatResponseData.Status()
        .setStatusCode(status.code())
        .setStatusDetail(detail);
  }

  private static List<TaskIds> toTaskIds(Set<Task> tasks, Task.Role role) {
    return Task.bySubtopology(tasks, role).entrySet().stream()
        .map(each -> new TaskIds().setSubtopologyId(each.getKey()).setPartitions(each.getValue()))
        .toList();
  }
}
