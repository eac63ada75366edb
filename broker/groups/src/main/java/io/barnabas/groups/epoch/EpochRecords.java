package io.barnabas.groups.epoch;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.epoch.CurrentAssignment.State;
import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.groups.state.RecordKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Writes and replays the records of one type of {@link EpochGroup}, in version 0 of Kafka's
 * formats. All types have the same five records, and a subclass adds the fields that differ.
 *
 * <p>Records may be replayed in any order, because compaction leaves only the last one of each key.
 * So a record about an unknown group or member creates it, also in place of a group of another
 * type.
 */
public abstract class EpochRecords<G extends EpochGroup<G, M, W>, M extends EpochMember<M, W>, W> {
  protected static final short VERSION = 0;

  /** The number of the only tagged field that these group records use. */
  protected static final int TAG = 0;

  /**
   * The states of a member's assignment, in the order of the numbers that Kafka's records store for
   * them.
   */
  private static final List<State> STATES =
      List.of(State.STABLE, State.UNREVOKED, State.UNRELEASED);

  /**
   * The key types by which Kafka identifies the records of one type of group in {@code
   * __consumer_offsets}.
   *
   * @param own the key type of the additional record that only this type of group has
   */
  public record KeyTypes(int epoch, int member, int targetEpoch, int target, int current, int own) {
    boolean has(int type) {
      return type == epoch || type == targetEpoch || type == own || isOfMember(type);
    }

    boolean isOfMember(int type) {
      return type == member || type == target || type == current;
    }
  }

  private final Class<G> groupType;
  private final KeyTypes keys;
  private final int stableNumber;

  /**
   * Creates the record format of one type of group.
   *
   * @param stableNumber the number that Kafka stores for a stable member; the other states have the
   *     following numbers
   */
  protected EpochRecords(Class<G> groupType, KeyTypes keys, int stableNumber) {
    this.groupType = groupType;
    this.keys = keys;
    this.stableNumber = stableNumber;
  }

  /** Creates a group with the given ID that has never had members. */
  protected abstract G empty(String id);

  protected abstract M newcomer(String id);

  /** Writes the type-specific fields that follow the epoch in the group's metadata record. */
  protected abstract void writeEpoch(FieldWriter out, G group);

  protected abstract G readEpoch(FieldReader in, G group);

  protected abstract void writeMetadata(FieldWriter out, M member);

  protected abstract M readMetadata(FieldReader in, M member);

  protected abstract void writeTarget(FieldWriter out, Set<W> target);

  protected abstract void writeAssigned(FieldWriter out, SortedMap<W, Integer> work);

  /**
   * Reads the partitions or tasks of a target or current assignment, each with its assignment
   * epoch. Entries stored without an epoch get the given default.
   */
  protected abstract SortedMap<W, Integer> readWork(FieldReader in, int otherwise);

  /**
   * Applies the record type that only this type of group has, and returns the changed group. The
   * key reader is positioned after the group ID, and an empty value is a tombstone.
   */
  protected abstract G replayTypeSpecificRecord(
      G group, FieldReader key, Optional<ByteBuffer> value);

  /** Returns whether this group type's current-assignment record has a list of work to revoke. */
  protected boolean hasRevocations() {
    return true;
  }

  public Optional<G> find(GroupsState state, String id) {
    return state.group(id, groupType);
  }

  // --- writing

  public CoordinatorRecord groupEpochRecord(G group) {
    return record(
        key(keys.epoch(), group.id()), out -> writeEpoch(out.int32(group.epoch()), group));
  }

  public CoordinatorRecord assignmentEpochRecord(G group) {
    return record(
        key(keys.targetEpoch(), group.id()),
        out -> writeTagUnlessZero(out.int32(group.assignmentEpoch()), group.core().assignedMs()));
  }

  public CoordinatorRecord memberMetadataRecord(String group, M member) {
    return record(key(keys.member(), group, member.id()), out -> writeMetadata(out, member));
  }

  public CoordinatorRecord targetAssignmentRecord(String group, String member, Set<W> target) {
    return record(
        key(keys.target(), group, member),
        out -> {
          writeTarget(out, target);
          out.varint(0);
        });
  }

  public CoordinatorRecord current(String group, M member) {
    CurrentAssignment<W> current = member.current();
    return record(
        key(keys.current(), group, member.id()),
        out -> {
          out.int32(current.epoch()).int32(current.previousEpoch());
          out.int8(stableNumber + STATES.indexOf(current.state()));
          writeAssigned(out, current.assigned());
          if (hasRevocations()) {
            writeAssigned(out, current.revoking());
          }
          out.varint(0);
        });
  }

  List<CoordinatorRecord> tombstones(String group, String member) {
    return Stream.of(keys.current(), keys.target(), keys.member())
        .map(type -> tombstone(type, group, member))
        .toList();
  }

  /**
   * Returns the tombstones that delete the given members' records and then the group's epoch
   * records.
   */
  protected List<CoordinatorRecord> tombstones(String group, Collection<String> members) {
    List<CoordinatorRecord> records = new ArrayList<>();
    members.forEach(member -> records.addAll(tombstones(group, member)));
    records.add(tombstone(keys.targetEpoch(), group));
    records.add(tombstone(keys.epoch(), group));
    return records;
  }

  protected static Bytes key(int type, String... names) {
    FieldWriter key = new FieldWriter().int16(type);
    Stream.of(names).forEach(key::string);
    return key.written();
  }

  protected static CoordinatorRecord record(Bytes key, Consumer<FieldWriter> fields) {
    FieldWriter out = new FieldWriter().int16(VERSION);
    fields.accept(out);
    return new CoordinatorRecord(key, Optional.of(out.written()));
  }

  protected static CoordinatorRecord tombstone(int type, String... names) {
    return new CoordinatorRecord(key(type, names), Optional.empty());
  }

  protected static void writeTagUnlessZero(FieldWriter out, long value) {
    if (value == 0) {
      out.varint(0);
    } else {
      out.onlyTagged(TAG, new FieldWriter().int64(value).written());
    }
  }

  /** Writes partition numbers, with the epochs in which a member got them as a tagged field. */
  protected void writeNumbers(
      FieldWriter out, List<Integer> numbers, IntFunction<W> unit, Map<W, Integer> work) {
    List<Integer> epochs = numbers.stream().map(unit::apply).map(work::get).toList();
    out.compactInts(numbers).onlyTagged(TAG, new FieldWriter().compactInts(epochs).written());
  }

  protected static void writePartitions(FieldWriter out, Set<PartitionId> target) {
    SortedMap<Uuid, List<Integer>> byTopic = PartitionId.byTopic(target);
    out.compactCount(byTopic.size());
    byTopic.forEach((topic, numbers) -> out.uuid(topic).compactInts(numbers).varint(0));
  }

  protected static FieldWriter strings(FieldWriter out, Collection<String> strings) {
    out.compactCount(strings.size());
    strings.forEach(out::compactString);
    return out;
  }

  protected static SortedSet<String> strings(FieldReader in) {
    SortedSet<String> strings = new TreeSet<>();
    for (int left = in.count(); left > 0; left--) {
      strings.add(in.string());
    }
    return strings;
  }

  // --- replaying

  /**
   * Applies a record of {@code __consumer_offsets} and returns the new state, or the same state if
   * the record belongs to another type of group.
   */
  public GroupsState replay(GroupsState state, RecordKey.Other key, Optional<Bytes> value) {
    int type = key.type();
    if (!keys.has(type)) {
      return state;
    }
    FieldReader names = key.fields();
    String id = names.string();
    Optional<G> known = find(state, id);
    if (value.isEmpty() && known.isEmpty()) {
      return state;
    } else if (value.isEmpty() && type == keys.epoch()) {
      return state.without(id);
    }
    G group = known.orElseGet(() -> empty(id));
    Optional<ByteBuffer> fields = value.map(bytes -> fieldsOf(group, bytes));
    if (type == keys.own()) {
      return state.with(replayTypeSpecificRecord(group, names, fields));
    }
    String member = keys.isOfMember(type) ? names.string() : "";
    return state.with(
        fields.isPresent()
            ? read(new FieldReader(fields.get(), VERSION, 0), type, group, member)
            : applyTombstone(type, group, member));
  }

  private static ByteBuffer fieldsOf(Group group, Bytes value) {
    ByteBuffer fields = ByteBuffer.wrap(value.array());
    int version = fields.getShort();
    if (version != VERSION) {
      throw new IllegalArgumentException(
          "a record of a %s group has version %s".formatted(group.type(), version));
    }
    return fields;
  }

  private G applyTombstone(int type, G group, String memberId) {
    if (type == keys.targetEpoch()) {
      return group.withAssignmentEpoch(empty(group.id()).assignmentEpoch(), 0);
    } else if (type == keys.member()) {
      return group.without(memberId);
    } else if (type == keys.target()) {
      return group.withoutTarget(memberId);
    }
    return group
        .member(memberId)
        .map(it -> group.with(it.with(CurrentAssignment.none())))
        .orElse(group);
  }

  private G read(FieldReader in, int type, G group, String memberId) {
    if (type == keys.epoch()) {
      return readEpoch(in, group.withEpoch(in.int32()));
    } else if (type == keys.targetEpoch()) {
      return group.withAssignmentEpoch(
          in.int32(), in.tagged(TAG).map(FieldReader::int64).orElse(0L));
    } else if (type == keys.target()) {
      return group.withTarget(memberId, readWork(in, 0).keySet());
    }
    M member = group.member(memberId).orElseGet(() -> newcomer(memberId));
    return group.with(type == keys.member() ? readMetadata(in, member) : member.with(current(in)));
  }

  /**
   * Reads a member's current assignment. Work stored without an assignment epoch gets the member
   * epoch, so it can be committed only in that epoch.
   */
  private CurrentAssignment<W> current(FieldReader in) {
    int epoch = in.int32();
    int previousEpoch = in.int32();
    int index = in.int8() - stableNumber;
    State state = index >= 0 && index < STATES.size() ? STATES.get(index) : State.UNKNOWN;
    return new CurrentAssignment<>(
        epoch,
        previousEpoch,
        state,
        readWork(in, epoch),
        hasRevocations() ? readWork(in, epoch) : new TreeMap<>());
  }

  protected static SortedMap<PartitionId, Integer> readPartitions(FieldReader in, int otherwise) {
    SortedMap<PartitionId, Integer> partitions = new TreeMap<>();
    for (int left = in.count(); left > 0; left--) {
      Uuid topic = in.uuid();
      readNumbers(in, otherwise, (n, epoch) -> partitions.put(new PartitionId(topic, n), epoch));
    }
    return partitions;
  }

  /**
   * Reads the partition numbers that {@link #writeNumbers} wrote, and passes each to the reader
   * with its assignment epoch, or with the default if none was stored.
   */
  protected static void readNumbers(
      FieldReader in, int otherwise, BiConsumer<Integer, Integer> reader) {
    List<Integer> numbers = in.ints();
    List<Integer> epochs = in.tagged(TAG).map(FieldReader::ints).orElse(List.of());
    for (int i = 0; i < numbers.size(); i++) {
      reader.accept(numbers.get(i), epochs.size() == numbers.size() ? epochs.get(i) : otherwise);
    }
  }
}
