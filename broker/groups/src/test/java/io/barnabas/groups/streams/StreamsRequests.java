package io.barnabas.groups.streams;

import io.barnabas.groups.machine.MachineDriver;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.topology.Task;
import io.barnabas.groups.topology.Topology;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;

/** The requests of the members of one streams group in tests. */
final class StreamsRequests {
  static final String GROUP = "app";
  static final int REBALANCE_TIMEOUT_MS = 20_000;

  private StreamsRequests() {}

  /** A subtopology that reads one topic, and has state in some. */
  static Subtopology reading(String id, String source, String... changelogs) {
    return new Subtopology()
        .setSubtopologyId(id)
        .setSourceTopics(List.of(source))
        .setStateChangelogTopics(List.of(changelogs).stream().map(StreamsRequests::topic).toList());
  }

  static TopicInfo topic(String name) {
    return new TopicInfo().setName(name);
  }

  static StreamsGroupHeartbeatRequestData.Topology topology(Subtopology... parts) {
    return new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(parts));
  }

  /** A member's id begins with the letter of its process. */
  static StreamsGroupHeartbeatRequestData join(String member, Subtopology... parts) {
    return heartbeat(member, 0, Set.of())
        .setTopology(topology(parts))
        .setProcessId(member.substring(0, 1))
        .setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS);
  }

  static StreamsGroupHeartbeatRequestData heartbeat(String member, int epoch) {
    return new StreamsGroupHeartbeatRequestData()
        .setGroupId(GROUP)
        .setMemberId(member)
        .setMemberEpoch(epoch);
  }

  static StreamsGroupHeartbeatRequestData heartbeat(String member, int epoch, Set<Task> running) {
    return heartbeat(member, epoch)
        .setActiveTasks(listed(running, Task.Role.ACTIVE))
        .setStandbyTasks(listed(running, Task.Role.STANDBY))
        .setWarmupTasks(List.of());
  }

  private static List<TaskIds> listed(Set<Task> tasks, Task.Role role) {
    return Task.bySubtopology(tasks, role).entrySet().stream()
        .map(each -> new TaskIds().setSubtopologyId(each.getKey()).setPartitions(each.getValue()))
        .toList();
  }

  /** The tasks in a response; empty if it says nothing of them. */
  static Optional<Set<Task>> tasks(StreamsGroupHeartbeatResponseData response) {
    if (response.activeTasks() == null) {
      return Optional.empty();
    }
    Set<Task> tasks = new TreeSet<>();
    for (Task.Role role : Task.Role.values()) {
      for (var each : role == Task.Role.ACTIVE ? response.activeTasks() : response.standbyTasks()) {
        each.partitions()
            .forEach(number -> tasks.add(new Task(role, each.subtopologyId(), number)));
      }
    }
    return Optional.of(tasks);
  }

  /** Has a request checked and decided, and compares the records with the state. */
  static StreamsResult send(MachineDriver driver, StreamsGroupHeartbeatRequestData request) {
    StreamsChecks.check(request);
    GroupCommand command =
        new GroupCommand.StreamsHeartbeat(
            request,
            Optional.ofNullable(request.topology()).map(Topology::of),
            new GroupCommand.Client("client", "/10.0.0.1"));
    StreamsResult response = driver.requireResponse(driver.ask(command), StreamsResult.class);
    driver.checkRecords();
    return response;
  }
}
