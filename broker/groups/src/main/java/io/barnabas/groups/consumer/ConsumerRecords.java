package io.barnabas.groups.consumer;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.consumer.ConsumerGroup.ResolvedRegex;
import io.barnabas.groups.epoch.EpochRecords;
import io.barnabas.groups.state.ClassicMember.Protocol;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/**
 * Consumer groups as records, in Kafka's formats ConsumerGroupMetadata,
 * ConsumerGroupMemberMetadata, ConsumerGroupTargetAssignmentMetadata,
 * ConsumerGroupTargetAssignmentMember, ConsumerGroupCurrentMemberAssignment and
 * ConsumerGroupRegularExpression, as Kafka 4.4 writes them.
 */
final class ConsumerRecords extends EpochRecords<ConsumerGroup, ConsumerMember, PartitionId> {
  private static final KeyTypes KEYS = new KeyTypes(3, 5, 6, 7, 8, 16);
  private static final int PRESENT = 1;

  static final ConsumerRecords FORMAT = new ConsumerRecords();

  private ConsumerRecords() {
    super(ConsumerGroup.class, KEYS, 0);
  }

  @Override
  protected ConsumerGroup empty(String id) {
    return ConsumerGroup.empty(id);
  }

  @Override
  protected ConsumerMember newcomer(String id) {
    return ConsumerMember.named(id);
  }

  @Override
  protected void writeEpoch(FieldWriter out, ConsumerGroup group) {
    writeTagUnlessZero(out, group.metadataHash());
  }

  @Override
  protected ConsumerGroup readEpoch(FieldReader in, ConsumerGroup group) {
    return group.withHash(in.tagged(TAG).map(FieldReader::int64).orElse(0L));
  }

  @Override
  protected void writeMetadata(FieldWriter out, ConsumerMember member) {
    MemberMetadata sent = member.metadata();
    out.compactNullableString(sent.instanceId()).compactNullableString(sent.rackId());
    out.compactString(sent.clientId()).compactString(sent.clientHost());
    strings(out, sent.topics()).compactNullableString(sent.regex());
    out.int32(sent.rebalanceTimeoutMs()).compactNullableString(sent.assignor());
    sent.classic().ifPresentOrElse(it -> out.onlyTagged(TAG, classic(it)), () -> out.varint(0));
  }

  @Override
  protected ConsumerMember readMetadata(FieldReader in, ConsumerMember member) {
    return member.with(
        new MemberMetadata(
            in.nullableString(),
            in.nullableString(),
            in.string(),
            in.string(),
            strings(in),
            in.nullableString(),
            in.int32(),
            in.nullableString(),
            in.tagged(TAG).filter(field -> field.int8() > 0).map(ConsumerRecords::classic)));
  }

  private static Bytes classic(MemberMetadata.Classic classic) {
    FieldWriter out = new FieldWriter().int8(PRESENT).int32(classic.sessionTimeoutMs());
    out.compactCount(classic.protocols().size());
    for (Protocol protocol : classic.protocols()) {
      out.compactString(protocol.name()).compactBytes(protocol.metadata()).varint(0);
    }
    return out.varint(0).written();
  }

  private static MemberMetadata.Classic classic(FieldReader in) {
    int sessionTimeoutMs = in.int32();
    List<Protocol> protocols = new ArrayList<>();
    for (int left = in.count(); left > 0; left--) {
      protocols.add(new Protocol(in.string(), in.bytes()));
      in.skipTagged();
    }
    return new MemberMetadata.Classic(sessionTimeoutMs, protocols);
  }

  @Override
  protected void writeTarget(FieldWriter out, Set<PartitionId> target) {
    writePartitions(out, target);
  }

  @Override
  protected void writeAssigned(FieldWriter out, SortedMap<PartitionId, Integer> work) {
    SortedMap<Uuid, List<Integer>> byTopic = PartitionId.byTopic(work.keySet());
    out.compactCount(byTopic.size());
    byTopic.forEach(
        (id, numbers) -> writeNumbers(out.uuid(id), numbers, n -> new PartitionId(id, n), work));
  }

  @Override
  protected SortedMap<PartitionId, Integer> readWork(FieldReader in, int otherwise) {
    return readPartitions(in, otherwise);
  }

  /** Builds the record that stores which topics a group's regular expression matches. */
  static CoordinatorRecord regex(String group, String regex, ResolvedRegex it) {
    return record(
        key(KEYS.own(), group, regex),
        out -> strings(out, it.topics()).int64(it.version()).int64(it.resolvedMs()).varint(0));
  }

  static CoordinatorRecord regexTombstone(String group, String regex) {
    return tombstone(KEYS.own(), group, regex);
  }

  @Override
  protected ConsumerGroup replayTypeSpecificRecord(
      ConsumerGroup group, FieldReader key, Optional<ByteBuffer> value) {
    String regex = key.string();
    return group.withRegexes(
        value
            .map(fields -> new FieldReader(fields, VERSION, 0))
            .map(in -> new ResolvedRegex(strings(in), in.int64(), in.int64()))
            .map(resolved -> group.regexes().plus(regex, resolved))
            .orElseGet(() -> group.regexes().minus(regex)));
  }

  List<CoordinatorRecord> tombstones(ConsumerGroup group) {
    List<CoordinatorRecord> records = new ArrayList<>();
    new TreeSet<>(group.regexes().keySet())
        .forEach(it -> records.add(regexTombstone(group.id(), it)));
    group.core().targets().keySet().stream()
        .filter(member -> !group.members().containsKey(member))
        .sorted()
        .forEach(member -> records.add(tombstone(KEYS.target(), group.id(), member)));
    records.addAll(tombstones(group.id(), group.members().keySet()));
    return records;
  }
}
