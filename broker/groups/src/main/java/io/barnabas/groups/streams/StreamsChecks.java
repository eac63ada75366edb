package io.barnabas.groups.streams;

import io.barnabas.groups.epoch.CurrentAssignment;
import io.barnabas.groups.epoch.EpochMember;
import io.barnabas.groups.topology.Task;
import io.barnabas.groups.topology.TopicPlan;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.FencedMemberEpochException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.jspecify.annotations.Nullable;

/**
 * Validates the requests of streams groups. A failed check throws the ApiException that corresponds
 * to the client's error code.
 */
public final class StreamsChecks {
  /**
   * The size limit of a streams heartbeat with a topology, low enough that the topology's record
   * leaves space in its batch.
   */
  static final int MAX_JOIN_BYTES = 400 * 1024;

  /**
   * The length limit for the IDs of streams groups and their members, which records and responses
   * repeat. Kafka Streams also prefixes topic names with the group ID.
   */
  public static final int MAX_ID_CHARACTERS = 500;

  static final int MAX_TAGS = 100;

  private StreamsChecks() {}

  /**
   * Returns the serialized size of a heartbeat that has a topology or member metadata, and 0 for
   * any other heartbeat.
   */
  private static long bytes(StreamsGroupHeartbeatRequestData request) {
    boolean tells =
        request.topology() != null
            || request.clientTags() != null
            || request.processId() != null
            || request.rackId() != null
            || request.userEndpoint() != null;
    return tells ? request.size(new ObjectSerializationCache(), (short) 0) : 0;
  }

  /**
   * Returns the group ID, the member ID, and the other metadata strings that a heartbeat contains.
   */
  private static Stream<String> texts(StreamsGroupHeartbeatRequestData request) {
    String host = request.userEndpoint() == null ? null : request.userEndpoint().host();
    return Stream.of(
            request.groupId(),
            request.memberId(),
            request.instanceId(),
            request.rackId(),
            request.processId(),
            host)
        .filter(Objects::nonNull);
  }

  /**
   * Validates the fields of a streams heartbeat without regard to the group's state, and throws
   * InvalidRequestException if they are invalid.
   */
  public static void check(StreamsGroupHeartbeatRequestData request) {
    checkIds(request.groupId(), request.memberId());
    require(!isBlank(request.instanceId()), "The instance id must not be empty.");
    require(!isBlank(request.rackId()), "The rack id must not be empty.");
    int epoch = request.memberEpoch();
    require(epoch >= EpochMember.STATIC_LEAVE_EPOCH, "The member epoch must not be less than -2.");
    require(
        epoch != EpochMember.STATIC_LEAVE_EPOCH || request.instanceId() != null,
        "Only a member with an instance id can leave for a while.");
    long lists =
        Stream.of(request.activeTasks(), request.standbyTasks(), request.warmupTasks())
            .filter(Objects::nonNull)
            .count();
    require(lists == 0 || lists == 3, "A heartbeat has all three lists of tasks, or none.");
    boolean joins = epoch == EpochMember.JOIN_EPOCH;
    require(joins == (request.topology() != null), "A member sends its topology only to join.");
    if (joins) {
      require(request.rebalanceTimeoutMs() >= 0, "A member needs a rebalance timeout to join.");
      require(
          reportedTasks(request).filter(Set::isEmpty).isPresent(),
          "A member must say that it has no tasks when it joins.");
    }
  }

  /**
   * Throws InvalidRequestException if a heartbeat's IDs, client tags or topology exceed their size
   * limits.
   */
  public static void checkSize(StreamsGroupHeartbeatRequestData request) {
    checkLengths(texts(request));
    require(
        request.clientTags() == null || request.clientTags().size() <= MAX_TAGS,
        "A member may have %s client tags at most.".formatted(MAX_TAGS));
    require(
        bytes(request) <= MAX_JOIN_BYTES,
        "A topology and a member's tags may have %s bytes at most.".formatted(MAX_JOIN_BYTES));
  }

  static void checkIds(String group, String member) {
    require(!member.isBlank(), "The member id must not be empty.");
    require(!group.isBlank(), "The group id must not be empty.");
  }

  static void checkLengths(Stream<String> ids) {
    require(
        ids.allMatch(text -> text.length() <= MAX_ID_CHARACTERS),
        "The ids of a streams group and its members may have %s characters at most."
            .formatted(MAX_ID_CHARACTERS));
  }

  private static boolean isBlank(@Nullable String text) {
    return text != null && text.isBlank();
  }

  static void require(boolean holds, String sentence) {
    if (!holds) {
      throw new InvalidRequestException(sentence);
    }
  }

  /**
   * Returns the tasks that a heartbeat reports as running, or empty if it has no task lists.
   * Warm-up tasks count as standby tasks.
   */
  static Optional<Set<Task>> reportedTasks(StreamsGroupHeartbeatRequestData request) {
    if (request.activeTasks() == null) {
      return Optional.empty();
    }
    Set<Task> tasks = new HashSet<>();
    add(tasks, Task.Role.ACTIVE, request.activeTasks());
    add(tasks, Task.Role.STANDBY, request.standbyTasks());
    add(tasks, Task.Role.STANDBY, request.warmupTasks());
    return Optional.of(tasks);
  }

  private static void add(Set<Task> tasks, Task.Role role, List<TaskIds> listed) {
    for (TaskIds each : listed) {
      for (int partition : each.partitions()) {
        require(tasks.size() <= 2 * TopicPlan.MAX_TASKS, "No member has so many tasks.");
        tasks.add(new Task(role, each.subtopologyId(), partition));
      }
    }
  }

  /**
   * Throws FencedMemberEpochException unless the request is a join or has the member's epoch. The
   * previous epoch is accepted if the member runs only tasks that are still assigned to it, since
   * it may have missed a response.
   */
  static void checkEpoch(StreamsMember member, int said, Optional<Set<Task>> owned) {
    CurrentAssignment<Task> current = member.current();
    boolean hasMissedResponse =
        said == current.previousEpoch()
            && owned.filter(current.assigned().keySet()::containsAll).isPresent();
    if (said != EpochMember.JOIN_EPOCH && said != current.epoch() && !hasMissedResponse) {
      throw new FencedMemberEpochException(
          "The member is in epoch %s, not in %s: it must give up its tasks and join again."
              .formatted(current.epoch(), said));
    }
  }

  /** Refuses tasks that the topology does not have, unless the member got them from the group. */
  static void checkTasks(TopicPlan.Ready plan, StreamsMember member, Set<Task> owned) {
    List<Task> strange =
        owned.stream().filter(task -> member.current().assignmentEpochOf(task).isEmpty()).toList();
    if (strange.isEmpty()) {
      return;
    }
    Map<String, Integer> counts = new HashMap<>();
    plan.tasks().forEach(each -> counts.put(each.subtopology(), each.count()));
    for (Task task : strange) {
      if (task.partition() < 0 || task.partition() >= counts.getOrDefault(task.subtopology(), 0)) {
        throw new InvalidRequestException(
            "The topology has no task %s_%s.".formatted(task.subtopology(), task.partition()));
      }
    }
  }
}
