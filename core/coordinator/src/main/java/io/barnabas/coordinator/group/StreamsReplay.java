package io.barnabas.coordinator.group;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.streams.Task;
import io.barnabas.coordinator.streams.Topology;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Replays the records of {@link StreamsRecords}. They may come in any order, because the cleaner
 * leaves only the last record of each key. So a record about an unknown group or member creates it,
 * also in place of a group of another type.
 */
final class StreamsReplay {
  private StreamsReplay() {}

  static GroupsState of(GroupsState state, RecordKey.OfStreams key, Optional<Bytes> value) {
    Optional<StreamsGroup> known = state.streams(key.group());
    if (value.isPresent()) {
      StreamsGroup group = known.orElseGet(() -> StreamsGroup.empty(key.group()));
      return state.with(with(group, key, ByteBuffer.wrap(value.get().array())));
    }
    return known.map(group -> without(state, group, key)).orElse(state);
  }

  private static GroupsState without(
      GroupsState state, StreamsGroup group, RecordKey.OfStreams key) {
    return switch (key.part()) {
      case EPOCH -> state.without(group.id());
      case TOPOLOGY -> state.with(group.running(Optional.empty()));
      case TARGET_EPOCH -> state.with(group.with(StreamsGroup.Assigned.NEVER));
      case MEMBER -> state.with(group.without(key.member()));
      case TARGET -> state.with(group.withoutTarget(key.member()));
      case CURRENT ->
          group
              .member(key.member())
              .map(member -> state.with(group.with(member.with(TaskAssignment.NEW))))
              .orElse(state);
    };
  }

  private static StreamsGroup with(StreamsGroup group, RecordKey.OfStreams key, ByteBuffer value) {
    int version = value.getShort();
    if (version != StreamsRecords.VERSION) {
      throw new IllegalArgumentException("a record of a streams group has version " + version);
    }
    FieldReader in = new FieldReader(value, version, 0);
    StreamsMember member =
        group.member(key.member()).orElseGet(() -> StreamsMember.named(key.member()));
    return switch (key.part()) {
      case EPOCH ->
          group.with(
              new StreamsGroup.Epoch(
                  in.int32(), in.int64(), tagged(in).filter(it -> it.int32() >= 0).isPresent()));
      case TOPOLOGY -> group.running(application(value));
      case TARGET_EPOCH ->
          group.with(
              new StreamsGroup.Assigned(in.int32(), tagged(in).map(FieldReader::int64).orElse(0L)));
      case MEMBER -> group.with(member.with(metadata(in)));
      case TARGET ->
          group.withTarget(
              key.member(), new TreeSet<>(tasks(in, TaskAssignment.NO_EPOCH).keySet()));
      case CURRENT -> group.with(member.with(current(in)));
    };
  }

  /** The tagged field that is used here, if the record has it. */
  private static Optional<FieldReader> tagged(FieldReader in) {
    List<FieldReader> found = new ArrayList<>();
    in.tagged(
        (tag, field) -> {
          if (tag == StreamsRecords.TAG) {
            found.add(new FieldReader(field, 0, 0));
          }
        });
    return found.stream().findFirst();
  }

  /**
   * Another broker may have stored a topology that cannot run here. That must not stop the other
   * groups of the partition. The group's members join again, and hear the reason then.
   */
  private static Optional<StreamsGroup.Application> application(ByteBuffer value) {
    var sent =
        new StreamsGroupHeartbeatRequestData.Topology(
            new ByteBufferAccessor(value), StreamsRecords.VERSION);
    try {
      return Optional.of(new StreamsGroup.Application(Topology.of(sent), value.limit()));
    } catch (ApiException e) {
      return Optional.empty();
    }
  }

  private static StreamsMember.Metadata metadata(FieldReader in) {
    return new StreamsMember.Metadata(
        in.optional(),
        in.optional(),
        new GroupCommand.Client(in.string(), in.string()),
        in.int32(),
        in.int32(),
        in.string(),
        endpoint(in),
        tags(in));
  }

  private static Optional<StreamsMember.Endpoint> endpoint(FieldReader in) {
    if (in.int8() < 0) {
      return Optional.empty();
    }
    var endpoint = new StreamsMember.Endpoint(in.string(), Short.toUnsignedInt(in.int16()));
    in.skipTagged();
    return Optional.of(endpoint);
  }

  private static SortedMap<String, String> tags(FieldReader in) {
    SortedMap<String, String> tags = new TreeMap<>();
    for (int left = in.count(); left > 0; left--) {
      tags.put(in.string(), in.string());
      in.skipTagged();
    }
    return tags;
  }

  private static TaskAssignment current(FieldReader in) {
    int epoch = in.int32();
    int previousEpoch = in.int32();
    int number = in.int8();
    CurrentAssignment.State state =
        number >= 1 && number <= StreamsRecords.STATES.size()
            ? StreamsRecords.STATES.get(number - 1)
            : CurrentAssignment.State.UNKNOWN;
    return new TaskAssignment(epoch, previousEpoch, state, tasks(in, epoch), tasks(in, epoch));
  }

  /**
   * Reads the lists of active, standby and warm-up tasks. A warm-up task counts as a standby task.
   *
   * @param otherwise the epoch of an active task that was stored without one
   */
  private static SortedMap<Task, Integer> tasks(FieldReader in, int otherwise) {
    SortedMap<Task, Integer> tasks = new TreeMap<>();
    for (Task.Role role : List.of(Task.Role.ACTIVE, Task.Role.STANDBY, Task.Role.STANDBY)) {
      for (int left = in.count(); left > 0; left--) {
        String subtopology = in.string();
        List<Integer> numbers = ints(in);
        List<Integer> epochs = tagged(in).map(StreamsReplay::ints).orElse(List.of());
        for (int i = 0; i < numbers.size(); i++) {
          int epoch = epochs.size() == numbers.size() ? epochs.get(i) : otherwise;
          tasks.put(
              new Task(role, subtopology, numbers.get(i)),
              role == Task.Role.ACTIVE ? epoch : TaskAssignment.NO_EPOCH);
        }
      }
    }
    return tasks;
  }

  private static List<Integer> ints(FieldReader in) {
    List<Integer> numbers = new ArrayList<>();
    for (int left = in.countIfAny(); left > 0; left--) {
      numbers.add(in.int32());
    }
    return numbers;
  }
}
