package io.barnabas.groups.consumer;

import static io.barnabas.groups.state.GroupBytes.groupOrMemberBytes;
import static io.barnabas.groups.state.GroupBytes.ofAssignment;
import static io.barnabas.groups.state.GroupBytes.ofProtocols;
import static io.barnabas.groups.state.GroupBytes.ofTargets;
import static io.barnabas.groups.state.GroupBytes.ofText;
import static io.barnabas.groups.state.GroupBytes.ofTexts;
import static io.barnabas.world.heap.HeapShare.bytesOf;

import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.epoch.EpochGroup;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.metadata.ClusterImage;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The immutable state of a group of the consumer protocol (KIP-848), in which the coordinator
 * assigns partitions.
 *
 * @param metadataHash the hash of the subscribed topics' metadata at the current group epoch
 * @param regexes the topics matched by each of the members' regular expressions
 * @param seenImage the metadata image with which the subscriptions were last resolved; kept only in
 *     memory, and lost when the coordinator changes
 */
public record ConsumerGroup(
    String id,
    Core<ConsumerMember, PartitionId> core,
    long metadataHash,
    PMap<String, ResolvedRegex> regexes,
    Optional<SeenImage> seenImage)
    implements EpochGroup<ConsumerGroup, ConsumerMember, PartitionId> {
  /**
   * The group type of consumer groups in requests and responses, which is also their protocol type.
   */
  static final String TYPE = "consumer";

  /**
   * The topic names that a subscription's regular expression matches.
   *
   * @param version the version of the metadata image that was searched
   * @param resolvedMs the wall-clock time of the search
   */
  record ResolvedRegex(Set<String> topics, long version, long resolvedMs) {
    ResolvedRegex {
      topics = Collections.unmodifiableSortedSet(new TreeSet<>(topics));
    }
  }

  static ConsumerGroup empty(String id) {
    return new ConsumerGroup(id, Core.empty(0), 0, HashTreePMap.empty(), Optional.empty());
  }

  @Override
  public String type() {
    return TYPE;
  }

  @Override
  public Optional<Set<String>> subscribedTopics() {
    return Optional.of(topics());
  }

  @Override
  public List<CoordinatorRecord> tombstones() {
    return ConsumerRecords.FORMAT.tombstones(this);
  }

  @Override
  public long heapBytes() {
    long bytes = ofTargets(core.targets().values());
    for (Map.Entry<String, ResolvedRegex> each : regexes.entrySet()) {
      bytes += bytesOf(each.getKey()) + ofTexts(each.getValue().topics());
    }
    for (ConsumerMember member : members().values()) {
      MemberMetadata sent = member.metadata();
      bytes +=
          groupOrMemberBytes(member.id()) + ofText(sent.instanceId()) + bytesOf(sent.clientId());
      bytes += ofText(sent.rackId()) + ofText(sent.regex()) + ofTexts(sent.topics());
      bytes += sent.classic().map(classic -> ofProtocols(classic.protocols())).orElse(0L);
      // Counted twice, because each partition is also in the member's last report of owned
      // partitions.
      bytes += 2 * ofAssignment(member.current().assigned(), member.current().revoking());
    }
    return bytes;
  }

  /**
   * Returns a function that gives each partition's error for a member's offset commit, or NONE. A
   * member behind the newest assignment may commit only partitions that it has held since the epoch
   * in its request, because other partitions of the group's topics may have a new owner.
   *
   * <p>That applies even if the request has the member's current epoch, which does not change while
   * the member revokes partitions. Kafka accepts such a commit, which then overwrites the new
   * owner's offset.
   */
  @Override
  public Function<TopicIdPartition, Errors> checkOwner(
      ConsumerMember member, GroupCommand.Commit command, Errors stale) {
    int named = command.request().generationIdOrMemberEpoch();
    boolean isPresent = named == member.epoch();
    if (named > member.epoch()) {
      return _ -> stale;
    } else if (isPresent && named == assignmentEpoch()) {
      return _ -> Errors.NONE;
    }
    // REBALANCE_IN_PROGRESS lets a classic member of the current generation rejoin without
    // losing all its partitions. But that error is fatal for a transactional producer.
    boolean mayRejoin = member.isClassic() && isPresent && command.transaction().isEmpty();
    Errors refusal = mayRejoin ? Errors.REBALANCE_IN_PROGRESS : stale;
    Set<String> topics = topics();
    return it -> {
      Optional<Integer> since =
          member.current().assignmentEpochOf(new PartitionId(it.topicId(), it.partition()));
      boolean isAllowed =
          since.isPresent() ? since.get() <= named : isPresent && !topics.contains(it.topic());
      return isAllowed ? Errors.NONE : refusal;
    };
  }

  /**
   * Returns the topic names that a member subscribes to by name or by regular expression, including
   * topics that do not exist.
   */
  Set<String> topicsOf(ConsumerMember member) {
    Set<String> names = new HashSet<>(member.metadata().topics());
    member
        .metadata()
        .regex()
        .map(regexes::get)
        .ifPresent(resolved -> names.addAll(resolved.topics()));
    return names;
  }

  /** Returns the topic names that any member subscribes to by name or by regular expression. */
  public Set<String> topics() {
    Set<String> names = new TreeSet<>();
    members().values().forEach(member -> names.addAll(topicsOf(member)));
    return names;
  }

  /**
   * Returns whether this coordinator has matched the regular expression against all topic names,
   * with no change of the ACLs since.
   */
  boolean isRegexResolved(String regex, ClusterImage now) {
    return regexes.containsKey(regex)
        && seenImage.filter(last -> last.isRegexResolved(regex, now)).isPresent();
  }

  /**
   * Returns the partitions that members other than the given one are assigned or are still
   * revoking.
   */
  Set<PartitionId> heldByOthers(String memberId) {
    Set<PartitionId> held = new HashSet<>();
    for (ConsumerMember member : members().values()) {
      if (!member.id().equals(memberId)) {
        held.addAll(member.current().assigned().keySet());
        held.addAll(member.current().revoking().keySet());
      }
    }
    return held;
  }

  /** Whether some member subscribes by this regular expression. */
  boolean hasMemberWithRegex(String regex) {
    return members().values().stream()
        .anyMatch(member -> member.metadata().regex().equals(Optional.of(regex)));
  }

  // --- changes

  ConsumerGroup withHash(long hash) {
    return new ConsumerGroup(id, core, hash, regexes, seenImage);
  }

  @Override
  public ConsumerGroup with(Core<ConsumerMember, PartitionId> changed) {
    // An empty group drops its metadata image, which it does not need and would keep in memory.
    Optional<SeenImage> kept = seenImage.filter(_ -> !changed.members().isEmpty());
    return new ConsumerGroup(id, changed, metadataHash, regexes, kept);
  }

  /**
   * Returns the newer of the given metadata image and the one that the group last used. A command
   * can carry an older image than its predecessor.
   */
  ClusterImage newerImage(ClusterImage image) {
    return seenImage
        .map(SeenImage::image)
        .filter(seen -> seen.version() > image.version())
        .orElse(image);
  }

  ConsumerGroup withRegexes(PMap<String, ResolvedRegex> changed) {
    return new ConsumerGroup(id, core, metadataHash, changed, seenImage);
  }

  ConsumerGroup with(SeenImage newest) {
    return new ConsumerGroup(id, core, metadataHash, regexes, Optional.of(newest));
  }
}
