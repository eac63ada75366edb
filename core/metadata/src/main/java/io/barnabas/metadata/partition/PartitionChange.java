package io.barnabas.metadata.partition;

import io.barnabas.metadata.Causes;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.metadata.recovery.ReplicaState;
import io.barnabas.metadata.settings.SchemasProtection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import org.apache.kafka.common.Uuid;

/**
 * Computes the next state of one partition. All changes of partitions go through this class, so
 * that the following rules always hold. A replica is <em>possibly incomplete</em> if it may lack
 * acknowledged records: it has lost unsynced data or its directory, has older files, or needs a
 * repair.
 *
 * <ul>
 *   <li>A change is recorded with its causes.
 *   <li>The leader is in the ISR and online, or there is none. A leader keeps leading while that is
 *       so. Otherwise the first assigned replica leads that is in sync and online. Next comes an
 *       in-sync replica whose broker is about to stop or has a hung disk. Next comes the first
 *       replica of the ELR (KIP-966), which is then alone in the ISR. Last, if the topic allows
 *       unclean elections, comes the first online replica of the last ISR, or else of all. That
 *       replica may lack acknowledged records. After a restore of the cluster metadata, all
 *       replicas are compared first.
 *   <li>A replica whose directory is full does not lead if an in-sync replica has free space, even
 *       if it already leads or is preferred. The same goes for a broker in maintenance.
 *   <li>If the leader is online, the whole ISR is online. If no replica can lead, the ISR stays as
 *       it is, and is never empty. If all its members are possibly incomplete, the ELR becomes the
 *       ISR. Without an ELR, the partition records that its ISR may have older files for as long as
 *       it has no leader.
 *   <li>While the ISR is smaller than {@code min.insync.replicas}, nothing is acknowledged. So the
 *       replicas that were in sync before still have all acknowledged records: they are the ELR.
 *   <li>The partition epoch grows with each change, and with each proposal of a leader. The leader
 *       epoch grows with each change of the leader, when an assigned replica is removed, and when a
 *       replica is corrupt, so that no leader relies on that replica's earlier position.
 *   <li>A replica that has crashed does not lead until {@link ElectCompared} has compared it with
 *       the others. While such a replica is online, the topic's setting starts no unclean election.
 *   <li>A replica that needs a repair does not lead, and is in neither the ISR nor the ELR if
 *       another replica is. Its broker's report or an operator's unclean election changes its
 *       health. Each change of the health begins a new generation.
 *   <li>A reassignment is complete when all added replicas are in sync, and at least {@code
 *       min.insync.replicas} of those that stay. If there will be fewer replicas than before, all
 *       that stay must be in sync. A possibly incomplete replica does not count, and after a
 *       restore all replicas are such.
 * </ul>
 *
 * <p>For a single use by one thread.
 */
public final class PartitionChange {
  public enum Election {
    /**
     * The current leader stays if it can. Otherwise the first replica that has all acknowledged
     * records is elected.
     */
    ANY,
    /**
     * The preferred replica becomes the leader if it can. Otherwise the ordinary election rules
     * apply.
     */
    PREFERRED,
    /**
     * The ordinary election rules apply first. If they find no leader, a replica is elected that
     * may lack acknowledged records.
     */
    UNCLEAN
  }

  private final Elections elections;
  private final TopicImage topic;
  private final int number;
  private final PartitionImage before;
  private final Causes trigger;
  private final Set<Integer> possiblyIncomplete = new HashSet<>();
  private final Set<Integer> withOlderFiles = new HashSet<>();
  private final Set<Integer> crashed = new HashSet<>();
  private final Map<Integer, Uuid> moved = new HashMap<>();
  private final Map<Integer, ReplicaHealth> marked = new HashMap<>();
  private List<Integer> replicas;
  private List<Integer> adding;
  private List<Integer> removing;
  private List<Integer> isr;
  private Election election = Election.ANY;
  private boolean forceNewLeaderEpoch;
  private boolean barrier;
  private boolean completed;
  private boolean mayLoseRecords;
  private int lastLeaderEpoch;

  /**
   * Starts a change of an existing partition.
   *
   * @param trigger the event that makes the controller change the partition
   * @throws IllegalArgumentException if the topic has no partition with this number
   */
  public PartitionChange(Elections elections, TopicImage topic, int number, Causes trigger) {
    PartitionImage found = topic.partitions().get(number);
    if (found == null) {
      throw new IllegalArgumentException(
          "There is no partition %s-%s".formatted(topic.name(), number));
    }
    this.elections = elections;
    this.topic = topic;
    this.number = number;
    this.trigger = trigger;
    before = found;
    replicas = before.replicas();
    adding = before.addingReplicas();
    removing = before.removingReplicas();
    isr = before.isr();
    lastLeaderEpoch = before.leaderEpoch();
    crashed.addAll(before.trust().crashed());
    if (before.trust().mayHaveOlderFiles()) {
      isr.forEach(this::markOlderFiles);
    }
  }

  /**
   * Sets the ISR to these brokers, as the leader has proposed or a comparison of the logs has
   * shown. They no longer count as crashed.
   */
  public PartitionChange setIsr(List<Integer> brokers) {
    isr = List.copyOf(brokers);
    brokers.forEach(crashed::remove);
    return this;
  }

  /**
   * Sets the partition's replica assignment.
   *
   * @param all all replicas, the preferred leader first, including those that are being added or
   *     removed
   */
  public PartitionChange assign(List<Integer> all, List<Integer> added, List<Integer> toBeRemoved) {
    replicas = List.copyOf(all);
    adding = List.copyOf(added);
    removing = List.copyOf(toBeRemoved);
    return this;
  }

  /** Sets the type of election that this change performs. */
  public PartitionChange setElectionType(Election kind) {
    election = kind;
    return this;
  }

  /** Records that a broker's replica is intact in this data directory. */
  PartitionChange markIntactInDirectory(int broker, Uuid directory) {
    if (before.healthOf(broker) != ReplicaHealth.INTACT) {
      marked.put(broker, ReplicaHealth.INTACT);
    }
    moved.put(broker, directory);
    return this;
  }

  /**
   * Marks an intact replica as corrupt, as its broker has reported, and starts a new leader epoch.
   * Changes nothing if the replica is already not intact.
   */
  PartitionChange markCorrupt(int broker) {
    return before.healthOf(broker) == ReplicaHealth.INTACT
        ? setHealth(broker, ReplicaHealth.CORRUPT).forceNewLeaderEpoch()
        : this;
  }

  /**
   * Sets a replica's health, and clears its directory. The broker may repair or copy the replica in
   * any directory, and reports that directory afterwards.
   */
  private PartitionChange setHealth(int broker, ReplicaHealth health) {
    marked.put(broker, health);
    moved.put(broker, PartitionImage.UNASSIGNED);
    return this;
  }

  /** Marks a replica as possibly crashed, so that it leads only after a comparison of the logs. */
  PartitionChange crashed(int broker) {
    crashed.add(broker);
    return this;
  }

  /** Makes this change start a new leader epoch even if the leader stays the same. */
  PartitionChange forceNewLeaderEpoch() {
    forceNewLeaderEpoch = true;
    return this;
  }

  /**
   * Makes this change raise the partition epoch even if nothing else changes, so that pending
   * proposals for the current epoch are refused.
   */
  PartitionChange forceNewPartitionEpoch() {
    barrier = true;
    return this;
  }

  /**
   * Marks a replica as possibly lacking acknowledged records. It leaves the ELR, and leaves the ISR
   * unless no other replica is in sync.
   */
  PartitionChange markPossiblyIncomplete(int broker) {
    possiblyIncomplete.add(broker);
    return this;
  }

  /**
   * Marks a replica as having older files than those that made it in sync. It leaves the ISR and
   * the ELR if it can, and even as the last in-sync replica it leads only by an unclean election.
   */
  PartitionChange markOlderFiles(int broker) {
    withOlderFiles.add(broker);
    return markPossiblyIncomplete(broker);
  }

  /**
   * Makes the replica with the newest remaining records the only member of the ISR, and the leader
   * if it can be. The leader epoch jumps, because acknowledged records may be lost.
   *
   * @param epoch the leader epoch of the replica's last record, which may be newer than the epoch
   *     in the cluster metadata
   */
  PartitionChange electWithPossibleLoss(int broker, int epoch) {
    before.isr().forEach(this::markPossiblyIncomplete);
    before.elr().forEach(this::markPossiblyIncomplete);
    possiblyIncomplete.remove(broker);
    withOlderFiles.remove(broker);
    setIsr(List.of(broker));
    mayLoseRecords = true;
    skipEpochsAfter(Math.max(before.leaderEpoch(), epoch));
    return forceNewLeaderEpoch();
  }

  private void skipEpochsAfter(int epoch) {
    long skipped = Math.min((long) epoch + PartitionImage.SKIPPED_EPOCHS, Integer.MAX_VALUE - 1);
    lastLeaderEpoch = Math.max(lastLeaderEpoch, (int) skipped);
  }

  /**
   * Elects a damaged replica with the records that it can still read, and marks all other replicas
   * to be copied again.
   *
   * @param epoch the leader epoch of the replica's last record
   */
  PartitionChange electDamagedReplica(int broker, int epoch) {
    replicas.forEach(each -> setHealth(each, ReplicaHealth.SUPERSEDED));
    return setHealth(broker, ReplicaHealth.LOSS_ACCEPTED).electWithPossibleLoss(broker, epoch);
  }

  /** Returns the change as a metadata record; empty if nothing changes. */
  public Optional<MetadataRecord> record() {
    PartitionImage next = nextState();
    return next.equals(before) ? Optional.empty() : Optional.of(record(next));
  }

  /**
   * Returns the change as a metadata record only if it gives the partition a leader in a new leader
   * epoch; otherwise empty.
   */
  Optional<MetadataRecord> electedRecord() {
    PartitionImage next = nextState();
    return next.leaderEpoch() == before.leaderEpoch() || next.leader() == PartitionImage.NO_LEADER
        ? Optional.empty()
        : Optional.of(record(next));
  }

  private MetadataRecord record(PartitionImage next) {
    Causes causes = new ChangeCauses(elections, trigger, before, next).find(completed);
    return new MetadataRecord.PartitionChanged(topic.id(), number, next, causes);
  }

  /** Computes the partition's next state, which equals the previous state if nothing changes. */
  PartitionImage nextState() {
    completeReassignment();
    Result result = elect(remainingIsr());
    for (int broker : replicas) {
      // The operator had accepted this replica's loss, but another unclean election has replaced it
      // since.
      if (healthOf(broker) == ReplicaHealth.LOSS_ACCEPTED && !result.isr().contains(broker)) {
        setHealth(broker, ReplicaHealth.CORRUPT);
      }
    }
    boolean newEpoch =
        result.leader() != before.leader()
            || !replicas.containsAll(before.replicas())
            || (forceNewLeaderEpoch && result.leader() != PartitionImage.NO_LEADER);
    int leaderEpoch = newEpoch ? lastLeaderEpoch + 1 : before.leaderEpoch();
    PartitionImage same = image(result, leaderEpoch, before.partitionEpoch());
    return same.equals(before) && !barrier
        ? before
        : image(result, leaderEpoch, before.partitionEpoch() + 1);
  }

  /**
   * Returns the ISR members that are still assigned, without those that may lack acknowledged
   * records, unless all of them may. Falls back to the previous ISR if none is assigned.
   */
  private List<Integer> remainingIsr() {
    List<Integer> assigned = filterBrokers(isr, replicas::contains);
    List<Integer> sound = filterBrokers(assigned, broker -> !mayLackRecords(broker));
    if (!sound.isEmpty()) {
      return sound;
    }
    return assigned.isEmpty() ? before.isr() : assigned;
  }

  private record Result(int leader, List<Integer> isr, List<Integer> elr) {}

  private Result elect(List<Integer> known) {
    List<Integer> online = filterBrokers(known, this::canLead);
    if (!online.isEmpty()) {
      return new Result(leaderAmong(online), online, elrFor(online));
    }
    List<Integer> leaving = filterBrokers(known, this::canLeadAsLastResort);
    if (!leaving.isEmpty()) {
      return new Result(leaderAmong(leaving), leaving, elrFor(leaving));
    }
    List<Integer> eligible = elrFor(known);
    Optional<Integer> other = firstReplica(broker -> eligible.contains(broker) && canLead(broker));
    if (other.isEmpty()) {
      other = firstReplica(broker -> eligible.contains(broker) && canLeadAsLastResort(broker));
    }
    if (other.isEmpty() && mayBeUnclean()) {
      other =
          firstReplica(broker -> before.isr().contains(broker) && isOnline(broker))
              .or(() -> firstReplica(broker -> eligible.contains(broker) && isOnline(broker)))
              .or(() -> firstReplica(this::isOnline));
      mayLoseRecords |= other.isPresent();
      if (other.isPresent() && topic.name().equals(SchemasProtection.TOPIC)) {
        // The registry skips schema IDs in proportion to the skipped epochs.
        skipEpochsAfter(before.leaderEpoch());
      }
    }
    return other
        .map(leader -> new Result(leader, List.of(leader), elrFor(List.of(leader))))
        .orElseGet(() -> withoutLeader(known, eligible));
  }

  /**
   * Returns the outcome for a partition that no replica can lead. If all ISR members may lack
   * acknowledged records, the ELR becomes the ISR, and the partition waits for those replicas.
   * Otherwise the next change would no longer know that the ISR's logs may be incomplete, and would
   * elect one of them.
   */
  private Result withoutLeader(List<Integer> known, List<Integer> eligible) {
    return known.stream().allMatch(this::mayLackRecords) && !eligible.isEmpty()
        ? new Result(PartitionImage.NO_LEADER, eligible, elrFor(eligible))
        : new Result(PartitionImage.NO_LEADER, known, eligible);
  }

  private int leaderAmong(List<Integer> online) {
    List<Integer> candidates = elections.bestLeaderCandidates(online, this::directoryOf);
    int preferred = replicas.getFirst();
    if (election == Election.PREFERRED && candidates.contains(preferred)) {
      return preferred;
    }
    return candidates.contains(before.leader())
        ? before.leader()
        : firstReplica(candidates::contains).orElseThrow();
  }

  private boolean mayLackRecords(int broker) {
    return possiblyIncomplete.contains(broker) || healthOf(broker).needsRepair();
  }

  private boolean isTrusted(int broker) {
    return !mayLackRecords(broker) && !(crashed.contains(broker) && replicas.size() > 1);
  }

  private boolean canLead(int broker) {
    return isTrusted(broker) && isOnline(broker);
  }

  private boolean canLeadAsLastResort(int broker) {
    return isTrusted(broker) && elections.isUnfencedWithDirectory(broker, directoryOf(broker));
  }

  private boolean isOnline(int broker) {
    return !healthOf(broker).needsRepair() && elections.isOnline(broker, directoryOf(broker));
  }

  private ReplicaHealth healthOf(int broker) {
    return marked.getOrDefault(broker, before.healthOf(broker));
  }

  private Uuid directoryOf(int broker) {
    return moved.getOrDefault(broker, before.directoryOf(broker));
  }

  private boolean mayBeUnclean() {
    return election == Election.UNCLEAN
        || (elections.rules(topic).unclean()
            && !RestoredMetadata.isAwaitingComparison(before)
            && !awaitsComparison());
  }

  private boolean awaitsComparison() {
    return crashed.stream().anyMatch(broker -> !mayLackRecords(broker) && isOnline(broker));
  }

  /**
   * Returns the ELR that goes with the given ISR: the other replicas that still have all
   * acknowledged records. It is empty if the ISR is large enough to acknowledge new records.
   */
  private List<Integer> elrFor(List<Integer> inSync) {
    int minimum = elections.rules(topic).minInsyncReplicas();
    if (inSync.size() >= PartitionImage.effectiveMinIsr(minimum, replicas, adding)) {
      return List.of();
    }
    return filterBrokers(
        replicas,
        broker ->
            before.isInIsrOrElr(broker) && !inSync.contains(broker) && !mayLackRecords(broker));
  }

  private void completeReassignment() {
    if (adding.isEmpty() && removing.isEmpty()) {
      return;
    }
    List<Integer> target = filterBrokers(replicas, broker -> !removing.contains(broker));
    List<Integer> inSync =
        filterBrokers(isr, broker -> target.contains(broker) && !mayLackRecords(broker));
    // With fewer replicas than before, a replica that is down would leave too few in the ISR.
    boolean fewer = target.size() < replicas.size() - adding.size();
    List<Integer> awaited = fewer ? target : filterBrokers(target, adding::contains);
    int enough =
        PartitionImage.effectiveMinIsr(
            elections.rules(topic).minInsyncReplicas(), target, List.of());
    if (inSync.size() >= enough && inSync.containsAll(awaited)) {
      replicas = target;
      isr = inSync;
      adding = List.of();
      removing = List.of();
      completed = true;
    }
  }

  private PartitionImage image(Result result, int leaderEpoch, int partitionEpoch) {
    return new PartitionImage(
        replicas,
        directories(),
        result.isr(),
        result.elr(),
        List.of(),
        adding,
        removing,
        result.leader(),
        leaderEpoch,
        partitionEpoch,
        replicaStates(),
        trust(result, leaderEpoch));
  }

  private List<ReplicaState> replicaStates() {
    if (marked.isEmpty() && before.replicaStates().isEmpty()) {
      return List.of();
    }
    return replicas.stream()
        .map(broker ->
            marked.containsKey(broker)
                ? new ReplicaState(broker, healthOf(broker), before.partitionEpoch() + 1)
                : before.stateOf(broker))
        .filter(state -> !state.equals(ReplicaState.initial(state.broker())))
        .toList();
  }

  private IsrTrust trust(Result result, int leaderEpoch) {
    boolean hasLeader = result.leader() != PartitionImage.NO_LEADER;
    IsrTrust.Comparison comparison = IsrTrust.Comparison.NONE;
    if (!hasLeader && withOlderFiles.containsAll(result.isr())) {
      comparison =
          RestoredMetadata.isAwaitingComparison(before) && replicas.size() > 1
              ? IsrTrust.Comparison.ALL_REPLICAS
              : IsrTrust.Comparison.OLDER_FILES;
    }
    List<Integer> notCaughtUp =
        crashed.isEmpty()
            ? List.of()
            : filterBrokers(
                replicas,
                broker ->
                    crashed.contains(broker)
                        && (result.elr().contains(broker)
                            || (!hasLeader && result.isr().contains(broker))));
    return new IsrTrust(
        comparison,
        notCaughtUp,
        mayLoseRecords && hasLeader ? leaderEpoch : before.trust().uncleanEpoch());
  }

  private List<Uuid> directories() {
    if (replicas.equals(before.replicas()) && moved.isEmpty()) {
      return before.directories();
    }
    List<Uuid> directories = new ArrayList<>();
    for (int broker : replicas) {
      Uuid known =
          before.replicas().contains(broker)
              ? before.directoryOf(broker)
              : elections.newDirectory(broker);
      directories.add(moved.getOrDefault(broker, known));
    }
    return PartitionImage.emptyIfAllUnassigned(directories);
  }

  private Optional<Integer> firstReplica(IntPredicate condition) {
    for (int broker : replicas) {
      if (condition.test(broker)) {
        return Optional.of(broker);
      }
    }
    return Optional.empty();
  }

  private static List<Integer> filterBrokers(List<Integer> brokers, IntPredicate condition) {
    List<Integer> found = new ArrayList<>(brokers.size());
    for (int broker : brokers) {
      if (condition.test(broker)) {
        found.add(broker);
      }
    }
    return found;
  }
}
