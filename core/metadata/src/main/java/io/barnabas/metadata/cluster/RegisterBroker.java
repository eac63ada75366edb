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
 * The command that registers a broker at its first start or after a restart. The broker begins as
 * fenced, and a heartbeat unfences it. The partitions that its previous incarnation led get other
 * leaders.
 */
public record RegisterBroker(Identity identity, StorageReport storage, Mode mode)
    implements Command<RegisterBroker.Registered> {
  /**
   * The maximum number of former data directories that are remembered for a broker. If its disks
   * are replaced repeatedly, the oldest are forgotten.
   */
  private static final int MAX_FORMER_DIRECTORIES = 16;

  public enum Files {
    /** The files are as the broker's last incarnation left them at a clean shutdown. */
    AS_LEFT,
    /**
     * The broker's last incarnation did not shut down cleanly, so data that it had not fsynced may
     * be lost.
     */
    CRASHED,
    /**
     * The files are from an earlier incarnation of the broker, so the last incarnation's writes are
     * missing.
     */
    OLD
  }

  /**
   * What a registering broker states about itself.
   *
   * @param id the broker's ID; 0 or more
   * @param incarnation a random ID that is new at each start of the broker
   * @param directories the IDs of its data directories; empty if they have none
   * @param features the feature levels that it supports
   */
  public record Identity(
      int id,
      Uuid incarnation,
      Optional<String> rack,
      List<Endpoint> endpoints,
      List<Uuid> directories,
      List<FeatureRange> features) {
    public Identity {
      endpoints = List.copyOf(endpoints);
      directories = List.copyOf(directories);
      features = List.copyOf(features);
    }
  }

  /**
   * What a registering broker's files may have lost since its last run in the cluster.
   *
   * @param old its data directories that its last run did not use, each with the broker epoch of
   *     its last use, or -1 if there is none
   * @param unflushed the topics that may have lost acknowledged records in a crash; an empty
   *     Optional if any topic may have
   */
  public record StorageReport(Files files, Map<Uuid, Long> old, Optional<Set<Uuid>> unflushed) {
    public StorageReport {
      old = Map.copyOf(old);
      unflushed = unflushed.map(Set::copyOf);
    }

    /** Creates a report in which all data directories and topics are in the same state. */
    public static StorageReport of(Files files) {
      return new StorageReport(files, Map.of(), Optional.empty());
    }
  }

  /**
   * Says whether a broker registers on a standalone node or in a cluster, and what the active
   * controller knows about the sessions of that cluster's brokers.
   *
   * @param silentBrokers the brokers that have sent no heartbeat since the controller became active
   * @param previousIsAlive whether the registered broker with this ID is known to be still running
   * @param isStandalone whether this is a standalone node's broker, which is unfenced at once
   */
  public record Mode(Set<Integer> silentBrokers, boolean previousIsAlive, boolean isStandalone) {
    public static final Mode STANDALONE = new Mode(Set.of(), false, true);

    /** A cluster in which no broker is silent, and the previous incarnation is not alive. */
    public static final Mode CLUSTER = new Mode(Set.of(), false, false);

    public Mode {
      silentBrokers = Set.copyOf(silentBrokers);
    }
  }

  /** Creates the registration of a standalone node's broker, which is unfenced at once. */
  public static RegisterBroker standalone(Identity identity) {
    return new RegisterBroker(identity, StorageReport.of(Files.AS_LEFT), Mode.STANDALONE);
  }

  @Override
  public boolean isFromClusterNode() {
    return true;
  }

  /**
   * Registers the broker. The same incarnation keeps its epoch, and a new incarnation gets a higher
   * one.
   *
   * @throws DuplicateBrokerRegistrationException if another broker with this ID is alive, or
   *     another broker has one of the directories
   * @throws InvalidRequestException if the directories' IDs are invalid
   * @throws org.apache.kafka.common.errors.UnsupportedVersionException if the broker does not
   *     support the cluster's features
   */
  @Override
  public Decision<Registered> decide(ClusterImage image, long nowMs) {
    BrokerImage before = image.brokers().get(identity.id());
    boolean again = before != null && before.incarnation().equals(identity.incarnation());
    if (before != null && !again && mode.previousIsAlive()) {
      throw new DuplicateBrokerRegistrationException(
          "Another broker is registered with that broker id.");
    }
    checkDirectories(image);
    FeatureLevels.checkSupport("broker", image.features(), identity.features());
    BrokerImage broker =
        new BrokerImage(
            identity.id(),
            epoch(image, before),
            identity.incarnation(),
            identity.rack(),
            identity.endpoints(),
            identity.directories(),
            formerDirectories(image, before),
            identity.features(),
            !mode.isStandalone() && (before == null || !again || before.fenced()),
            before != null && again && before.inControlledShutdown(),
            before != null && again && before.hangs(),
            before == null ? List.of() : retainCurrentDirectories(before.cordoned()),
            before == null ? List.of() : retainCurrentDirectories(before.full()));
    Cause start =
        Cause.of(isFirstStart(before) ? Cause.Type.FIRST_START : restartCause(), identity.id());
    List<MetadataRecord> records = new ArrayList<>();
    if (!broker.equals(before)) {
      records.add(new MetadataRecord.BrokerRegistered(broker, start));
    }
    if (!mode.isStandalone()) {
      records.addAll(ClusterDefaults.recordsForBrokerCount(image.apply(records)));
    }
    if (before == null
        && !mode.isStandalone()
        && !image.topics().isEmpty()
        && ReleaseLevels.hasBalancer(image)) {
      image
          .balancer()
          .recordsToSetMark(new Mark(Mark.Kind.FILLING, identity.id()), true)
          .forEach(records::add);
    }
    if (!again) {
      Elections elections = new Elections(image.apply(records));
      Set<Uuid> restored = returnedDirectories(before);
      records.addAll(
          mode.isStandalone()
              ? elections.changesWithNewLeaderEpochs(identity.id())
              : elections.afterRestart(
                  new Elections.Restart(
                      start,
                      identity.directories(),
                      directory -> isOld(directory) && !restored.contains(directory),
                      storage.files() != Files.AS_LEFT,
                      storage.unflushed(),
                      mode.silentBrokers())));
      records.addAll(
          RebootstrappedBrokers.recordsToStopWaitingFor(
              image, identity.id(), image.apply(records)));
    }
    return new Decision<>(records, new Registered(broker.epoch()));
  }

  /**
   * Returns whether the broker starts for the first time: it is not registered, or was taken over
   * from Kafka and has had no incarnation yet.
   */
  private static boolean isFirstStart(@Nullable BrokerImage before) {
    return before == null || before.incarnation().equals(Uuid.ZERO_UUID);
  }

  private Cause.Type restartCause() {
    return switch (storage.files()) {
      case AS_LEFT -> Cause.Type.RESTART;
      case CRASHED -> Cause.Type.CRASH;
      case OLD -> Cause.Type.OLD_FILES;
    };
  }

  /**
   * Returns the former directories for the new registration: those that the broker no longer has.
   * They may return with records that no other replica has, or with files that are outdated by
   * then. While the newest files of any replica are missing, directories that have returned stay in
   * the list.
   */
  private List<FormerDirectory> formerDirectories(
      ClusterImage image, @Nullable BrokerImage before) {
    Map<Uuid, Long> epochs = missingOrOlderDirectories(before);
    if (epochs.isEmpty()) {
      return List.of();
    }
    Set<Uuid> named = new HashSet<>();
    boolean isAnyCorrupt = false;
    for (TopicImage topic : image.topics().values()) {
      for (PartitionImage partition : topic.partitions().values()) {
        named.add(partition.directoryOf(identity.id()));
        isAnyCorrupt |= partition.needsRepair(identity.id());
      }
    }
    boolean isAnyMissing =
        isAnyCorrupt
            || named.stream()
                .anyMatch(each ->
                    !each.equals(PartitionImage.UNASSIGNED)
                        && !identity.directories().contains(each));
    List<FormerDirectory> all = new ArrayList<>();
    epochs.forEach((each, epoch) -> {
      if (isAnyMissing || !identity.directories().contains(each)) {
        all.add(new FormerDirectory(each, epoch));
      }
    });
    // Directories without a known replica are forgotten first.
    all.sort(Comparator.comparing(each -> named.contains(each.id())));
    return all.subList(Math.max(0, all.size() - MAX_FORMER_DIRECTORIES), all.size());
  }

  /**
   * Returns the directories that are missing, were missing, or have returned as an older copy, each
   * with the broker epoch of its last use.
   */
  private Map<Uuid, Long> missingOrOlderDirectories(@Nullable BrokerImage before) {
    Map<Uuid, Long> epochs = new LinkedHashMap<>();
    if (before != null) {
      before.former().forEach(each -> epochs.put(each.id(), each.epoch()));
      before.directories().stream()
          .filter(each -> !identity.directories().contains(each))
          .forEach(each -> epochs.put(each, before.epoch()));
    }
    Map<Uuid, Long> sorted = new TreeMap<>(storage.old());
    sorted.forEach((each, epoch) -> {
      // If no broker has used a directory, an operator has put its files there.
      if (epoch >= 0) {
        epochs.putIfAbsent(each, epoch);
      }
    });
    return epochs;
  }

  /**
   * Returns those of the given directories that the broker still has. They stay cordoned or full
   * until a heartbeat says otherwise.
   */
  private List<Uuid> retainCurrentDirectories(List<Uuid> some) {
    return some.stream().filter(identity.directories()::contains).toList();
  }

  private boolean isOld(Uuid directory) {
    return storage.files() == Files.OLD || storage.old().containsKey(directory);
  }

  /**
   * Returns the directories that were missing at the previous registration, and have returned
   * exactly as the broker last left them.
   */
  private Set<Uuid> returnedDirectories(@Nullable BrokerImage before) {
    return before == null
        ? Set.of()
        : before.former().stream()
            .filter(each -> !before.directories().contains(each.id()))
            .filter(each -> Long.valueOf(each.epoch()).equals(storage.old().get(each.id())))
            .map(FormerDirectory::id)
            .collect(Collectors.toSet());
  }

  private void checkDirectories(ClusterImage image) {
    Set<Uuid> own = new HashSet<>(identity.directories());
    if (own.size() < identity.directories().size()) {
      throw new InvalidRequestException("Duplicate directory ID in request");
    }
    if (own.stream().anyMatch(Uuid.RESERVED::contains)) {
      throw new InvalidRequestException("Reserved directory ID in request");
    }
    for (BrokerImage other : image.brokers().values()) {
      if (other.id() != identity.id() && other.directories().stream().anyMatch(own::contains)) {
        throw new DuplicateBrokerRegistrationException(
            "Broker %s is already registered with one of the directories of broker %s"
                .formatted(other.id(), identity.id()));
      }
    }
  }

  private long epoch(ClusterImage image, @Nullable BrokerImage before) {
    return before != null && before.incarnation().equals(identity.incarnation())
        ? before.epoch()
        : Math.max(image.lastBrokerEpoch(), image.version()) + 1;
  }

  /**
   * The response to a successful broker registration.
   *
   * @param epoch the broker epoch, which identifies this registration in the broker's requests
   */
  public record Registered(long epoch) {}
}
