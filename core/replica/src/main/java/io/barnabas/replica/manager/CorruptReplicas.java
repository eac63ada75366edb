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
 * Handles replicas on this node whose data was found damaged. Thread-safe, except for two calls
 * about one replica at a time.
 *
 * <ol>
 *   <li>The replica is out of service at once, and this node reports the damage. From then on the
 *       image has the replica as {@linkplain PartitionImage#LOST lost}: out of sync and without
 *       leadership.
 *   <li>As soon as another replica leads, the damaged files are set aside. The replica begins again
 *       without files, reports that, and copies all records from the leader. If only its end may be
 *       torn, it keeps the records before that.
 *   <li>If the replica was the only one in sync, the operator must decide: put back good files and
 *       start the node, which checks them all before it reports success; or let another replica
 *       lead.
 * </ol>
 *
 * <p>Before all that, {@link TornTails} separates damage from records that a power loss took from
 * all replicas.
 */
final class CorruptReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(CorruptReplicas.class);

  private static final String STUCK =
      "its data is damaged, and no other replica is known to have all of it";

  /** The state of a damaged replica since this start of the node. */
  private enum State {
    /** The replica waits until the cluster metadata has the damage and another leader. */
    WAITS,
    /** No other replica can lead, and its own files are damaged. Only the operator can help. */
    STUCK,
    /**
     * The replica has begun again, or its files are good again, and this node has reported that.
     */
    SOUND
  }

  private final int nodeId;
  private final LogDirectories directories;
  private final DirectoryReporter directoryReporter;
  private final TornTails tornEnds;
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
    tornEnds = new TornTails(others);
  }

  /** Forgets a replica that has left this node. */
  void left(TopicIdPartition id) {
    states.remove(id);
    goodUntilTorn.remove(id);
    tornEnds.settled(id);
  }

  /** The readable end of a log that may be torn or damaged. For any thread. */
  Optional<EpochEnd> tornEnd(TopicIdPartition id) {
    return tornEnds.endOf(id);
  }

  /**
   * Handles newly found damage.
   *
   * @param known the partition in the cluster metadata
   * @return the reason why the replica is offline
   */
  String found(TopicIdPartition id, CorruptLogException damage, Optional<PartitionImage> known) {
    LOG.error(
        "{} is damaged and out of service here: {}", id.topicPartition(), damage.getMessage());
    tornEnds.settled(id);
    if (damage.tornEnd().isPresent()) {
      goodUntilTorn.add(id);
    } else {
      goodUntilTorn.remove(id);
    }
    states.put(id, State.WAITS);
    directoryReporter.damaged(id);
    return known.filter(this::isAlone).isPresent()
        ? stuck(id)
        : waits(id, String.valueOf(damage.getMessage()));
  }

  private String waits(TopicIdPartition id, String why) {
    states.put(id, State.WAITS);
    return "its data is damaged, and will be copied from the leader: " + why;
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
        "{} stays offline: no other replica is known to have all of its records. Put its files back"
            + " from a copy and start the node again; or start it as it is, which gives up what"
            + " follows the damage if that was not noted as forced; or give up what follows it in"
            + " any case: stop the node, remove the partition's line from"
            + " recovery-point-offset-checkpoint and the last one (and count down by two), and"
            + " start it again; or have another replica lead by an unclean election, which loses"
            + " what that one lacks",
        id.topicPartition());
    return STUCK;
  }

  /**
   * Whether an open replica must be opened again, because the metadata has it as damaged and this
   * node has not repaired it.
   */
  boolean mustReopen(TopicIdPartition id, PartitionImage known) {
    return known.isLost(nodeId) && states.get(id) != State.SOUND;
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
   * @param reason the reason for that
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
      if (known.isLost(nodeId) && state != State.SOUND) {
        return openLost(directory, id, known, config);
      }
      if (state == State.WAITS || state == State.STUCK) {
        // The metadata lacks the damage: not yet there, or gone with a move away and back.
        directoryReporter.damaged(id);
        return Opened.not("its data is damaged");
      }
      Optional<CorruptLogException> doubt = tornEnds.damageOf(id);
      return doubt.isPresent()
          ? settle(directory, id, known, config, doubt.get())
          : opened(id, directory.openOrCreate(id, config, !copies(known).isEmpty()));
    } catch (CorruptLogException e) {
      if (e.tornEnd().isPresent() && ReplicaLocations.isReliedOn(known, nodeId)) {
        tornEnds.found(id, e, e.tornEnd().get());
        return open(directory, id, known, config);
      }
      return Opened.not(found(id, e, Optional.of(known)));
    }
  }

  private Opened opened(TopicIdPartition id, PartitionLog log) {
    tornEnds.settled(id);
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
    return switch (tornEnds.judge(id, copies)) {
      case OPEN ->
          new Opened(
              Optional.empty(),
              "its end may be torn, and not all of the nodes %s have reported how much they have"
                  .formatted(copies),
              true);
      case TORN -> opened(id, directory.openOrCreate(id, config, false));
      case DAMAGED -> Opened.not(found(id, doubt, Optional.of(known)));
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
            "{} is damaged before its torn end, too: {}", id.topicPartition(), e.getMessage());
      }
    }
    Optional<Path> aside = directory.setDamagedAside(id);
    PartitionLog log = directory.openOrCreate(id, config);
    LOG.info(
        "{} is copied anew from node {}; {}",
        id.topicPartition(),
        known.leader(),
        aside
            .map(path -> "the damaged files are in " + path)
            .orElse("this directory has no old files of it"));
    return sound(id, log);
  }

  /** Opens the only in-sync replica after damage: the operator may have repaired its files. */
  private Opened reopen(LogDirectory directory, TopicIdPartition id, LogConfig config)
      throws IOException {
    State state = states.get(id);
    if (state != null) {
      return Opened.not(state == State.STUCK ? STUCK : stuck(id));
    }
    try {
      PartitionLog log = directory.reopenIfSound(id, config);
      LOG.warn(
          "{} was damaged and can be read again. If records had to be cut off, an earlier line says"
              + " so",
          id.topicPartition());
      return sound(id, log);
    } catch (CorruptLogException e) {
      LOG.error("{} is still damaged: {}", id.topicPartition(), e.getMessage());
      return Opened.not(stuck(id));
    }
  }

  private Opened sound(TopicIdPartition id, PartitionLog log) {
    states.put(id, State.SOUND);
    return opened(id, log);
  }
}
