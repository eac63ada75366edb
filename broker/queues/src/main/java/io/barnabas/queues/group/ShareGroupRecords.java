package io.barnabas.queues.group;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.epoch.EpochRecords;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.groups.state.RecordKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.pcollections.TreePMap;

/**
 * Share groups as records, in Kafka's formats ShareGroupMetadata, ShareGroupMemberMetadata,
 * ShareGroupTargetAssignmentMetadata, ShareGroupTargetAssignmentMember,
 * ShareGroupCurrentMemberAssignment and ShareGroupStatePartitionMetadata. The last state epoch has
 * a record of Barnabas's own, one in each partition.
 */
final class ShareGroupRecords extends EpochRecords<ShareGroup, ShareMember, PartitionId> {
  private static final KeyTypes KEYS = new KeyTypes(11, 10, 12, 13, 14, 15);
  private static final int STATE_EPOCH_KEY_TYPE = 10_010;

  static final ShareGroupRecords FORMAT = new ShareGroupRecords();

  private ShareGroupRecords() {
    super(ShareGroup.class, KEYS, 0);
  }

  @Override
  protected ShareGroup empty(String id) {
    return ShareGroup.empty(id);
  }

  @Override
  protected ShareMember newcomer(String id) {
    return ShareMember.named(id);
  }

  @Override
  protected boolean hasRevocations() {
    return false;
  }

  @Override
  protected void writeEpoch(FieldWriter out, ShareGroup group) {
    out.int64(group.metadataHash()).varint(0);
  }

  @Override
  protected ShareGroup readEpoch(FieldReader in, ShareGroup group) {
    return group.withHash(in.int64());
  }

  @Override
  protected void writeMetadata(FieldWriter out, ShareMember member) {
    ShareMember.Metadata sent = member.metadata();
    out.compactNullableString(sent.rackId()).compactString(sent.clientId());
    out.compactString(sent.clientHost());
    strings(out, sent.topics()).varint(0);
  }

  @Override
  protected ShareMember readMetadata(FieldReader in, ShareMember member) {
    return member.with(
        new ShareMember.Metadata(in.nullableString(), in.string(), in.string(), strings(in)));
  }

  @Override
  protected void writeTarget(FieldWriter out, Set<PartitionId> target) {
    writePartitions(out, target);
  }

  @Override
  protected void writeAssigned(FieldWriter out, SortedMap<PartitionId, Integer> work) {
    writePartitions(out, work.keySet());
  }

  @Override
  protected SortedMap<PartitionId, Integer> readWork(FieldReader in, int otherwise) {
    return readPartitions(in, otherwise);
  }

  static CoordinatorRecord topics(ShareGroup group) {
    return record(key(KEYS.own(), group.id()), out -> ShareTopicFields.write(out, group));
  }

  @Override
  protected ShareGroup replayTypeSpecificRecord(
      ShareGroup group, FieldReader key, Optional<ByteBuffer> value) {
    ShareGroup bare = group.withTopics(TreePMap.empty()).withDeleting(false);
    return value
        .map(it -> ShareTopicFields.read(new FieldReader(it, VERSION, 0), bare))
        .orElse(bare);
  }

  static CoordinatorRecord lastStateEpoch(int epoch) {
    return record(key(STATE_EPOCH_KEY_TYPE), out -> out.int32(epoch).varint(0));
  }

  @Override
  public GroupsState replay(GroupsState state, RecordKey.Other key, Optional<Bytes> value) {
    if (key.type() != STATE_EPOCH_KEY_TYPE) {
      return super.replay(state, key, value);
    }
    int epoch = value.map(it -> ByteBuffer.wrap(it.array()).getInt(Short.BYTES)).orElse(0);
    return state.with(ShareTasks.of(state).withLastStateEpoch(epoch));
  }

  List<CoordinatorRecord> tombstones(ShareGroup group) {
    List<CoordinatorRecord> records = new ArrayList<>(List.of(tombstone(KEYS.own(), group.id())));
    records.addAll(tombstones(group.id(), group.members().keySet()));
    return records;
  }
}
