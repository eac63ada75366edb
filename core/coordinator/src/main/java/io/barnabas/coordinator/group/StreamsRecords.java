package io.barnabas.coordinator.group;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.FieldWriter;
import io.barnabas.coordinator.group.RecordKey.OfStreams;
import io.barnabas.coordinator.group.RecordKey.StreamsPart;
import io.barnabas.coordinator.streams.Task;
import io.barnabas.coordinator.streams.Topology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * Streams groups as records, in Kafka's formats StreamsGroupMetadata, StreamsGroupTopology,
 * StreamsGroupMemberMetadata, StreamsGroupTargetAssignmentMetadata,
 * StreamsGroupTargetAssignmentMember and StreamsGroupCurrentMemberAssignment, each in version 0.
 * {@link StreamsReplay} reads them.
 */
final class StreamsRecords {
  static final short VERSION = 0;

  /** The only tagged field that is used here, in the records that have any. */
  static final int TAG = 0;

  /** The states of a member, in the order of Kafka's numbers from 1 on. */
  static final List<CurrentAssignment.State> STATES =
      List.of(
          CurrentAssignment.State.STABLE,
          CurrentAssignment.State.UNREVOKED,
          CurrentAssignment.State.UNRELEASED);

  private static final int PRESENT = 1;
  private static final int ABSENT = -1;

  private StreamsRecords() {}

  private static FieldWriter value() {
    return new FieldWriter().int16(VERSION);
  }

  private static CoordinatorRecord record(
      StreamsPart part, String group, String member, FieldWriter value) {
    return new CoordinatorRecord(
        new OfStreams(part, group, member).encode(), Optional.of(value.written()));
  }

  private static CoordinatorRecord gone(StreamsPart part, String group, String member) {
    return new CoordinatorRecord(new OfStreams(part, group, member).encode(), Optional.empty());
  }

  /** A group's epoch. */
  static CoordinatorRecord epoch(StreamsGroup group) {
    FieldWriter value = value().int32(group.epoch().number()).int64(group.epoch().planHash());
    if (group.epoch().isReady()) {
      int validated = group.topology().map(Topology::epoch).orElseThrow();
      value.onlyTagged(TAG, new FieldWriter().int32(validated).written());
    } else {
      value.varint(0);
    }
    return record(StreamsPart.EPOCH, group.id(), "", value);
  }

  /** A group's topology. The record has the same fields as the request. */
  static CoordinatorRecord topology(String group, StreamsGroupHeartbeatRequestData.Topology sent) {
    return new CoordinatorRecord(
        new OfStreams(StreamsPart.TOPOLOGY, group, "").encode(),
        Optional.of(Bytes.of(MessageUtil.toVersionPrefixedBytes(VERSION, sent))));
  }

  /** The epoch that a group's targets are made for. */
  static CoordinatorRecord targetEpoch(StreamsGroup group) {
    FieldWriter value = value().int32(group.assigned().epoch());
    if (group.assigned().atMs() == 0) {
      value.varint(0);
    } else {
      value.onlyTagged(TAG, new FieldWriter().int64(group.assigned().atMs()).written());
    }
    return record(StreamsPart.TARGET_EPOCH, group.id(), "", value);
  }

  /** A member's metadata. */
  static CoordinatorRecord member(String group, StreamsMember member) {
    StreamsMember.Metadata said = member.metadata();
    FieldWriter value =
        value()
            .compactOptional(said.instanceId())
            .compactOptional(said.rackId())
            .compactString(said.client().id())
            .compactString(said.client().host())
            .int32(said.rebalanceTimeoutMs())
            .int32(said.topologyEpoch())
            .compactString(said.process());
    said.endpoint()
        .ifPresentOrElse(
            at -> value.int8(PRESENT).compactString(at.host()).int16(at.port()).varint(0),
            () -> value.int8(ABSENT));
    value.compactCount(said.tags().size());
    said.tags().forEach((key, text) -> value.compactString(key).compactString(text).varint(0));
    return record(StreamsPart.MEMBER, group, member.id(), value.varint(0));
  }

  /** A member's target. */
  static CoordinatorRecord target(StreamsGroup group, String member) {
    FieldWriter value = value();
    tasks(value, group.targetOf(member));
    return record(StreamsPart.TARGET, group.id(), member, value.varint(0));
  }

  /** Writes the lists of active, standby and warm-up tasks. There are no warm-up tasks. */
  static void tasks(FieldWriter value, Collection<Task> tasks) {
    withoutEpochs(value, bySubtopology(tasks, Task.Role.ACTIVE));
    withoutEpochs(value, bySubtopology(tasks, Task.Role.STANDBY));
    value.compactCount(0);
  }

  private static void withoutEpochs(FieldWriter value, SortedMap<String, List<Integer>> tasks) {
    value.compactCount(tasks.size());
    tasks.forEach(
        (subtopology, numbers) -> ints(value.compactString(subtopology), numbers).varint(0));
  }

  private static FieldWriter ints(FieldWriter value, List<Integer> numbers) {
    value.compactCount(numbers.size());
    numbers.forEach(value::int32);
    return value;
  }

  /** The partitions of the tasks in one role, in the order of the tasks. */
  static SortedMap<String, List<Integer>> bySubtopology(Collection<Task> tasks, Task.Role role) {
    SortedMap<String, List<Integer>> numbers = new TreeMap<>();
    for (Task task : tasks) {
      if (task.role() == role) {
        numbers.computeIfAbsent(task.subtopology(), _ -> new ArrayList<>()).add(task.partition());
      }
    }
    return numbers;
  }

  /** A member's current assignment. */
  static CoordinatorRecord current(String group, StreamsMember member) {
    TaskAssignment current = member.current();
    FieldWriter value =
        value()
            .int32(current.epoch())
            .int32(current.previousEpoch())
            .int8(STATES.indexOf(current.state()) + 1);
    withEpochs(value, current.assigned());
    withEpochs(value, current.revoking());
    return record(StreamsPart.CURRENT, group, member.id(), value.varint(0));
  }

  /** As {@link #tasks}. Active tasks have the epochs in which the member got them. */
  private static void withEpochs(FieldWriter value, SortedMap<Task, Integer> tasks) {
    SortedMap<String, List<Integer>> active = bySubtopology(tasks.keySet(), Task.Role.ACTIVE);
    value.compactCount(active.size());
    active.forEach(
        (subtopology, numbers) -> {
          List<Integer> epochs =
              numbers.stream()
                  .map(number -> tasks.get(new Task(Task.Role.ACTIVE, subtopology, number)))
                  .toList();
          ints(value.compactString(subtopology), numbers)
              .onlyTagged(TAG, ints(new FieldWriter(), epochs).written());
        });
    withoutEpochs(value, bySubtopology(tasks.keySet(), Task.Role.STANDBY));
    value.compactCount(0);
  }

  /** The records that delete a member. */
  static List<CoordinatorRecord> memberGone(String group, String member) {
    return List.of(
        gone(StreamsPart.CURRENT, group, member),
        gone(StreamsPart.TARGET, group, member),
        gone(StreamsPart.MEMBER, group, member));
  }

  /** The records that delete a group. */
  static List<CoordinatorRecord> gone(StreamsGroup group) {
    List<CoordinatorRecord> records = new ArrayList<>();
    TreeSet<String> members = new TreeSet<>(group.members().keySet());
    members.addAll(group.targets().keySet());
    members.forEach(member -> records.addAll(memberGone(group.id(), member)));
    records.add(gone(StreamsPart.TARGET_EPOCH, group.id(), ""));
    records.add(gone(StreamsPart.EPOCH, group.id(), ""));
    records.add(gone(StreamsPart.TOPOLOGY, group.id(), ""));
    return records;
  }
}
