package io.barnabas.groups.consumer;

import static io.barnabas.groups.state.GroupBytes.ofAssignment;
import static io.barnabas.groups.state.GroupBytes.ofOwner;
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
 * A group of the consumer protocol (KIP-848), whose work is partitions. Immutable.
 *
 * @param metadataHash of the topics that were looked at for the group's epoch
 * @param regexes the members' regular expressions, by their text
 * @param seenImage the image with which the topics were resolved last. Lasts as long as the
 *     leadership
 */
public record ConsumerGroup(
    String id,
    Core<ConsumerMember, PartitionId> core,
    long metadataHash,
    PMap<String, ResolvedRegex> regexes,
    Optional<SeenImage> seenImage)
    implements EpochGroup<ConsumerGroup, ConsumerMember, PartitionId> {
  /** The type of these groups in requests and responses, and also their protocol type. */
  static final String TYPE = "consumer";

  /**
   * The names that a regular expression matches.
   *
   * @param version of the cluster's image that was looked at
   * @param resolvedMs when, by the wall clock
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
      bytes += ofOwner(member.id()) + ofText(sent.instanceId()) + bytesOf(sent.clientId());
      bytes += ofText(sent.rackId()) + ofText(sent.regex()) + ofTexts(sent.topics());
      bytes += sent.classic().map(classic -> ofProtocols(classic.protocols())).orElse(0L);
      // Each partition is also in the member's last report.
      bytes += 2 * ofAssignment(member.current().assigned(), member.current().revoking());
    }
    return bytes;
  }

  /**
   * A member that has not reached the newest assignment may commit a partition that it has had all
   * the time. Other partitions of the group's topics may belong to another member by now. That
   * holds even if the member names its present epoch: it stays in that epoch while it gives up
   * partitions one after the other. Kafka takes such a commit, which then overwrites the new
   * owner's.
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
    // A classic member in its own generation need not lose all its partitions because it commits
    // one that it gave up. But in a transaction, REBALANCE_IN_PROGRESS is fatal for the producer.
    boolean mayRejoin = member.isClassic() && isPresent && command.transaction().isEmpty();
    Errors refusal = mayRejoin ? Errors.REBALANCE_IN_PROGRESS : stale;
    Set<String> topics = topics();
    return it -> {
      Optional<Integer> since =
          member.current().since(new PartitionId(it.topicId(), it.partition()));
      boolean isAllowed =
          since.isPresent() ? since.get() <= named : isPresent && !topics.contains(it.topic());
      return isAllowed ? Errors.NONE : refusal;
    };
  }

  /** The names of all topics that a member reads, whether they are there or not. */
  Set<String> topicsOf(ConsumerMember member) {
    Set<String> names = new HashSet<>(member.metadata().topics());
    member
        .metadata()
        .regex()
        .map(regexes::get)
        .ifPresent(resolved -> names.addAll(resolved.topics()));
    return names;
  }

  /** The names of all topics that any member reads. */
  public Set<String> topics() {
    Set<String> names = new TreeSet<>();
    members().values().forEach(member -> names.addAll(topicsOf(member)));
    return names;
  }

  /**
   * Whether this leader has compared all names with a regular expression, and the ACLs have not
   * changed since.
   */
  boolean isCompared(String regex, ClusterImage now) {
    return regexes.containsKey(regex)
        && seenImage.filter(last -> last.isComparedWith(regex, now)).isPresent();
  }

  /** The partitions that other members have, or still have to give up. */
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
  boolean uses(String regex) {
    return members().values().stream()
        .anyMatch(member -> member.metadata().regex().equals(Optional.of(regex)));
  }

  // --- changes

  ConsumerGroup withHash(long hash) {
    return new ConsumerGroup(id, core, hash, regexes, seenImage);
  }

  @Override
  public ConsumerGroup with(Core<ConsumerMember, PartitionId> changed) {
    // A group without members reads no topics, and would keep a whole image in memory.
    Optional<SeenImage> kept = seenImage.filter(_ -> !changed.members().isEmpty());
    return new ConsumerGroup(id, changed, metadataHash, regexes, kept);
  }

  /**
   * The newer of this image and the last one that the group saw. Commands can overtake each other.
   */
  ClusterImage newest(ClusterImage image) {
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
