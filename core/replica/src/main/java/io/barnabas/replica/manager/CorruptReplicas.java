package io.barnabas.replica.manager;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.link.DirectoryReporter;
import io.barnabas.replica.link.LogEnds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles replicas on this node whose data was found corrupt. Thread-safe, except for two calls
 * about one replica at a time.
 *
 * <ol>
 *   <li>The replica is out of service at once, and this node reports the corruption. From then on
 *       the image has the replica as {@linkplain PartitionImage#LOST lost}: out of sync and without
 *       leadership.
 *   <li>As soon as another replica leads, the corrupt files are set aside. The replica begins again
 *       without files, reports that, and copies all records from the leader. If only its end may be
 *       torn, it keeps the records before that.
 *   <li>If the replica was the only one in sync, the operator must decide: put back good files and
 *       start the node, which checks them all before it reports success; or let another replica
 *       lead.
 * </ol>
 *
 * <p>Before all that, {@link TornTails} separates corruption from records that a power loss took
 * from all replicas.
 */
final class CorruptReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(CorruptReplicas.class);

  private static final String STUCK =
      "its data is corrupt, and no other replica is known to have all of it";

  /** The state of a corrupt replica since this start of the node. */
  private enum State {
    /** The replica waits until the cluster metadata has the corruption and another leader. */
    WAITS,
    /** No other replica can lead, and its own files are corrupt. Only the operator can help. */
    STUCK,
    /**
     * The replica has begun again, or its files are good again, and this node has reported that.
     */
    INTACT
  }

  private final int nodeId;
  private final LogDirectories directories;
  private final DirectoryReporter directoryReporter;
  private final TornTails tornTails;
  private final Map<TopicIdPartition, State> states = new ConcurrentHashMap<>();

  /**
   * Replicas with records behind a torn end that other replicas still have. Their records before
   * that end are good.
   */
  private final Set<TopicIdPartition> goodUntilTorn = ConcurrentHashMap.newKeySet();

  CorruptReplicas(
      int nodeId, LogDirectories directories, DirectoryReporter directoryReporter, LogEnds others) {
    this.nodeId = nodeId;
    this.directories = directories;
    this.directoryReporter = directoryReporter;
    tornTails = new TornTails(others);
  }

  void left(TopicIdPartition id) {
    states.remove(id);
    goodUntilTorn.remove(id);
    tornTails.settled(id);
  }

  /** The readable end of a log that may be torn or corrupt. For any thread. */
  Optional<EpochEnd> tornEnd(TopicIdPartition id) {
    return tornTails.endOf(id);
  }

  /**
   * Handles newly found corruption.
   *
   * @param known the partition in the cluster metadata
   * @return the reason why the replica is offline
   */
  String found(
      TopicIdPartition id, CorruptLogException corruption, Optional<PartitionImage> known) {
    LOG.error(
        "{} is corrupt and offline on this node: {}", id.topicPartition(), corruption.getMessage());
    tornTails.settled(id);
    if (corruption.tornEnd().isPresent()) {
      goodUntilTorn.add(id);
    } else {
      goodUntilTorn.remove(id);
    }
    states.put(id, State.WAITS);
    directoryReporter.corrupt(id);
    return known.filter(this::isAlone).isPresent()
        ? stuck(id)
        : waits(id, String.valueOf(corruption.getMessage()));
  }

  private String waits(TopicIdPartition id, String why) {
    states.put(id, State.WAITS);
    return "its data is corrupt, and will be copied from the leader: " + why;
  }

  private boolean isAlone(PartitionImage known) {
    return known.isr().contains(nodeId) && known.isr().size() == 1 && known.elr().isEmpty();
  }

  /** The other replicas that are known to have all acknowledged records. */
  private List<Integer> copies(PartitionImage known) {
    return Stream.concat(known.isr().stream(), known.elr().stream())
        .filter(id -> id != nodeId && !known.isLost(id))
        .toList();
  }

  private String stuck(TopicIdPartition id) {
    states.put(id, State.STUCK);
    LOG.error(
        "{} stays offline: no other replica is known to have all of its records. Restore its"
            + " files from a backup and restart the node; or restart it as it is, which"
            + " truncates the log at the corrupt batch if that is above the recovery point;"
            + " or truncate there in any case: stop the node, remove the partition's line and"
            + " the last line from recovery-point-offset-checkpoint, lower its entry count by"
            + " two, and start the node; or run an unclean election, which loses the records"
            + " that the new leader lacks",
        id.topicPartition());
    return STUCK;
  }

  /**
   * Whether an open replica must be opened again, because the metadata has it as corrupt and this
   * node has not repaired it.
   */
  boolean mustReopen(TopicIdPartition id, PartitionImage known) {
    return known.isLost(nodeId) && states.get(id) != State.INTACT;
  }

  /**
   * Reports the directory of an open replica, and returns true, if the metadata has another one. A
   * replica that was moved away and back has kept its files, but the controller has placed it anew.
   */
  boolean reportPlace(TopicIdPartition id, PartitionImage known, LogDirectory directory) {
    Uuid said = known.directoryOf(nodeId);
    Uuid actual = directories.idOf(directory);
    if (said.equals(actual) || said.equals(PartitionImage.UNASSIGNED) || known.isLost(nodeId)) {
      return false;
    }
    directoryReporter.isIn(id, actual);
    return true;
  }

  /**
   * The result of opening a log.
   *
   * @param log empty if the log must stay closed
   * @param again whether to try again soon, even without a change of the metadata
   */
  record Opened(Optional<PartitionLog> log, String reason, boolean again) {
    private static Opened of(PartitionLog log) {
      return new Opened(Optional.of(log), "", false);
    }

    private static Opened not(String reason) {
      return new Opened(Optional.empty(), reason, false);
    }
  }

  /** Opens a log if that is allowed. Creates it if it does not exist. */
  Opened open(LogDirectory directory, TopicIdPartition id, PartitionImage known, LogConfig config)
      throws IOException {
    State state = states.get(id);
    try {
      if (known.isLost(nodeId) && state != State.INTACT) {
        return openLost(directory, id, known, config);
      }
      if (state == State.WAITS || state == State.STUCK) {
        // The metadata lacks the corruption: not yet there, or gone with a move away and back.
        directoryReporter.corrupt(id);
        return Opened.not("its data is corrupt");
      }
      Optional<CorruptLogException> doubt = tornTails.corruptionOf(id);
      return doubt.isPresent()
          ? settle(directory, id, known, config, doubt.get())
          : opened(id, directory.openOrCreate(id, config, !copies(known).isEmpty()));
    } catch (CorruptLogException e) {
      if (e.tornEnd().isPresent() && ReplicaLocations.isReliedOn(known, nodeId)) {
        tornTails.found(id, e, e.tornEnd().get());
        return open(directory, id, known, config);
      }
      return Opened.not(found(id, e, Optional.of(known)));
    }
  }

  private Opened opened(TopicIdPartition id, PartitionLog log) {
    tornTails.settled(id);
    directoryReporter.isIn(id, directories.idOf(directories.of(log)));
    return Opened.of(log);
  }

  /** Opens a log with a possibly torn end if no other replica has more of it. */
  private Opened settle(
      LogDirectory directory,
      TopicIdPartition id,
      PartitionImage known,
      LogConfig config,
      CorruptLogException doubt)
      throws IOException {
    List<Integer> copies = copies(known);
    return switch (tornTails.judge(id, copies)) {
      case OPEN ->
          new Opened(
              Optional.empty(),
              "its end may be torn, and not all of the nodes %s have reported their log end offsets"
                  .formatted(copies),
              true);
      case TORN -> opened(id, directory.openOrCreate(id, config, false));
      case CORRUPT -> Opened.not(found(id, doubt, Optional.of(known)));
    };
  }

  private Opened openLost(
      LogDirectory directory, TopicIdPartition id, PartitionImage known, LogConfig config)
      throws IOException {
    if (known.isr().contains(nodeId)) {
      return reopen(directory, id, config);
    }
    if (known.leader() == PartitionImage.NO_LEADER) {
      return Opened.not(waits(id, "it has no leader at present"));
    }
    if (goodUntilTorn.remove(id)) {
      try {
        PartitionLog log = directory.openOrCreate(id, config, false);
        LOG.info(
            "{} keeps its records below offset {}, and copies the rest from node {}",
            id.topicPartition(),
            log.view().logEndOffset(),
            known.leader());
        return sound(id, log);
      } catch (CorruptLogException e) {
        LOG.error(
            "{} is corrupt before its torn end, too: {}", id.topicPartition(), e.getMessage());
      }
    }
    Optional<Path> aside = directory.setCorruptAside(id);
    PartitionLog log = directory.openOrCreate(id, config);
    LOG.info(
        "{} is copied again from node {}; {}",
        id.topicPartition(),
        known.leader(),
        aside
            .map(path -> "the corrupt files are in " + path)
            .orElse("this directory has no old files of it"));
    return sound(id, log);
  }

  /** Opens the only in-sync replica after corruption: the operator may have repaired its files. */
  private Opened reopen(LogDirectory directory, TopicIdPartition id, LogConfig config)
      throws IOException {
    State state = states.get(id);
    if (state != null) {
      return Opened.not(state == State.STUCK ? STUCK : stuck(id));
    }
    try {
      PartitionLog log = directory.reopenIfIntact(id, config);
      LOG.warn(
          "{} was corrupt and can be read again. If it had to be truncated, an earlier line"
              + " says so",
          id.topicPartition());
      return sound(id, log);
    } catch (CorruptLogException e) {
      LOG.error("{} is still corrupt: {}", id.topicPartition(), e.getMessage());
      return Opened.not(stuck(id));
    }
  }

  private Opened sound(TopicIdPartition id, PartitionLog log) {
    states.put(id, State.INTACT);
    return opened(id, log);
  }
}
