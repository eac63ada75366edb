package io.barnabas.queues.group;

import static io.barnabas.world.heap.HeapShare.bytesOf;

import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.epoch.EpochGroup;
import io.barnabas.groups.state.GroupBytes;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The immutable state of a share group, whose members may consume the same partition. It has no
 * committed offsets, and never expires.
 *
 * @param metadataHash the hash of the partitions that were assignable at the current group epoch
 * @param topics the topics in which the group has share partitions, subscribed or not
 * @param isDeleting whether the group is deleted once the state of its last share partition is
 * @param waiters the requests that wait for the pending changes; kept only in memory
 */
record ShareGroup(
    String id,
    Core<ShareMember, PartitionId> core,
    long metadataHash,
    PSortedMap<Uuid, ShareTopic> topics,
    boolean isDeleting,
    PSortedSet<Long> waiters)
    implements EpochGroup<ShareGroup, ShareMember, PartitionId> {
  /**
   * The estimated heap use of one share partition in a group. It includes a pending change and its
   * task entry, so that a deletion never needs more heap.
   */
  private static final int PARTITION_BYTES = 160;

  private static final int TOPIC_BYTES = 200;

  static ShareGroup empty(String id) {
    return new ShareGroup(id, Core.empty(1), 0, TreePMap.empty(), false, TreePSet.empty());
  }

  @Override
  public String type() {
    return "share";
  }

  @Override
  public String stateText() {
    return hasNoMembers() ? "Empty" : STABLE;
  }

  @Override
  public boolean supportsCommittedOffsets() {
    return false;
  }

  @Override
  public Function<TopicIdPartition, Errors> checkOwner(
      ShareMember member, GroupCommand.Commit command, Errors stale) {
    return _ -> Errors.GROUP_ID_NOT_FOUND;
  }

  @Override
  public Errors checkFetch(Optional<String> memberId, int memberEpoch) {
    return Errors.NONE;
  }

  @Override
  public Optional<Set<String>> subscribedTopics() {
    return Optional.of(subscribedTopicNames());
  }

  @Override
  public Stream<String> topicsWithPositions() {
    return topics.values().stream().map(ShareTopic::name);
  }

  Set<String> subscribedTopicNames() {
    Set<String> names = new TreeSet<>();
    members().values().forEach(member -> names.addAll(member.metadata().topics()));
    return names;
  }

  /** Returns the group's partitions whose state the share coordinator has initialized. */
  List<TopicIdPartition> initializedPartitions() {
    return topics.values().stream()
        .flatMap(
            it -> it.initialized().stream().map(n -> new TopicIdPartition(it.id(), n, it.name())))
        .toList();
  }

  /** Returns the group's share partitions in a topic, or an empty entry if it has none. */
  ShareTopic topic(TopicImage topic) {
    return topics.getOrDefault(
        topic.id(), ShareTopic.empty(topic.id(), topic.name(), topic.partitions().size()));
  }

  /** Returns the group's share partitions for each of the named topics that exists. */
  Stream<ShareTopic> topicsNamed(Set<String> names, ClusterImage image) {
    return names.stream().flatMap(name -> image.topicByName(name).stream()).map(this::topic);
  }

  ShareTask pendingTask() {
    SortedMap<PartitionId, ShareTask.Change> changes = new TreeMap<>();
    topics.forEach((topicId, topic) ->
        topic.pending().forEach((n, change) -> changes.put(new PartitionId(topicId, n), change)));
    return new ShareTask(id, changes);
  }

  @Override
  public long heapBytes() {
    long bytes = GroupBytes.ofTargets(core.targets().values());
    for (ShareTopic topic : topics.values()) {
      bytes += TOPIC_BYTES + bytesOf(topic.name()) + (long) PARTITION_BYTES * topic.size();
    }
    for (ShareMember member : members().values()) {
      ShareMember.Metadata sent = member.metadata();
      bytes += GroupBytes.groupOrMemberBytes(member.id()) + bytesOf(sent.clientId());
      bytes += GroupBytes.ofText(sent.rackId()) + GroupBytes.ofTexts(sent.topics());
      bytes += GroupBytes.ofAssignment(member.current().assigned(), Map.of());
    }
    return bytes;
  }

  @Override
  public List<CoordinatorRecord> tombstones() {
    return ShareGroupRecords.FORMAT.tombstones(this);
  }

  // --- changes

  @Override
  public ShareGroup with(Core<ShareMember, PartitionId> changed) {
    return new ShareGroup(id, changed, metadataHash, topics, isDeleting, waiters);
  }

  ShareGroup withHash(long hash) {
    return new ShareGroup(id, core, hash, topics, isDeleting, waiters);
  }

  /** Returns the group with a topic's entry replaced, or removed if it has no share partitions. */
  ShareGroup withTopic(ShareTopic topic) {
    return withTopics(
        topic.size() == 0 ? topics.minus(topic.id()) : topics.plus(topic.id(), topic));
  }

  ShareGroup withTopics(PSortedMap<Uuid, ShareTopic> changed) {
    return new ShareGroup(id, core, metadataHash, changed, isDeleting, waiters);
  }

  ShareGroup withDeleting(boolean ends) {
    return new ShareGroup(id, core, metadataHash, topics, ends, waiters);
  }

  ShareGroup withWaiters(PSortedSet<Long> changed) {
    return new ShareGroup(id, core, metadataHash, topics, isDeleting, changed);
  }
}
