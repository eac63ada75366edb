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
 * Says which replicas may lead, and changes partitions when brokers come and go. Its image must
 * have the brokers in their new states already. For one use by one thread.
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

  /** The topic's own setting, or the cluster's, or the default. */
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

  /** Whether a broker could lead, as far as the broker itself goes: alive, not about to stop. */
  boolean isActive(int broker) {
    BrokerImage found = image.brokers().get(broker);
    return found != null && found.isActive();
  }

  /** Whether a replica could lead: its broker is active, and has the directory that it is in. */
  boolean isOnline(int broker, Uuid directory) {
    return isActive(broker) && isThere(broker, directory);
  }

  /**
   * Whether a replica could lead for want of another: its broker takes part, even if it is about to
   * stop or its disk hangs, and has the directory that it is in.
   */
  boolean isThere(int broker, Uuid directory) {
    BrokerImage found = image.brokers().get(broker);
    return found != null && !found.fenced() && !isGone(directory, found.directories());
  }

  /** Whether a replica can take records: its directory is not known to be full. */
  boolean hasRoom(int broker, Uuid directory) {
    BrokerImage found = image.brokers().get(broker);
    return found != null && found.hasSpaceIn(directory);
  }

  boolean isInMaintenance(int broker) {
    return image.balancer().has(Mark.Kind.MAINTENANCE, broker);
  }

  /**
   * The online replicas that should lead: those with free space for records, and of these the ones
   * that are not in maintenance. A condition that none meets is dropped. So leadership never goes
   * from one full directory to another, and never in circles.
   */
  List<Integer> fittest(List<Integer> online, IntFunction<Uuid> directoryOf) {
    List<Integer> withSpace = ifAny(online, broker -> hasRoom(broker, directoryOf.apply(broker)));
    return ifAny(withSpace, broker -> !isInMaintenance(broker));
  }

  private static List<Integer> ifAny(List<Integer> brokers, Predicate<Integer> condition) {
    List<Integer> some = brokers.stream().filter(condition).toList();
    return some.isEmpty() ? brokers : some;
  }

  /** Whether a broker takes part, or could, where no other replica can lead. */
  public boolean isNeeded(BrokerImage broker) {
    return image.topics().values().stream()
        .flatMap(topic -> topic.partitions().values().stream())
        .anyMatch(partition -> isNeeded(broker, partition));
  }

  private boolean isNeeded(BrokerImage broker, PartitionImage partition) {
    return partition.isr().contains(broker.id())
        && !partition.trust().mayHaveOlderFiles()
        && !partition.needsRepair(broker.id())
        && !isGone(partition.directoryOf(broker.id()), broker.directories())
        && partition.isr().stream()
            .filter(other -> other != broker.id())
            .noneMatch(other ->
                !partition.needsRepair(other) && isOnline(other, partition.directoryOf(other)));
  }

  /**
   * The changes when these brokers are no longer active: they leave the in-sync replicas, and other
   * brokers lead.
   */
  public List<MetadataRecord> without(Set<Integer> brokers, Causes trigger) {
    List<MetadataRecord> records = new ArrayList<>();
    forEach((topic, number, partition) -> {
      if (brokers.contains(partition.leader()) || containsAny(partition.isr(), brokers)) {
        new PartitionChange(this, topic, number, trigger).record().ifPresent(records::add);
      }
    });
    return inShort(records);
  }

  /**
   * How a broker has started, compared with its last run.
   *
   * @param cause names the broker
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
   * Like {@link #without}, for a broker that has started again and may have lost records or
   * directories.
   *
   * <ul>
   *   <li>A replica whose directory is gone, or whose topic does not fsync each record, is not
   *       eligible. If it is the last in the ISR, it leads once its directory is back.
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
      if (!partition.isReliedOn(broker)) {
        return;
      }
      PartitionChange change = new PartitionChange(this, topic, number, trigger);
      boolean mayLackRecords =
          restart.crashed()
              && restart.unflushed().map(topics -> topics.contains(topic.id())).orElse(true);
      boolean gone = isGone(partition.directoryOf(broker), restart.directories());
      if (mayLackRecords || gone) {
        change.doubting(broker);
      }
      // A replica that is gone cannot lead anyway, and its files are judged when they come back.
      if (!gone && restart.isOld().test(partition.directoryOf(broker))) {
        change.distrusting(broker);
      }
      if (isCompared && partition.replicas().size() > 1) {
        change.crashed(broker);
        if (haveAllCrashed(partition, broker, restart.unheard())) {
          partition.isr().forEach(change::crashed);
        }
      }
      change.record().ifPresent(records::add);
    });
    return inShort(records);
  }

  private static boolean haveAllCrashed(
      PartitionImage partition, int crashed, Set<Integer> unheard) {
    return partition.isr().contains(crashed)
        && partition.leader() != PartitionImage.NO_LEADER
        && partition.isr().stream().allMatch(each -> each == crashed || unheard.contains(each));
  }

  /** Whether a replica's directory is known, and is none of its broker's. */
  public static boolean isGone(Uuid directory, List<Uuid> directories) {
    return !directory.equals(PartitionImage.UNASSIGNED)
        && !directories.isEmpty()
        && !directories.contains(directory);
  }

  /**
   * The changes when a broker, or some of its directories, came or went. Partitions without a
   * leader get one. Partitions that the broker can no longer lead get another leader.
   */
  public List<MetadataRecord> after(int broker, Causes trigger) {
    List<MetadataRecord> records = new ArrayList<>();
    forEach((topic, number, partition) -> {
      if (partition.leader() == PartitionImage.NO_LEADER || partition.isr().contains(broker)) {
        new PartitionChange(this, topic, number, trigger).record().ifPresent(records::add);
      }
    });
    return inShort(records);
  }

  /** New leader epochs for all that a broker leads, or can lead now. */
  public List<MetadataRecord> leadingAnew(int broker) {
    Causes trigger = Causes.of(Cause.Type.REPLICA_RETURNED, broker);
    List<MetadataRecord> records = new ArrayList<>();
    forEach((topic, number, partition) -> {
      if (partition.leader() == broker || partition.leader() == PartitionImage.NO_LEADER) {
        PartitionChange change = new PartitionChange(this, topic, number, trigger);
        if (partition.leader() == broker) {
          change.leadingAnew();
        }
        change.record().ifPresent(records::add);
      }
    });
    return inShort(records);
  }

  /**
   * The changes that follow from new settings. Replicas are no longer eligible where records can
   * now be acknowledged without them. Partitions without a leader get one where unclean elections
   * are now allowed. Reassignments are complete where enough replicas are in sync now.
   *
   * <p>A higher minimum raises the partition epoch where replicas are eligible. A leader applies
   * the response to an ISR expansion at once. With the old minimum it would then acknowledge
   * records that these replicas lack, so its proposals are refused until it knows the new one.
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
          change.asBarrier();
        }
        change.record().ifPresent(records::add);
      }
    });
    return elections.inShort(records);
  }

  private static boolean isAboutElections(MetadataRecord record) {
    return record instanceof MetadataRecord.ConfigChanged changed
        && (changed.name().equals(MIN_INSYNC_REPLICAS) || changed.name().equals(UNCLEAN));
  }

  /**
   * The same changes in fewer bytes: one metadata record for all partitions of a topic in which
   * only the leadership changes, for the same causes.
   */
  List<MetadataRecord> inShort(List<MetadataRecord> records) {
    List<MetadataRecord> all = new ArrayList<>();
    record Group(Uuid topicId, Causes causes) {}
    Map<Group, List<MetadataRecord.LeaderAndIsr>> led = new LinkedHashMap<>();
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.PartitionChanged changed
          && isLedOtherwiseOnly(changed)) {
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

  private boolean isLedOtherwiseOnly(MetadataRecord.PartitionChanged record) {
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
   * A new partition; empty if none of the brokers is active. It is empty, and so in sync on all
   * active brokers. A replica in a full directory begins outside the ISR unless all are full,
   * because its broker cannot create the log, and producers would wait until it is removed.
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
    List<Integer> isr = ifAny(active, broker -> hasRoom(broker, directoryOf.apply(broker)));
    return Optional.of(
        new PartitionImage(
            brokers,
            PartitionImage.unlessAllUnknown(directories.values()),
            isr,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            fittest(isr, directoryOf).getFirst(),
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
