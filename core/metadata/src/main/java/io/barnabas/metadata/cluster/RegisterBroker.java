package io.barnabas.metadata.cluster;

import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.FeatureLevels;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.metadata.MetadataRecord.FeatureRange;
import io.barnabas.metadata.MetadataRecord.FormerDirectory;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.partition.Elections;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.DuplicateBrokerRegistrationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/**
 * A broker joins, or joins again after it was started again. It comes fenced; a heartbeat unfences
 * it. The partitions that an earlier incarnation led get other leaders.
 *
 * @param id 0 or more
 * @param incarnation drawn anew at each start of the broker
 * @param directories the ids of its log directories; empty if they have none
 * @param features the levels that it supports
 * @param files the state of its files, compared to its last run in the cluster
 * @param old its log directories whose files are not as the broker had them last, with the epoch of
 *     the registration with which they were used last; -1 if there is none
 * @param unflushed the topics that may have lost acknowledged records in a crash; empty if any
 *     topic may have
 * @param unheard the brokers that have sent no heartbeat since this controller became active
 * @param earlierIsAlive whether the broker of this id is known to be still there
 * @param alone whether it is the only one, so that it takes part at once
 */
public record RegisterBroker(
    int id,
    Uuid incarnation,
    Optional<String> rack,
    List<Endpoint> endpoints,
    List<Uuid> directories,
    List<FeatureRange> features,
    Files files,
    Map<Uuid, Long> old,
    Optional<Set<Uuid>> unflushed,
    Set<Integer> unheard,
    boolean earlierIsAlive,
    boolean alone)
    implements Command<RegisterBroker.Registered> {
  /** The newest are remembered of a broker that has another disk again and again. */
  private static final int MOST_FORMER = 16;

  public enum Files {
    /** As its last incarnation left them when it stopped by itself. */
    AS_LEFT,
    /** The data that the last incarnation had not fsynced may be lost. */
    CRASHED,
    /** As an earlier incarnation left them: the last incarnation's writes are missing. */
    OLD
  }

  /** Copies the lists. */
  public RegisterBroker {
    endpoints = List.copyOf(endpoints);
    directories = List.copyOf(directories);
    features = List.copyOf(features);
    old = Map.copyOf(old);
    unflushed = unflushed.map(Set::copyOf);
    unheard = Set.copyOf(unheard);
  }

  /** The only broker of a cluster of one, which takes part at once. */
  public RegisterBroker(
      int id,
      Uuid incarnation,
      Optional<String> rack,
      List<Endpoint> endpoints,
      List<Uuid> directories) {
    this(
        id,
        incarnation,
        rack,
        endpoints,
        directories,
        List.of(),
        Files.AS_LEFT,
        Map.of(),
        Optional.empty(),
        Set.of(),
        false,
        true);
  }

  public RegisterBroker withFeatures(List<FeatureRange> supported) {
    return new RegisterBroker(
        id,
        incarnation,
        rack,
        endpoints,
        directories,
        supported,
        files,
        old,
        unflushed,
        unheard,
        earlierIsAlive,
        alone);
  }

  @Override
  public boolean isMembers() {
    return true;
  }

  /**
   * The same incarnation keeps its epoch; a new one gets a higher one.
   *
   * @throws DuplicateBrokerRegistrationException if another broker of this id is alive, or has one
   *     of the directories
   * @throws InvalidRequestException if the directories' ids are invalid
   * @throws org.apache.kafka.common.errors.UnsupportedVersionException if it does not support the
   *     cluster's features
   */
  @Override
  public Decision<Registered> decide(ClusterImage image, long nowMs) {
    BrokerImage before = image.brokers().get(id);
    boolean again = before != null && before.incarnation().equals(incarnation);
    if (before != null && !again && earlierIsAlive) {
      throw new DuplicateBrokerRegistrationException(
          "Another broker is registered with that broker id.");
    }
    checkDirectories(image);
    FeatureLevels.checkSupport("broker", image.features(), features);
    BrokerImage broker =
        new BrokerImage(
            id,
            epoch(image, before),
            incarnation,
            rack,
            endpoints,
            directories,
            former(image, before),
            features,
            !alone && (before == null || !again || before.fenced()),
            before != null && again && before.inControlledShutdown(),
            before != null && again && before.hangs(),
            before == null ? List.of() : those(before.cordoned()),
            before == null ? List.of() : those(before.full()));
    Cause start = Cause.of(isFirstStart(before) ? Cause.Type.FIRST_START : restart(), id);
    List<MetadataRecord> records = new ArrayList<>();
    if (!broker.equals(before)) {
      records.add(new MetadataRecord.BrokerRegistered(broker, start));
    }
    if (!alone) {
      records.addAll(ClusterDefaults.ofBrokers(image.apply(records)));
    }
    if (before == null && !alone && !image.topics().isEmpty() && ReleaseLevels.hasBalancer(image)) {
      image.balancer().marking(new Mark(Mark.Kind.FILLING, id), true).forEach(records::add);
    }
    if (!again) {
      Elections elections = new Elections(image.apply(records));
      Set<Uuid> restored = restored(before);
      records.addAll(
          alone
              ? elections.leadingAnew(id)
              : elections.afterRestart(
                  new Elections.Restart(
                      start,
                      directories,
                      directory -> isOld(directory) && !restored.contains(directory),
                      files != Files.AS_LEFT,
                      unflushed,
                      unheard)));
      records.addAll(RebootstrappedBrokers.withoutHope(image, id, image.apply(records)));
    }
    return new Decision<>(records, new Registered(broker.epoch()));
  }

  /** A broker that was taken over from Kafka has had no incarnation yet. */
  private static boolean isFirstStart(@Nullable BrokerImage before) {
    return before == null || before.incarnation().equals(Uuid.ZERO_UUID);
  }

  private Cause.Type restart() {
    return switch (files) {
      case AS_LEFT -> Cause.Type.RESTART;
      case CRASHED -> Cause.Type.CRASH;
      case OLD -> Cause.Type.OLD_FILES;
    };
  }

  /**
   * The directories that the broker no longer has. They may come back with records that no other
   * replica has, or with files that are old by then. While the newest files of a replica are
   * missing, directories that came back stay in this list.
   */
  private List<FormerDirectory> former(ClusterImage image, @Nullable BrokerImage before) {
    Map<Uuid, Long> epochs = suspects(before);
    if (epochs.isEmpty()) {
      return List.of();
    }
    Set<Uuid> named = new HashSet<>();
    boolean isAnyCorrupt = false;
    for (TopicImage topic : image.topics().values()) {
      for (PartitionImage partition : topic.partitions().values()) {
        named.add(partition.directoryOf(id));
        isAnyCorrupt |= partition.needsRepair(id);
      }
    }
    boolean isAnyMissing =
        isAnyCorrupt
            || named.stream()
                .anyMatch(
                    each -> !each.equals(PartitionImage.UNASSIGNED) && !directories.contains(each));
    List<FormerDirectory> all = new ArrayList<>();
    epochs.forEach((each, epoch) -> {
      if (isAnyMissing || !directories.contains(each)) {
        all.add(new FormerDirectory(each, epoch));
      }
    });
    // Directories without a known replica are forgotten first.
    all.sort(Comparator.comparing(each -> named.contains(each.id())));
    return all.subList(Math.max(0, all.size() - MOST_FORMER), all.size());
  }

  /**
   * The directories that are gone, were gone, or came back as an older copy, with the epochs of
   * their last use.
   */
  private Map<Uuid, Long> suspects(@Nullable BrokerImage before) {
    Map<Uuid, Long> epochs = new LinkedHashMap<>();
    if (before != null) {
      before.former().forEach(each -> epochs.put(each.id(), each.epoch()));
      before.directories().stream()
          .filter(each -> !directories.contains(each))
          .forEach(each -> epochs.put(each, before.epoch()));
    }
    Map<Uuid, Long> sorted = new TreeMap<>(old);
    sorted.forEach((each, epoch) -> {
      // If no broker has used a directory, an operator has put its files there.
      if (epoch >= 0) {
        epochs.putIfAbsent(each, epoch);
      }
    });
    return epochs;
  }

  /**
   * The directories of this list that the broker still has. They keep their state until the broker
   * reports it.
   */
  private List<Uuid> those(List<Uuid> some) {
    return some.stream().filter(directories::contains).toList();
  }

  private boolean isOld(Uuid directory) {
    return files == Files.OLD || old.containsKey(directory);
  }

  /** The directories that were missing last time, and are back as the broker last left them. */
  private Set<Uuid> restored(@Nullable BrokerImage before) {
    return before == null
        ? Set.of()
        : before.former().stream()
            .filter(each -> !before.directories().contains(each.id()))
            .filter(each -> Long.valueOf(each.epoch()).equals(old.get(each.id())))
            .map(FormerDirectory::id)
            .collect(Collectors.toSet());
  }

  private void checkDirectories(ClusterImage image) {
    Set<Uuid> own = new HashSet<>(directories);
    if (own.size() < directories.size()) {
      throw new InvalidRequestException("Duplicate directory ID in request");
    }
    if (own.stream().anyMatch(Uuid.RESERVED::contains)) {
      throw new InvalidRequestException("Reserved directory ID in request");
    }
    for (BrokerImage other : image.brokers().values()) {
      if (other.id() != id && other.directories().stream().anyMatch(own::contains)) {
        throw new DuplicateBrokerRegistrationException(
            "Broker %s is already registered with one of the directories of broker %s"
                .formatted(other.id(), id));
      }
    }
  }

  private long epoch(ClusterImage image, @Nullable BrokerImage before) {
    return before != null && before.incarnation().equals(incarnation)
        ? before.epoch()
        : Math.max(image.lastBrokerEpoch(), image.version()) + 1;
  }

  /**
   * The broker is a member.
   *
   * @param epoch identifies this registration in the broker's requests
   */
  public record Registered(long epoch) {}
}
