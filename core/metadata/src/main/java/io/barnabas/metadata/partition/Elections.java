package io.barnabas.metadata.partition;

import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.settings.TopicSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Determines which replicas may lead, and produces the partition changes that follow when brokers
 * start, stop or fail. Its image must already have the brokers in their new states. For a single
 * use by one thread.
 */
public final class Elections {
  public static final String UNCLEAN = "unclean.leader.election.enable";
  public static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";

  private static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");

  private final ClusterImage image;
  private final Map<Uuid, Rules> rules = new HashMap<>();
  private final DirectoryPlacer placer;

  public Elections(ClusterImage image) {
    this.image = image;
    placer = new DirectoryPlacer(image);
  }

  public record Rules(int minInsyncReplicas, boolean unclean) {}

  /**
   * Returns a topic's effective min.insync.replicas and unclean election setting: the topic's own
   * value, or else the cluster's, or else the default.
   */
  public Rules rules(TopicImage topic) {
    return rules.computeIfAbsent(topic.id(), id -> rules(image, topic.name()));
  }

  private static Rules rules(ClusterImage image, String topic) {
    Map<String, String> own = image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    Map<String, String> cluster = TopicSettings.inheritedBy(topic, image.configsOf(CLUSTER));
    return new Rules(
        Integer.parseInt(TopicSettings.valueOf(MIN_INSYNC_REPLICAS, own, cluster).trim()),
        Boolean.parseBoolean(TopicSettings.valueOf(UNCLEAN, own, cluster).trim()));
  }

  Optional<BrokerImage> broker(int id) {
    return image.broker(id);
  }

  /**
   * Returns whether a broker is registered, unfenced, not shutting down and without a hung disk.
   */
  boolean isActive(int broker) {
    BrokerImage found = image.brokers().get(broker);
    return found != null && found.isActive();
  }

  /**
   * Returns whether a replica is fit to lead: its broker is active, and still has the replica's
   * directory.
   */
  boolean isOnline(int broker, Uuid directory) {
    return isActive(broker) && isUnfencedWithDirectory(broker, directory);
  }

  /**
   * Returns whether a replica could lead if no other can: its broker is unfenced and still has the
   * replica's directory, even if it is shutting down or has a hung disk.
   */
  boolean isUnfencedWithDirectory(int broker, Uuid directory) {
    BrokerImage found = image.brokers().get(broker);
    return found != null && !found.fenced() && !isDirectoryGone(directory, found.directories());
  }

  /**
   * Returns whether a replica can store more records: its broker is registered, and its directory
   * is not known to be full.
   */
  boolean hasRoom(int broker, Uuid directory) {
    BrokerImage found = image.brokers().get(broker);
    return found != null && found.hasSpaceIn(directory);
  }

  boolean isInMaintenance(int broker) {
    return image.balancer().has(Mark.Kind.MAINTENANCE, broker);
  }

  /**
   * Narrows the online replicas to the best candidates for leader: those with free disk space, and
   * of these the ones that are not in maintenance. A condition that no replica meets is ignored. So
   * leadership never moves from one full directory to another, and never in circles.
   */
  List<Integer> bestLeaderCandidates(List<Integer> online, IntFunction<Uuid> directoryOf) {
    List<Integer> withSpace =
        filterUnlessNoneMatch(online, broker -> hasRoom(broker, directoryOf.apply(broker)));
    return filterUnlessNoneMatch(withSpace, broker -> !isInMaintenance(broker));
  }

  private static List<Integer> filterUnlessNoneMatch(
      List<Integer> brokers, Predicate<Integer> condition) {
    List<Integer> some = brokers.stream().filter(condition).toList();
    return some.isEmpty() ? brokers : some;
  }

  /**
   * Returns whether a broker has the only usable in-sync replica of any partition, so that no other
   * broker could lead that partition.
   */
  public boolean isOnlyPossibleLeader(BrokerImage broker) {
    return image.topics().values().stream()
        .flatMap(topic -> topic.partitions().values().stream())
        .anyMatch(partition -> isOnlyPossibleLeader(broker, partition));
  }

  private boolean isOnlyPossibleLeader(BrokerImage broker, PartitionImage partition) {
    return partition.isr().contains(broker.id())
        && !partition.trust().mayHaveOlderFiles()
        && !partition.needsRepair(broker.id())
        && !isDirectoryGone(partition.directoryOf(broker.id()), broker.directories())
        && partition.isr().stream()
            .filter(other -> other != broker.id())
            .noneMatch(other ->
                !partition.needsRepair(other) && isOnline(other, partition.directoryOf(other)));
  }

  /**
   * Returns the partition changes for brokers that are no longer active: they leave the ISRs, and
   * other brokers take over their leaderships.
   */
  public List<MetadataRecord> changesWithoutBrokers(Set<Integer> brokers, Causes trigger) {
    List<MetadataRecord> records = new ArrayList<>();
    forEach((topic, number, partition) -> {
      if (brokers.contains(partition.leader()) || containsAny(partition.isr(), brokers)) {
        new PartitionChange(this, topic, number, trigger).record().ifPresent(records::add);
      }
    });
    return compactRecords(records);
  }

  /**
   * Describes how a broker has restarted, compared with its last run.
   *
   * @param cause the cause of the restart, whose node is the broker
   * @param directories the directories that it still has; empty if that is not known
   * @param isOld whether the files in a directory are older than the broker's last run
   * @param crashed whether the last run ended without a clean shutdown
   * @param unflushed the topics that may have acknowledged records before they were fsynced; empty
   *     if any topic may have
   * @param unheard the brokers that have sent no heartbeat since this controller became active
   */
  public record Restart(
      Cause cause,
      List<Uuid> directories,
      Predicate<Uuid> isOld,
      boolean crashed,
      Optional<Set<Uuid>> unflushed,
      Set<Integer> unheard) {}

  /**
   * Returns the partition changes for a broker that has restarted, and may have lost records or
   * directories. It loses its leaderships and leaves the ISRs, and in addition:
   *
   * <ul>
   *   <li>A replica whose directory is gone, or which crashed with a topic that does not fsync each
   *       record, is not eligible. If it is the last in the ISR, it leads once its directory is
   *       back.
   *   <li>A replica with older files leads only by an unclean election, even as the last in the
   *       ISR.
   *   <li>A replica that has crashed leads only after a comparison with the others. If no other
   *       member of the ISR has sent a heartbeat either, they have probably all crashed. The ISR
   *       then stays as it is and loses its leader, so that all members take part in the
   *       comparison.
   * </ul>
   */
  public List<MetadataRecord> afterRestart(Restart restart) {
    int broker = restart.cause().node();
    Causes trigger = Causes.of(restart.cause());
    boolean isCompared = restart.crashed() && ReleaseLevels.hasReplicaHealth(image);
    List<MetadataRecord> records = new ArrayList<>();
    forEach((topic, number, partition) -> {
      if (!partition.isInIsrOrElr(broker)) {
        return;
      }
      PartitionChange change = new PartitionChange(this, topic, number, trigger);
      boolean mayLackRecords =
          restart.crashed()
              && restart.unflushed().map(topics -> topics.contains(topic.id())).orElse(true);
      boolean gone = isDirectoryGone(partition.directoryOf(broker), restart.directories());
      if (mayLackRecords || gone) {
        change.markPossiblyIncomplete(broker);
      }
      // A replica whose directory is gone cannot lead anyway. Its files are checked when they
      // return.
      if (!gone && restart.isOld().test(partition.directoryOf(broker))) {
        change.markOlderFiles(broker);
      }
      if (isCompared && partition.replicas().size() > 1) {
        change.crashed(broker);
        if (haveAllCrashed(partition, broker, restart.unheard())) {
          partition.isr().forEach(change::crashed);
        }
      }
      change.record().ifPresent(records::add);
    });
    return compactRecords(records);
  }

  private static boolean haveAllCrashed(
      PartitionImage partition, int crashed, Set<Integer> unheard) {
    return partition.isr().contains(crashed)
        && partition.leader() != PartitionImage.NO_LEADER
        && partition.isr().stream().allMatch(each -> each == crashed || unheard.contains(each));
  }

  /**
   * Returns whether a replica's directory is known to be missing from its broker's directories.
   * False if either the directory or the broker's list is unknown.
   */
  public static boolean isDirectoryGone(Uuid directory, List<Uuid> directories) {
    return !directory.equals(PartitionImage.UNASSIGNED)
        && !directories.isEmpty()
        && !directories.contains(directory);
  }

  /**
   * Returns the partition changes after a broker or some of its directories became available or
   * unavailable. Leaderless partitions get a leader if possible, and partitions that the broker can
   * no longer lead get another one.
   */
  public List<MetadataRecord> changesAfterBrokerChange(int broker, Causes trigger) {
    List<MetadataRecord> records = new ArrayList<>();
    forEach((topic, number, partition) -> {
      if (partition.leader() == PartitionImage.NO_LEADER || partition.isr().contains(broker)) {
        new PartitionChange(this, topic, number, trigger).record().ifPresent(records::add);
      }
    });
    return compactRecords(records);
  }

  /**
   * Returns the changes that give a new leader epoch to every partition that a broker leads, and
   * elect leaders for leaderless partitions. Used when a standalone node restarts.
   */
  public List<MetadataRecord> changesWithNewLeaderEpochs(int broker) {
    Causes trigger = Causes.of(Cause.Type.REPLICA_RETURNED, broker);
    List<MetadataRecord> records = new ArrayList<>();
    forEach((topic, number, partition) -> {
      if (partition.leader() == broker || partition.leader() == PartitionImage.NO_LEADER) {
        PartitionChange change = new PartitionChange(this, topic, number, trigger);
        if (partition.leader() == broker) {
          change.forceNewLeaderEpoch();
        }
        change.record().ifPresent(records::add);
      }
    });
    return compactRecords(records);
  }

  /**
   * Returns the partition changes that follow from changes of min.insync.replicas or
   * unclean.leader.election.enable. Replicas leave the ELR where records can now be acknowledged
   * without them. Leaderless partitions get a leader where unclean elections are now allowed.
   * Reassignments complete where enough replicas are now in sync.
   *
   * <p>A higher minimum raises the partition epoch where the ELR is not empty. A leader applies the
   * response to an ISR expansion at once. With the old minimum it would then acknowledge records
   * that the ELR lacks, so its proposals are refused until it knows the new one.
   */
  public static List<MetadataRecord> afterSettings(
      ClusterImage before, List<MetadataRecord> settings) {
    if (settings.stream().noneMatch(Elections::isAboutElections)) {
      return List.of();
    }
    Elections earlier = new Elections(before);
    Elections elections = new Elections(before.apply(settings));
    Causes trigger = Causes.of(Cause.Type.CONFIG_CHANGED);
    List<MetadataRecord> records = new ArrayList<>();
    elections.forEach((topic, number, partition) -> {
      if (partition.leader() == PartitionImage.NO_LEADER
          || !partition.elr().isEmpty()
          || partition.isReassigning()) {
        PartitionChange change = new PartitionChange(elections, topic, number, trigger);
        if (!partition.elr().isEmpty()
            && elections.rules(topic).minInsyncReplicas()
                > earlier.rules(topic).minInsyncReplicas()) {
          change.forceNewPartitionEpoch();
        }
        change.record().ifPresent(records::add);
      }
    });
    return elections.compactRecords(records);
  }

  private static boolean isAboutElections(MetadataRecord record) {
    return record instanceof MetadataRecord.ConfigChanged changed
        && (changed.name().equals(MIN_INSYNC_REPLICAS) || changed.name().equals(UNCLEAN));
  }

  /**
   * Returns equivalent records that take fewer bytes. The partitions of a topic in which only the
   * leader, ISR or ELR changes, for the same causes, share one LeadersChanged record.
   */
  List<MetadataRecord> compactRecords(List<MetadataRecord> records) {
    List<MetadataRecord> all = new ArrayList<>();
    record Group(Uuid topicId, Causes causes) {}
    Map<Group, List<MetadataRecord.LeaderAndIsr>> led = new LinkedHashMap<>();
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.PartitionChanged changed
          && changesOnlyLeaderAndIsr(changed)) {
        PartitionImage after = changed.state();
        led.computeIfAbsent(new Group(changed.topicId(), changed.causes()), _ -> new ArrayList<>())
            .add(
                new MetadataRecord.LeaderAndIsr(
                    changed.partition(),
                    after.leader(),
                    after.isr(),
                    after.elr(),
                    after.leaderEpoch(),
                    after.partitionEpoch(),
                    after.trust()));
      } else {
        all.add(record);
      }
    }
    led.forEach((group, partitions) ->
        all.add(new MetadataRecord.LeadersChanged(group.topicId(), partitions, group.causes())));
    return all;
  }

  private boolean changesOnlyLeaderAndIsr(MetadataRecord.PartitionChanged record) {
    PartitionImage before = image.partition(record.topicId(), record.partition()).orElseThrow();
    PartitionImage after = record.state();
    return after.replicas().equals(before.replicas())
        && after.directories().equals(before.directories())
        && after.replicaStates().equals(before.replicaStates())
        && after.lastKnownElr().equals(before.lastKnownElr())
        && after.addingReplicas().equals(before.addingReplicas())
        && after.removingReplicas().equals(before.removingReplicas());
  }

  public static boolean leadsAny(ClusterImage image, int broker) {
    return image.topics().values().stream()
        .anyMatch(topic ->
            topic.partitions().values().stream()
                .anyMatch(partition -> partition.leader() == broker));
  }

  /**
   * Returns the initial state of a new partition on these brokers, or empty if none of them is
   * active. The partition has no records, so all active brokers are in sync. A replica in a full
   * directory begins outside the ISR unless all are full, because its broker cannot create the log,
   * and producers would wait until it is removed.
   */
  public Optional<PartitionImage> newPartition(List<Integer> brokers) {
    List<Integer> active = brokers.stream().filter(this::isActive).toList();
    if (active.isEmpty()) {
      return Optional.empty();
    }
    Map<Integer, Uuid> directories = new LinkedHashMap<>();
    brokers.forEach(broker -> directories.put(broker, newDirectory(broker)));
    IntFunction<Uuid> directoryOf =
        broker -> directories.getOrDefault(broker, PartitionImage.UNASSIGNED);
    List<Integer> isr =
        filterUnlessNoneMatch(active, broker -> hasRoom(broker, directoryOf.apply(broker)));
    return Optional.of(
        new PartitionImage(
            brokers,
            PartitionImage.emptyIfAllUnassigned(directories.values()),
            isr,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            bestLeaderCandidates(isr, directoryOf).getFirst(),
            0,
            0,
            List.of(),
            IsrTrust.FULL));
  }

  Uuid newDirectory(int broker) {
    return placer.place(broker);
  }

  private interface PartitionVisitor {
    void visit(TopicImage topic, int number, PartitionImage partition);
  }

  /** Visits all partitions, in an order that depends on the image alone. */
  private void forEach(PartitionVisitor visitor) {
    for (TopicImage topic : image.topics().values()) {
      topic.partitions().forEach((number, partition) -> visitor.visit(topic, number, partition));
    }
  }

  private static boolean containsAny(Collection<Integer> brokers, Set<Integer> sought) {
    for (int broker : brokers) {
      if (sought.contains(broker)) {
        return true;
      }
    }
    return false;
  }
}
