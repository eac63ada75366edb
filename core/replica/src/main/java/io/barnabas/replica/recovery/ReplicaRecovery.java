package io.barnabas.replica.recovery;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.recovery.LogRepair;
import io.barnabas.log.recovery.Opening;
import io.barnabas.log.recovery.Reliance;
import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.recovery.ReplicaHealth;
import io.barnabas.metadata.recovery.ReplicaVersion;
import io.barnabas.metadata.settings.SchemasProtection;
import io.barnabas.replica.link.DirectoryReporter;
import io.barnabas.replica.link.RecoveryLinks;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the logs of this node's replicas, and recovers damaged ones. It gathers the inputs of
 * {@link RecoveryTable}, and carries out the action that the table names. Different replicas may be
 * opened concurrently, but each by only one thread at a time.
 */
public final class ReplicaRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaRecovery.class);

  /** The result of an attempt to open a replica's log: it is either open or offline. */
  public sealed interface Outcome {}

  /** The log is open and may be served. */
  public record Opened(PartitionLog log) implements Outcome {}

  /**
   * The log must stay closed for now.
   *
   * @param reason the words that follow "is offline:" in a message for the operator
   * @param isRetried whether the caller should try again soon, even if the metadata does not change
   */
  public record Offline(String reason, boolean isRetried) implements Outcome {}

  private final int nodeId;
  private final LogDirectories directories;
  private final BatchSearch.Context node;
  private final DirectoryReporter reporter;
  private final Map<TopicIdPartition, UnservedReplica> unserved = new ConcurrentHashMap<>();

  /**
   * For each repaired replica, the version of its health in which it was repaired. The metadata may
   * still list it as damaged until the controller has got the report.
   */
  private final Map<TopicIdPartition, ReplicaVersion> repaired = new ConcurrentHashMap<>();

  /**
   * Creates the recovery of a node, whose threads start with the first repair.
   *
   * @param wake makes the caller try to open a topic's offline replicas again; it must not block
   */
  public ReplicaRecovery(
      World world,
      int nodeId,
      LogDirectories directories,
      RecoveryLinks links,
      Supplier<ClusterImage> images,
      Consumer<Uuid> wake) {
    this.nodeId = nodeId;
    this.directories = directories;
    reporter = links.reporter();
    node =
        new BatchSearch.Context(
            world, nodeId, links, images, new DiskWorkers(world, "barnabas-repairs"), wake);
  }

  /**
   * Opens a replica's log, or creates it if the replica is new. A damaged log is recovered as the
   * recovery table says, and stays offline if it must wait.
   */
  public Outcome open(
      LogDirectory directory, TopicIdPartition id, PartitionImage known, LogConfig config)
      throws IOException {
    UnservedReplica replica = unserved.get(id);
    if (replica == null) {
      replica = recordInspection(directory, id, inspect(directory, id, known, config), known);
    }
    while (true) {
      try {
        return performAction(decide(replica, known, config), replica, known, config);
      } catch (CorruptLogException further) {
        // The action has found damage that the inspection did not reach. The loop ends, because no
        // action opens such a log again before a new comparison.
        replica = recordInspection(directory, id, new Inspection.Damaged(further), known);
      }
    }
  }

  private Inspection inspect(
      LogDirectory directory, TopicIdPartition id, PartitionImage known, LogConfig config)
      throws IOException {
    try {
      return new Inspection.Intact(
          mustReopen(id, known)
              ? directory.reopen(
                  id, config, known.leaderEpoch(), known.healthOf(nodeId) == ReplicaHealth.CORRUPT)
              : directory.openOrCreate(id, config, openingOptions(known, Opening.Tail.KEEP)));
    } catch (CorruptLogException finding) {
      return new Inspection.Damaged(finding);
    }
  }

  private UnservedReplica recordInspection(
      LogDirectory directory, TopicIdPartition id, Inspection inspection, PartitionImage known) {
    long knownEndOffset = 0;
    if (inspection instanceof Inspection.Damaged || mustReopen(id, known)) {
      knownEndOffset = directories.knownEndOffset(id);
    }
    if (inspection instanceof Inspection.Damaged(CorruptLogException finding)
        && finding.condition() == LogCondition.OUTDATED) {
      knownEndOffset = finding.lastOffset() + 1;
    }
    UnservedReplica before = unserved.get(id);
    boolean isOwnDamage =
        !mustReopen(id, known)
            || known.isr().contains(nodeId)
            || (before != null && before.health(known) == ReplicaHealth.CORRUPT);
    UnservedReplica replica =
        new UnservedReplica(
            node,
            directory,
            id,
            inspection,
            Optional.of(known.versionOf(nodeId)).filter(_ -> isOwnDamage),
            Math.max(knownEndOffset, before == null ? 0 : before.knownEndOffset()));
    if (before != null) {
      before.cancel();
    }
    if (inspection.condition() != LogCondition.INTACT
        && inspection.condition() != LogCondition.TORN_TAIL) {
      repaired.remove(id);
    }
    unserved.put(id, replica);
    return replica;
  }

  private RecoveryAction decide(UnservedReplica replica, PartitionImage known, LogConfig config)
      throws IOException {
    ReplicaHealth health =
        isRepaired(replica.id(), known) ? ReplicaHealth.INTACT : replica.health(known);
    Function<OtherLogs, RecoveryAction> table =
        others ->
            RecoveryTable.decide(
                new RecoveryTable.Situation(
                    health,
                    replica.inspection().condition(),
                    reliance(known),
                    others,
                    skipsLostRecords(replica.id())));
    RecoveryAction action = table.apply(OtherLogs.NOT_COMPARED);
    return action == RecoveryAction.COMPARE
        ? table.apply(replica.compare(known, reliance(known), completeCopies(known), config))
        : action;
  }

  private boolean skipsLostRecords(TopicIdPartition id) {
    return node.links().skipsLostRecords() && !holdsClusterState(id);
  }

  /**
   * Whether the cluster rebuilds state of its own from a partition. After a gap, a coordinator or
   * the schema registry would take an older state for the current one, and no client could tell.
   */
  private static boolean holdsClusterState(TopicIdPartition id) {
    return TopicImage.isInternal(id.topic()) || id.topic().equals(SchemasProtection.TOPIC);
  }

  private Reliance reliance(PartitionImage known) {
    if (!known.isInIsrOrElr(nodeId)) {
      return Reliance.NONE;
    }
    return completeCopies(known).isEmpty() ? Reliance.SOLE : Reliance.SHARED;
  }

  /**
   * Returns the other replicas that should have all acknowledged records: the members of the ISR
   * and the ELR that are not marked as damaged.
   */
  private List<Integer> completeCopies(PartitionImage known) {
    return Stream.concat(known.isr().stream(), known.elr().stream())
        .filter(broker -> broker != nodeId && !known.needsRepair(broker))
        .toList();
  }

  private Opening openingOptions(PartitionImage known, Opening.Tail tail) {
    return new Opening(
        tail,
        known.leaderEpoch(),
        reliance(known),
        known.isInIsrOrElr(nodeId) || known.isr().size() == 1);
  }

  private Outcome performAction(
      RecoveryAction action, UnservedReplica replica, PartitionImage known, LogConfig config)
      throws IOException {
    LogDirectory directory = replica.directory();
    TopicIdPartition id = replica.id();
    boolean isNew = replica.recordActionIfChanged(action);
    return switch (action) {
      case SERVE -> serve(((Inspection.Intact) replica.inspection()).log(), known);
      case TRUNCATE ->
          serve(
              directory.openOrCreate(id, config, openingOptions(known, Opening.Tail.TRUNCATE)),
              known);
      case COMPARE -> new Offline(offlineReason(replica, known), true);
      case REPORT_CORRUPTION -> {
        if (isNew) {
          LOG.error(
              "{} is corrupt and offline on this node: {}",
              id.topicPartition(),
              replica.describe());
        }
        reporter.reportCorrupt(id);
        yield new Offline(offlineReason(replica, known), false);
      }
      case REPAIR, SALVAGE -> serve(finishRepair(replica, known, config), known);
      case FETCH_TAIL -> serve(fetchTail(replica, known, config), known);
      case COPY_AGAIN -> serve(copyAgain(replica, known, config), known);
      case STAY_OFFLINE -> {
        String reason = offlineReason(replica, known);
        if (isNew) {
          LOG.warn("{} stays offline, and keeps its files: {}", id.topicPartition(), reason);
        }
        yield new Offline(reason, true);
      }
    };
  }

  private Outcome serve(PartitionLog log, PartitionImage known) {
    TopicIdPartition id = log.id();
    Uuid directory = directories.idOf(directories.of(log));
    Objects.requireNonNull(unserved.remove(id), "it was inspected").cancel();
    if (known.healthOf(nodeId) == ReplicaHealth.INTACT) {
      reporter.reportDirectory(id, directory);
    } else {
      repaired.put(id, known.versionOf(nodeId));
      reporter.reportRepaired(id, directory, known.versionOf(nodeId));
    }
    return new Opened(log);
  }

  private PartitionLog finishRepair(UnservedReplica replica, PartitionImage known, LogConfig config)
      throws IOException {
    boolean isLossAccepted = replica.isLossAccepted(known);
    LogRepair repair = replica.takeRepair();
    PartitionLog log =
        replica.directory().finishRepair(replica.id(), config, repair, isLossAccepted);
    if (repair.lostOffsets().isEmpty()) {
      LOG.info(
          "{} is repaired, and lacks nothing that the other replicas have",
          replica.id().topicPartition());
    } else {
      LOG.warn(
          "{} has lost records. It serves the others, and goes on at offset {}",
          replica.id().topicPartition(),
          log.view().logEndOffset());
    }
    return log;
  }

  private PartitionLog fetchTail(UnservedReplica replica, PartitionImage known, LogConfig config)
      throws IOException {
    PartitionLog log =
        replica
            .directory()
            .openOrCreate(replica.id(), config, openingOptions(known, Opening.Tail.REFETCH));
    LOG.info(
        "{} keeps its records below offset {}, and copies the rest from node {}",
        replica.id().topicPartition(),
        log.view().logEndOffset(),
        known.leader());
    return log;
  }

  private PartitionLog copyAgain(UnservedReplica replica, PartitionImage known, LogConfig config)
      throws IOException {
    Optional<Path> aside =
        replica
            .directory()
            .setCorruptAside(
                replica.id(),
                "The replica was corrupt, and was copied again. %s.".formatted(replica.describe()));
    PartitionLog log = replica.directory().openOrCreate(replica.id(), config);
    LOG.info(
        "{} is copied again from node {}; {}",
        replica.id().topicPartition(),
        known.leader(),
        aside
            .map(path -> "the old files are in " + path)
            .orElse("this directory has no old files of it"));
    return log;
  }

  /**
   * Explains to the operator why a damaged replica is offline and what to do. The command comes
   * before the details, because reports shorten the text.
   */
  private String offlineReason(UnservedReplica replica, PartitionImage known) {
    String command =
        "'barnabas cluster elect-unclean %s:%s'"
            .formatted(replica.id().topic(), replica.id().partition());
    ReplicaHealth health = replica.health(known);
    if (health == ReplicaHealth.LOSS_ACCEPTED) {
      return "it was elected uncleanly, and salvages its records. " + replica.describe();
    } else if (health == ReplicaHealth.INTACT
        && replica.inspection().condition() == LogCondition.AMBIGUOUS_TAIL
        && reliance(known) == Reliance.SHARED) {
      return ("its end may be torn, and not all of the nodes %s have reported their log end"
              + " offsets. %s ends the wait. %s")
          .formatted(completeCopies(known), command, replica.describe());
    } else if (reliance(known) == Reliance.SOLE) {
      boolean goesOn =
          skipsLostRecords(replica.id())
              && replica.inspection().condition() != LogCondition.MISSING;
      String next =
          goesOn
              ? "It recovers by itself unless a node with a replica is down; then %s ends the wait."
              : (holdsClusterState(replica.id()) ? "An internal topic never skips records. " : "")
                  + "%s discards what is unreadable.";
      return "its data is corrupt, and no other replica is known to have all of it. %s %s"
          .formatted(next.formatted(command), replica.describe());
    }
    return "its data is corrupt, and will be copied from the leader: " + replica.describe();
  }

  /**
   * Records and reports corruption that was found in an open log. The next {@link #open} decides
   * how to recover it.
   *
   * @return the reason why the replica is now offline
   */
  public String onCorruptionFound(
      LogDirectory directory,
      TopicIdPartition id,
      CorruptLogException finding,
      PartitionImage known) {
    // This is reported immediately, because the controller elects another leader only after this
    // report.
    reporter.reportCorrupt(id);
    return offlineReason(
        recordInspection(directory, id, new Inspection.Damaged(finding), known), known);
  }

  /**
   * Reports a replica as corrupt if it is known to be damaged. It is for replicas in a failed data
   * directory, which are never opened and so would not be reported otherwise.
   */
  public void reportIfDamaged(TopicIdPartition id) {
    UnservedReplica replica = unserved.get(id);
    if (replica != null && replica.summary().filter(log -> !log.isDamaged()).isEmpty()) {
      reporter.reportCorrupt(id);
    }
  }

  private boolean isRepaired(TopicIdPartition id, PartitionImage known) {
    ReplicaVersion version = repaired.get(id);
    return version != null && known.isCurrent(nodeId, version);
  }

  /**
   * Whether the metadata lists this node's replica as damaged and the node has not repaired it
   * since, so that it must be closed and recovered.
   */
  public boolean mustReopen(TopicIdPartition id, PartitionImage known) {
    return known.healthOf(nodeId) != ReplicaHealth.INTACT && !isRepaired(id, known);
  }

  /**
   * Returns a summary of the log of a replica that is not served, for other nodes' comparisons. Any
   * thread may call this.
   */
  public Optional<ReplicaLog> summary(TopicIdPartition id) {
    return Optional.ofNullable(unserved.get(id)).flatMap(UnservedReplica::summary);
  }

  /**
   * Cancels the recovery of a replica that was deleted or has left its data directory, and forgets
   * its state.
   */
  public void forgetReplica(TopicIdPartition id) {
    Optional.ofNullable(unserved.remove(id)).ifPresent(UnservedReplica::cancel);
    repaired.remove(id);
  }

  /**
   * Cancels all comparisons and repairs, and stops their threads. No log may be opened afterwards.
   */
  public void stop() {
    unserved.values().forEach(UnservedReplica::cancel);
    node.workers().stop();
  }
}
