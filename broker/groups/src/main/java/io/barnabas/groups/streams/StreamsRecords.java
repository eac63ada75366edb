package io.barnabas.groups.streams;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import io.barnabas.groups.epoch.EpochRecords;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.topology.Task;
import io.barnabas.groups.topology.Topology;
import io.barnabas.reports.tags.TaggedField;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * Streams groups as records, in Kafka's formats StreamsGroupMetadata, StreamsGroupTopology,
 * StreamsGroupMemberMetadata, StreamsGroupTargetAssignmentMetadata,
 * StreamsGroupTargetAssignmentMember and StreamsGroupCurrentMemberAssignment.
 */
final class StreamsRecords extends EpochRecords<StreamsGroup, StreamsMember, Task> {
  private static final KeyTypes KEYS = new KeyTypes(17, 19, 20, 21, 22, 23);
  private static final int PRESENT = 1;
  private static final int ABSENT = -1;

  static final StreamsRecords FORMAT = new StreamsRecords();

  private StreamsRecords() {
    super(StreamsGroup.class, KEYS, 1);
  }

  @Override
  protected StreamsGroup empty(String id) {
    return StreamsGroup.empty(id);
  }

  @Override
  protected StreamsMember newcomer(String id) {
    return StreamsMember.named(id);
  }

  @Override
  protected void writeEpoch(FieldWriter out, StreamsGroup group) {
    out.int64(group.work().planHash());
    if (group.work().isReady()) {
      int validated = group.topology().map(Topology::epoch).orElseThrow();
      out.onlyTagged(TAG, new FieldWriter().int32(validated).written());
    } else {
      out.varint(0);
    }
  }

  @Override
  protected StreamsGroup readEpoch(FieldReader in, StreamsGroup group) {
    return group.with(
        new StreamsGroup.Work(
            in.int64(), in.tagged(TAG).filter(it -> it.int32() >= 0).isPresent()));
  }

  @Override
  protected void writeMetadata(FieldWriter out, StreamsMember member) {
    StreamsMember.Metadata sent = member.metadata();
    out.compactNullableString(sent.instanceId()).compactNullableString(sent.rackId());
    out.compactString(sent.client().id()).compactString(sent.client().host());
    out.int32(sent.rebalanceTimeoutMs()).int32(sent.topologyEpoch()).compactString(sent.process());
    sent.endpoint()
        .ifPresentOrElse(
            at -> out.int8(PRESENT).compactString(at.host()).int16(at.port()).varint(0),
            () -> out.int8(ABSENT));
    out.compactCount(sent.tags().size());
    sent.tags().forEach((key, text) -> out.compactString(key).compactString(text).varint(0));
    out.varint(0);
  }

  @Override
  protected StreamsMember readMetadata(FieldReader in, StreamsMember member) {
    return member.with(
        new StreamsMember.Metadata(
            in.nullableString(),
            in.nullableString(),
            new GroupCommand.Client(in.string(), in.string()),
            in.int32(),
            in.int32(),
            in.string(),
            endpoint(in),
            tags(in)));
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

  /** Writes the lists of active, standby and warm-up tasks. There are no warm-up tasks. */
  @Override
  protected void writeTarget(FieldWriter out, Set<Task> tasks) {
    writeTasksWithoutEpochs(out, Task.bySubtopology(tasks, Task.Role.ACTIVE));
    writeTasksWithoutEpochs(out, Task.bySubtopology(tasks, Task.Role.STANDBY));
    out.compactCount(0);
  }

  /**
   * Writes a member's active, standby and (always empty) warm-up task lists, with the assignment
   * epoch of each active task.
   */
  @Override
  protected void writeAssigned(FieldWriter out, SortedMap<Task, Integer> tasks) {
    SortedMap<String, List<Integer>> active = Task.bySubtopology(tasks.keySet(), Task.Role.ACTIVE);
    out.compactCount(active.size());
    active.forEach((id, numbers) ->
        writeNumbers(
            out.compactString(id), numbers, n -> new Task(Task.Role.ACTIVE, id, n), tasks));
    writeTasksWithoutEpochs(out, Task.bySubtopology(tasks.keySet(), Task.Role.STANDBY));
    out.compactCount(0);
  }

  private static void writeTasksWithoutEpochs(
      FieldWriter out, SortedMap<String, List<Integer>> tasks) {
    out.compactCount(tasks.size());
    tasks.forEach((id, numbers) -> out.compactString(id).compactInts(numbers).varint(0));
  }

  /**
   * Reads the active, standby and warm-up task lists of an assignment. Warm-up tasks are treated as
   * standby tasks.
   */
  @Override
  protected SortedMap<Task, Integer> readWork(FieldReader in, int otherwise) {
    SortedMap<Task, Integer> tasks = new TreeMap<>();
    for (Task.Role role : List.of(Task.Role.ACTIVE, Task.Role.STANDBY, Task.Role.STANDBY)) {
      for (int left = in.count(); left > 0; left--) {
        String id = in.string();
        readNumbers(
            in,
            otherwise,
            (n, epoch) -> tasks.put(new Task(role, id, n), role.epochToStore(epoch)));
      }
    }
    return tasks;
  }

  /**
   * Serializes a topology for its record. The sender's unknown tagged fields are dropped, so that
   * none can be mistaken for a stored description.
   */
  static Bytes serialize(StreamsGroupHeartbeatRequestData.Topology sent) {
    return Bytes.of(MessageUtil.toVersionPrefixedBytes(VERSION, sent.duplicate()));
  }

  static CoordinatorRecord topology(String group, Bytes serialized, Optional<Bytes> description) {
    Bytes value = serialized;
    if (description.isPresent()) {
      var sent = parse(ByteBuffer.wrap(value.array()).position(Short.BYTES));
      TaggedField.TOPOLOGY_DESCRIPTION.put(sent, description.get().array());
      value = Bytes.of(MessageUtil.toVersionPrefixedBytes(VERSION, sent));
    }
    return new CoordinatorRecord(key(KEYS.own(), group), Optional.of(value));
  }

  @Override
  protected StreamsGroup replayTypeSpecificRecord(
      StreamsGroup group, FieldReader key, Optional<ByteBuffer> value) {
    return group.withApplication(value.flatMap(StreamsRecords::application));
  }

  /**
   * Parses a stored topology, or returns empty if it is invalid here, as one written by another
   * broker may be. The partition's other groups then still load, and this group's members get the
   * error when they rejoin.
   */
  private static Optional<StreamsGroup.Application> application(ByteBuffer value) {
    var sent = parse(value);
    Optional<Bytes> description = TaggedField.TOPOLOGY_DESCRIPTION.find(sent).map(Bytes::of);
    try {
      return Optional.of(
          new StreamsGroup.Application(Topology.of(sent), serialize(sent), description));
    } catch (ApiException e) {
      return Optional.empty();
    }
  }

  private static StreamsGroupHeartbeatRequestData.Topology parse(ByteBuffer fields) {
    return new StreamsGroupHeartbeatRequestData.Topology(new ByteBufferAccessor(fields), VERSION);
  }

  List<CoordinatorRecord> tombstones(StreamsGroup group) {
    Set<String> members = new TreeSet<>(group.members().keySet());
    members.addAll(group.core().targets().keySet());
    List<CoordinatorRecord> records = tombstones(group.id(), members);
    records.add(tombstone(KEYS.own(), group.id()));
    return records;
  }
}
