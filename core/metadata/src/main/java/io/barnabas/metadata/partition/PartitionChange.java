package io.barnabas.metadata.partition;

import io.barnabas.metadata.Causes;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.metadata.recovery.ReplicaState;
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
 * A partition on its way to its next state: the one place where partitions change, so that these
 * rules hold for every change.
 *
 * <ul>
 *   <li>A change is recorded with its causes.
 *   <li>The leader is in the in-sync replicas and online, or there is none. A leader goes on
 *       leading while that is so. Otherwise the first assigned replica leads that is in sync and
 *       online. Next comes an in-sync replica whose broker is about to stop or has a hung disk.
 *       Next comes the first eligible replica (KIP-966), which is then alone in the ISR. Last, if
 *       the topic allows unclean elections, comes the first online replica among the last ISR, or
 *       else among all. That replica may lack acknowledged records. After a restore of the cluster
 *       metadata, all replicas are compared first.
 *   <li>A replica whose directory is full does not lead if an in-sync replica has free space. That
 *       holds even if it leads already, or is preferred. The same goes for a broker in maintenance.
 *   <li>If the leader is online, all in-sync replicas are online. If no replica can lead, the
 *       in-sync replicas stay as they are: their list is never empty. If all of them are in doubt,
 *       the eligible replicas are in sync instead. Without eligible replicas, the doubt stays as
 *       long as there is no leader.
 *   <li>While fewer replicas are in sync than {@code min.insync.replicas} asks for, nothing is
 *       acknowledged. So the replicas that were in sync before still have all acknowledged records:
 *       they are the eligible replicas.
 *   <li>The partition epoch grows with each change, and with each proposal of a leader; the leader
 *       epoch with each change of the leader, when an assigned replica goes, and when a replica is
 *       corrupt, so that no leader relies on that replica's earlier position.
 *   <li>A replica that has crashed does not lead until {@link ElectCompared} has compared it with
 *       the others. While such a replica is online, the topic's setting starts no unclean election.
 *   <li>A replica that needs a repair is neither in the ISR nor eligible if another one is, and
 *       does not lead. Its broker's report or an operator's unclean election changes its health.
 *       Each change of the health begins a new generation.
 *   <li>A reassignment is complete when all added replicas are in sync, and as many of those that
 *       stay as {@code min.insync.replicas} asks for. If there will be fewer replicas than before,
 *       all that stay must be. A replica in doubt does not count, as all are after a restore.
 * </ul>
 *
 * <p>For one use by one thread.
 */
public final class PartitionChange {
  public enum Election {
    /** The present leader stays if it can. */
    ANY,
    /** The preferred leader leads if it can, else as {@link #ANY}. */
    PREFERRED,
    /**
     * Like {@link #ANY}. If no other replica can lead, takes one that may lack acknowledged
     * records.
     */
    UNCLEAN
  }

  private final Elections elections;
  private final TopicImage topic;
  private final int number;
  private final PartitionImage before;
  private final Causes trigger;
  private final Set<Integer> doubtful = new HashSet<>();
  private final Set<Integer> distrusted = new HashSet<>();
  private final Set<Integer> crashed = new HashSet<>();
  private final Map<Integer, Uuid> moved = new HashMap<>();
  private final Map<Integer, ReplicaHealth> marked = new HashMap<>();
  private List<Integer> replicas;
  private List<Integer> adding;
  private List<Integer> removing;
  private List<Integer> isr;
  private Election election = Election.ANY;
  private boolean leadingAnew;
  private boolean barrier;
  private boolean completed;
  private boolean mayLoseRecords;
  private int lastLeaderEpoch;

  /**
   * A change of an existing partition.
   *
   * @param trigger what makes the controller change it
   * @throws IllegalArgumentException if there is none of this number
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
      isr.forEach(this::distrusting);
    }
  }

  /** These are in sync, as the leader says or a comparison of the logs has shown. */
  public PartitionChange inSync(List<Integer> brokers) {
    isr = List.copyOf(brokers);
    brokers.forEach(crashed::remove);
    return this;
  }

  /**
   * Other replicas are assigned.
   *
   * @param all the preferred leader first; those added and those to be removed are among them
   */
  public PartitionChange assign(List<Integer> all, List<Integer> added, List<Integer> toBeRemoved) {
    replicas = List.copyOf(all);
    adding = List.copyOf(added);
    removing = List.copyOf(toBeRemoved);
    return this;
  }

  /** A leader is sought in this way. */
  public PartitionChange electing(Election kind) {
    election = kind;
    return this;
  }

  /** A replica is intact in this directory. */
  PartitionChange inDirectory(int broker, Uuid directory) {
    if (before.healthOf(broker) != ReplicaHealth.INTACT) {
      marked.put(broker, ReplicaHealth.INTACT);
    }
    moved.put(broker, directory);
    return this;
  }

  /** A replica's broker has found it corrupt. That changes nothing if the replica is marked. */
  PartitionChange corrupt(int broker) {
    return before.healthOf(broker) == ReplicaHealth.INTACT
        ? marking(broker, ReplicaHealth.CORRUPT).leadingAnew()
        : this;
  }

  /**
   * The broker may repair or copy the replica in any directory, and reports that one afterwards.
   */
  private PartitionChange marking(int broker, ReplicaHealth health) {
    marked.put(broker, health);
    moved.put(broker, PartitionImage.UNASSIGNED);
    return this;
  }

  /** This replica may have crashed, so it leads only after a comparison. */
  PartitionChange crashed(int broker) {
    crashed.add(broker);
    return this;
  }

  /** There is a new leader epoch even if the leader stays. */
  PartitionChange leadingAnew() {
    leadingAnew = true;
    return this;
  }

  /**
   * There is a new partition epoch even if all else stays, so that nothing that was decided for the
   * present one is carried out any more.
   */
  PartitionChange asBarrier() {
    barrier = true;
    return this;
  }

  /**
   * This replica's records are in doubt. It is not eligible, and not in sync if another replica is.
   */
  PartitionChange doubting(int broker) {
    doubtful.add(broker);
    return this;
  }

  /**
   * Like {@link #doubting}. Even as the last in-sync replica, it leads only by an unclean election.
   */
  PartitionChange distrusting(int broker) {
    distrusted.add(broker);
    return doubting(broker);
  }

  /**
   * This replica has the newest records of all that are left: it leads if it can, and nothing is
   * known of the others.
   *
   * @param epoch of its last record, which may be newer than the epoch in the cluster metadata
   */
  PartitionChange continuingFrom(int broker, int epoch) {
    before.isr().forEach(this::doubting);
    before.elr().forEach(this::doubting);
    doubtful.remove(broker);
    distrusted.remove(broker);
    inSync(List.of(broker));
    mayLoseRecords = true;
    int last = Math.max(before.leaderEpoch(), epoch);
    lastLeaderEpoch =
        (int) Math.min((long) last + PartitionImage.SKIPPED_EPOCHS, Integer.MAX_VALUE - 1);
    return leadingAnew();
  }

  /**
   * This damaged replica leads with what it can read, and all others are copied again.
   *
   * @param epoch as for {@link #continuingFrom}
   */
  PartitionChange acceptingLossOf(int broker, int epoch) {
    replicas.forEach(each -> marking(each, ReplicaHealth.SUPERSEDED));
    return marking(broker, ReplicaHealth.LOSS_ACCEPTED).continuingFrom(broker, epoch);
  }

  /** The change as a metadata record; empty if all stays as it is. */
  public Optional<MetadataRecord> record() {
    PartitionImage next = next();
    return next.equals(before) ? Optional.empty() : Optional.of(record(next));
  }

  /** Like {@link #record}, but only if a leader begins a new epoch. */
  Optional<MetadataRecord> electedRecord() {
    PartitionImage next = next();
    return next.leaderEpoch() == before.leaderEpoch() || next.leader() == PartitionImage.NO_LEADER
        ? Optional.empty()
        : Optional.of(record(next));
  }

  private MetadataRecord record(PartitionImage next) {
    Causes causes = new ChangeCauses(elections, trigger, before, next).find(completed);
    return new MetadataRecord.PartitionChanged(topic.id(), number, next, causes);
  }

  /** The next state; the same as before if nothing changes. */
  PartitionImage next() {
    completeReassignment();
    Result result = elect(known());
    for (int broker : replicas) {
      // The operator accepted the loss of a replica that an unclean election has replaced since.
      if (healthOf(broker) == ReplicaHealth.LOSS_ACCEPTED && !result.isr().contains(broker)) {
        marking(broker, ReplicaHealth.CORRUPT);
      }
    }
    boolean newEpoch =
        result.leader() != before.leader()
            || !replicas.containsAll(before.replicas())
            || (leadingAnew && result.leader() != PartitionImage.NO_LEADER);
    int leaderEpoch = newEpoch ? lastLeaderEpoch + 1 : before.leaderEpoch();
    PartitionImage same = image(result, leaderEpoch, before.partitionEpoch());
    return same.equals(before) && !barrier
        ? before
        : image(result, leaderEpoch, before.partitionEpoch() + 1);
  }

  /** The in-sync replicas that are still assigned, and beyond doubt if any is. */
  private List<Integer> known() {
    List<Integer> assigned = those(isr, replicas::contains);
    List<Integer> sound = those(assigned, broker -> !isDoubtful(broker));
    if (!sound.isEmpty()) {
      return sound;
    }
    return assigned.isEmpty() ? before.isr() : assigned;
  }

  private record Result(int leader, List<Integer> isr, List<Integer> elr) {}

  private Result elect(List<Integer> known) {
    List<Integer> online = those(known, this::canLead);
    if (!online.isEmpty()) {
      return new Result(leaderAmong(online), online, eligible(online));
    }
    List<Integer> leaving = those(known, this::canLeadStill);
    if (!leaving.isEmpty()) {
      return new Result(leaderAmong(leaving), leaving, eligible(leaving));
    }
    List<Integer> eligible = eligible(known);
    Optional<Integer> other = firstReplica(broker -> eligible.contains(broker) && canLead(broker));
    if (other.isEmpty()) {
      other = firstReplica(broker -> eligible.contains(broker) && canLeadStill(broker));
    }
    if (other.isEmpty() && mayBeUnclean()) {
      other =
          firstReplica(broker -> before.isr().contains(broker) && isOnline(broker))
              .or(() -> firstReplica(broker -> eligible.contains(broker) && isOnline(broker)))
              .or(() -> firstReplica(this::isOnline));
      mayLoseRecords |= other.isPresent();
    }
    return other
        .map(leader -> new Result(leader, List.of(leader), eligible(List.of(leader))))
        .orElseGet(() -> withoutLeader(known, eligible));
  }

  /**
   * If all in-sync replicas are in doubt, the eligible replicas take their place. These have all
   * acknowledged records, and the partition waits for them. Otherwise this change would forget the
   * doubt, and the next change would elect a replica that may lack records.
   */
  private Result withoutLeader(List<Integer> known, List<Integer> eligible) {
    return known.stream().allMatch(this::isDoubtful) && !eligible.isEmpty()
        ? new Result(PartitionImage.NO_LEADER, eligible, eligible(eligible))
        : new Result(PartitionImage.NO_LEADER, known, eligible);
  }

  private int leaderAmong(List<Integer> online) {
    List<Integer> candidates = elections.fittest(online, this::directoryOf);
    int preferred = replicas.getFirst();
    if (election == Election.PREFERRED && candidates.contains(preferred)) {
      return preferred;
    }
    return candidates.contains(before.leader())
        ? before.leader()
        : firstReplica(candidates::contains).orElseThrow();
  }

  private boolean isDoubtful(int broker) {
    return doubtful.contains(broker) || healthOf(broker).needsRepair();
  }

  private boolean isTrusted(int broker) {
    return !isDoubtful(broker) && !(crashed.contains(broker) && replicas.size() > 1);
  }

  private boolean canLead(int broker) {
    return isTrusted(broker) && isOnline(broker);
  }

  private boolean canLeadStill(int broker) {
    return isTrusted(broker) && elections.isThere(broker, directoryOf(broker));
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
            && !RestoredMetadata.isWaiting(before)
            && !awaitsComparison());
  }

  private boolean awaitsComparison() {
    return crashed.stream().anyMatch(broker -> !isDoubtful(broker) && isOnline(broker));
  }

  /** The replicas that have all acknowledged records, beside these in-sync replicas. */
  private List<Integer> eligible(List<Integer> inSync) {
    int minimum = elections.rules(topic).minInsyncReplicas();
    if (inSync.size() >= PartitionImage.enoughInSync(minimum, replicas, adding)) {
      return List.of();
    }
    return those(
        replicas,
        broker -> before.isReliedOn(broker) && !inSync.contains(broker) && !isDoubtful(broker));
  }

  private void completeReassignment() {
    if (adding.isEmpty() && removing.isEmpty()) {
      return;
    }
    List<Integer> target = those(replicas, broker -> !removing.contains(broker));
    List<Integer> inSync = those(isr, broker -> target.contains(broker) && !isDoubtful(broker));
    // With fewer replicas than before, a replica that is down would leave too few in the ISR.
    boolean fewer = target.size() < replicas.size() - adding.size();
    List<Integer> awaited = fewer ? target : those(target, adding::contains);
    int enough =
        PartitionImage.enoughInSync(elections.rules(topic).minInsyncReplicas(), target, List.of());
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
    if (!hasLeader && distrusted.containsAll(result.isr())) {
      comparison =
          RestoredMetadata.isWaiting(before) && replicas.size() > 1
              ? IsrTrust.Comparison.ALL_REPLICAS
              : IsrTrust.Comparison.OLDER_FILES;
    }
    List<Integer> notCaughtUp =
        crashed.isEmpty()
            ? List.of()
            : those(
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
    return PartitionImage.unlessAllUnknown(directories);
  }

  private Optional<Integer> firstReplica(IntPredicate condition) {
    for (int broker : replicas) {
      if (condition.test(broker)) {
        return Optional.of(broker);
      }
    }
    return Optional.empty();
  }

  private static List<Integer> those(List<Integer> brokers, IntPredicate condition) {
    List<Integer> found = new ArrayList<>(brokers.size());
    for (int broker : brokers) {
      if (condition.test(broker)) {
        found.add(broker);
      }
    }
    return found;
  }
}
