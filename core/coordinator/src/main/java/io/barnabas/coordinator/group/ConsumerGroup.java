package io.barnabas.coordinator.group;

import io.barnabas.coordinator.assignor.PartitionId;
import io.barnabas.metadata.ClusterImage;
import java.util.Collections;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A group of the consumer protocol (KIP-848). Each change of its members or of their topics begins
 * an epoch. In each epoch every member gets a target: the partitions that it is to have. A member
 * reaches its target by its own heartbeats, and first gives up the partitions that are no longer
 * its own. Immutable.
 *
 * @param epoch grows with each change
 * @param metadataHash of the topics that were looked at for that epoch
 * @param assignmentEpoch the epoch that the targets are made for
 * @param assignedMs when, by the wall clock
 * @param members by id
 * @param targets by the members' ids
 * @param regexes the members' regular expressions, by their text
 * @param seenImage the image with which the topics were resolved last. Lasts as long as the
 *     leadership
 */
record ConsumerGroup(
    String id,
    int epoch,
    long metadataHash,
    int assignmentEpoch,
    long assignedMs,
    PSortedMap<String, ConsumerMember> members,
    PMap<String, NavigableSet<PartitionId>> targets,
    PMap<String, ResolvedRegex> regexes,
    Optional<SeenImage> seenImage)
    implements Group {
  /** The type of these groups in requests and answers, and also their protocol type. */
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

  /** The states, with the protocol's names. */
  enum State {
    EMPTY("Empty"),
    ASSIGNING("Assigning"),
    RECONCILING("Reconciling"),
    STABLE("Stable");

    private final String text;

    State(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /** A group that has never had members. */
  static ConsumerGroup empty(String id) {
    return new ConsumerGroup(
        id,
        0,
        0,
        0,
        0,
        TreePMap.empty(),
        HashTreePMap.empty(),
        HashTreePMap.empty(),
        Optional.empty());
  }

  @Override
  public String type() {
    return TYPE;
  }

  @Override
  public String purpose() {
    return TYPE;
  }

  @Override
  public String stateText() {
    return state().toString();
  }

  @Override
  public boolean isVacant() {
    return members.isEmpty();
  }

  State state() {
    if (members.isEmpty()) {
      return State.EMPTY;
    } else if (epoch > assignmentEpoch) {
      return State.ASSIGNING;
    }
    return members.values().stream()
            .allMatch(each -> each.current().isReconciledTo(assignmentEpoch))
        ? State.STABLE
        : State.RECONCILING;
  }

  Optional<ConsumerMember> member(String memberId) {
    return Optional.ofNullable(members.get(memberId));
  }

  Optional<ConsumerMember> staticMember(String instanceId) {
    return members.values().stream()
        .filter(each -> each.metadata().instanceId().equals(Optional.of(instanceId)))
        .findFirst();
  }

  /** The partitions that a member is to have. */
  NavigableSet<PartitionId> targetOf(String memberId) {
    NavigableSet<PartitionId> target = targets.get(memberId);
    return target == null ? Collections.emptyNavigableSet() : target;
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
  Set<String> topics() {
    Set<String> names = new TreeSet<>();
    members.values().forEach(member -> names.addAll(topicsOf(member)));
    return names;
  }

  /**
   * Whether this leader has compared all names with a regular expression, and the access rules have
   * not changed since.
   */
  boolean isCompared(String regex, ClusterImage now) {
    return regexes.containsKey(regex)
        && seenImage.filter(last -> last.isComparedWith(regex, now)).isPresent();
  }

  /** The partitions that other members have, or still have to give up. */
  Set<PartitionId> heldByOthers(String memberId) {
    Set<PartitionId> held = new HashSet<>();
    for (ConsumerMember member : members.values()) {
      if (!member.id().equals(memberId)) {
        held.addAll(member.current().assigned().keySet());
        held.addAll(member.current().revoking().keySet());
      }
    }
    return held;
  }

  /** Whether some member subscribes by this regular expression. */
  boolean uses(String regex) {
    return members.values().stream()
        .anyMatch(member -> member.metadata().regex().equals(Optional.of(regex)));
  }

  // --- changes

  ConsumerGroup in(int nextEpoch, long hash) {
    return new ConsumerGroup(
        id, nextEpoch, hash, assignmentEpoch, assignedMs, members, targets, regexes, seenImage);
  }

  ConsumerGroup assigned(int forEpoch, long nowMs) {
    return new ConsumerGroup(
        id, epoch, metadataHash, forEpoch, nowMs, members, targets, regexes, seenImage);
  }

  ConsumerGroup with(ConsumerMember changed) {
    return withMembers(members.plus(changed.id(), changed));
  }

  ConsumerGroup without(String memberId) {
    return withMembers(members.minus(memberId));
  }

  private ConsumerGroup withMembers(PSortedMap<String, ConsumerMember> changed) {
    return new ConsumerGroup(
        id,
        epoch,
        metadataHash,
        assignmentEpoch,
        assignedMs,
        changed,
        targets,
        regexes,
        // A group without members reads no topics, and would keep a whole image in memory.
        changed.isEmpty() ? Optional.empty() : seenImage);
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

  ConsumerGroup withTarget(String memberId, NavigableSet<PartitionId> target) {
    return withTargets(
        targets.plus(memberId, Collections.unmodifiableNavigableSet(new TreeSet<>(target))));
  }

  ConsumerGroup withoutTarget(String memberId) {
    return withTargets(targets.minus(memberId));
  }

  private ConsumerGroup withTargets(PMap<String, NavigableSet<PartitionId>> changed) {
    return new ConsumerGroup(
        id, epoch, metadataHash, assignmentEpoch, assignedMs, members, changed, regexes, seenImage);
  }

  ConsumerGroup withRegexes(PMap<String, ResolvedRegex> changed) {
    return new ConsumerGroup(
        id, epoch, metadataHash, assignmentEpoch, assignedMs, members, targets, changed, seenImage);
  }

  ConsumerGroup with(SeenImage newest) {
    return new ConsumerGroup(
        id,
        epoch,
        metadataHash,
        assignmentEpoch,
        assignedMs,
        members,
        targets,
        regexes,
        Optional.of(newest));
  }
}
