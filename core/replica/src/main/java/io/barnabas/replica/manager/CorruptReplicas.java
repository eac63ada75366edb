package io.barnabas.replica.manager;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.recovery.Opening;
import io.barnabas.log.recovery.Opening.Tail;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.partition.PartitionChange;
import io.barnabas.replica.link.DirectoryReporter;
import io.barnabas.replica.link.LogEnds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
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
 *   <li>As soon as another replica serves as the leader, the corrupt files are set aside. The
 *       replica begins again without files, reports that, and copies all records from the leader.
 *       If only its end may be torn, it keeps the records before that.
 *   <li>If no other replica has all records, the operator must decide: put back good files and
 *       start the node, which checks them all before it reports success; or ask for an unclean
 *       election. If that elects this replica, it goes on with the records that it can read, and
 *       the others are lost.
 * </ol>
 *
 * <p>Before all that, {@link TornTails} separates corruption from records that a power loss took
 * from all replicas.
 */
final class CorruptReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(CorruptReplicas.class);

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

  /**
   * What this start of the node knows of a corrupt replica.
   *
   * @param cause empty if only the cluster metadata says that the replica is lost
   * @param isRecorded whether an image has had the replica as lost
   * @param leaderEpoch of the partition when this was noted
   */
  private record Damage(
      State state, Optional<CorruptLogException> cause, boolean isRecorded, int leaderEpoch) {
    String why() {
      return cause
          .map(Throwable::getMessage)
          .orElse(
              "An earlier start of the node found that, or a corrupt leader has given up records");
    }
  }

  /** A request to the leader of an epoch for its log end offset. */
  private record Asked(int leaderEpoch, CompletableFuture<LogEnds.Response> response) {
    boolean isServed() {
      return response.state() == Future.State.SUCCESS
          && response.resultNow() instanceof LogEnds.Whole;
    }
  }

  private final int nodeId;
  private final LogEnds others;
  private final LogDirectories directories;
  private final DirectoryReporter directoryReporter;
  private final TornTails tornTails;
  private final Map<TopicIdPartition, Damage> damages = new ConcurrentHashMap<>();
  private final Map<TopicIdPartition, Asked> pendingQueries = new ConcurrentHashMap<>();

  CorruptReplicas(
      int nodeId, LogDirectories directories, DirectoryReporter directoryReporter, LogEnds others) {
    this.nodeId = nodeId;
    this.directories = directories;
    this.directoryReporter = directoryReporter;
    this.others = others;
    tornTails = new TornTails(others);
  }

  void left(TopicIdPartition id) {
    damages.remove(id);
    pendingQueries.remove(id);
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
    int leaderEpoch = known.map(PartitionImage::leaderEpoch).orElse(0);
    Damage damage = new Damage(State.WAITS, Optional.of(corruption), false, leaderEpoch);
    damages.put(id, damage);
    directoryReporter.corrupt(id);
    return known.filter(this::isAlone).isPresent() ? stuck(id, damage) : reason(id, damage);
  }

  private static String reason(TopicIdPartition id, Damage damage) {
    if (damage.state() == State.WAITS) {
      return "its data is corrupt, and will be copied from the leader: " + damage.why();
    }
    // The command comes first, because reports shorten the text.
    return ("its data is corrupt, and no other replica is known to have all of it. 'barnabas"
            + " cluster elect-unclean %s:%s' accepts the loss. %s")
        .formatted(id.topic(), id.partition(), damage.why());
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

  private String stuck(TopicIdPartition id, Damage before) {
    Damage damage =
        new Damage(State.STUCK, before.cause(), before.isRecorded(), before.leaderEpoch());
    damages.put(id, damage);
    if (before.state() != State.STUCK) {
      LOG.error(
          "{} stays offline, and keeps its files: no other replica is known to have all of its"
              + " records. If you have the newest files, put them back and restart the node."
              + " Otherwise put back what you have, and accept the loss of the rest with 'barnabas"
              + " cluster elect-unclean {}:{}'",
          id.topicPartition(),
          id.topic(),
          id.partition());
    }
    return reason(id, damage);
  }

  /** The damage of a replica that has not been repaired. */
  private Optional<Damage> unrepaired(TopicIdPartition id) {
    return Optional.ofNullable(damages.get(id)).filter(each -> each.state() != State.INTACT);
  }

  private boolean isRepaired(TopicIdPartition id, PartitionImage known) {
    return current(id, known).filter(each -> each.state() == State.INTACT).isPresent();
  }

  private Optional<Damage> current(TopicIdPartition id, PartitionImage known) {
    return Optional.ofNullable(damages.get(id))
        .filter(each -> !PartitionChange.isLostSince(known, nodeId, each.leaderEpoch()));
  }

  /** Reports a corrupt replica again if the metadata does not have it as such. */
  void repeatReport(TopicIdPartition id) {
    if (unrepaired(id).isPresent()) {
      directoryReporter.corrupt(id);
    }
  }

  /**
   * Whether an open replica must be opened again, because the metadata has it as corrupt and this
   * node has not repaired it.
   */
  boolean mustReopen(TopicIdPartition id, PartitionImage known) {
    return known.isLost(nodeId) && !isRepaired(id, known);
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
    Optional<Damage> damage = unrepaired(id);
    try {
      if (mustReopen(id, known)) {
        return openLost(directory, id, known, config);
      }
      if (damage.isPresent() && damage.get().isRecorded() && isLossAccepted(known)) {
        return acceptLoss(directory, id, known, config);
      }
      if (damage.isPresent()) {
        // The metadata lacks the corruption: not yet there, or gone with a move away and back.
        directoryReporter.corrupt(id);
        return Opened.not(reason(id, damage.get()));
      }
      if (mayAwaitSalvage(known)) {
        return opened(id, directory.reopenIfIntact(id, config, known.leaderEpoch()));
      }
      Optional<CorruptLogException> doubt = tornTails.corruptionOf(id);
      Tail tail = copies(known).isEmpty() ? Tail.TRUNCATE : Tail.REFUSE;
      return doubt.isPresent()
          ? settle(directory, id, known, config, doubt.get())
          : opened(id, directory.openOrCreate(id, config, opening(known, tail)));
    } catch (CorruptLogException e) {
      if (e.tornEnd().isPresent()
          && ReplicaLocations.isReliedOn(known, nodeId)
          && !mayAwaitSalvage(known)) {
        tornTails.found(id, e, e.tornEnd().get());
        return open(directory, id, known, config);
      }
      return Opened.not(found(id, e, Optional.of(known)));
    }
  }

  private Opening opening(PartitionImage known, Tail tail) {
    boolean isReliedOn = ReplicaLocations.isReliedOn(known, nodeId);
    return new Opening(
        tail, known.leaderEpoch(), isReliedOn, isReliedOn || known.isr().size() == 1);
  }

  /**
   * Whether an unclean election has chosen this replica although it was lost. That takes its
   * directory out of the metadata, which no report of this node does.
   */
  private boolean isLossAccepted(PartitionImage known) {
    return known.leader() == nodeId && known.directoryOf(nodeId).equals(PartitionImage.UNASSIGNED);
  }

  /**
   * Whether the node may have stopped between such an election and the salvage. The others give up
   * their files once this replica serves, so it must first prove that they can copy all of it.
   */
  private boolean mayAwaitSalvage(PartitionImage known) {
    return known.directoryOf(nodeId).equals(PartitionImage.UNASSIGNED)
        && isAlone(known)
        && known.replicas().stream().anyMatch(known::isLost);
  }

  private Opened acceptLoss(
      LogDirectory directory, TopicIdPartition id, PartitionImage known, LogConfig config)
      throws IOException {
    PartitionLog log =
        directory.acceptLoss(id, config, known.leaderEpoch(), directories.knownEndOffset(id));
    LOG.warn(
        "{} was elected uncleanly. It has the records that can be read, and goes on at offset {}",
        id.topicPartition(),
        log.view().logEndOffset());
    return sound(id, known, log);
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
      case TORN -> opened(id, directory.openOrCreate(id, config, opening(known, Tail.TRUNCATE)));
      case CORRUPT -> Opened.not(found(id, doubt, Optional.of(known)));
    };
  }

  private Opened openLost(
      LogDirectory directory, TopicIdPartition id, PartitionImage known, LogConfig config)
      throws IOException {
    Optional<CorruptLogException> cause = current(id, known).flatMap(Damage::cause);
    if (known.isr().contains(nodeId) && cause.isEmpty()) {
      return reopen(directory, id, known, config);
    }
    State state = unrepaired(id).map(Damage::state).orElse(State.WAITS);
    if (known.isr().contains(nodeId)) {
      return Opened.not(stuck(id, new Damage(state, cause, true, known.leaderEpoch())));
    }
    Damage damage = new Damage(State.WAITS, cause, true, known.leaderEpoch());
    damages.put(id, damage);
    if (known.leader() == PartitionImage.NO_LEADER) {
      return Opened.not(reason(id, damage));
    }
    if (!isServed(id, known)) {
      return new Opened(Optional.empty(), reason(id, damage), true);
    }
    if (cause.filter(CorruptLogException::hasIntactBeginning).isPresent()) {
      try {
        PartitionLog log = directory.openOrCreate(id, config, opening(known, Tail.REFETCH));
        LOG.info(
            "{} keeps its records below offset {}, and copies the rest from node {}",
            id.topicPartition(),
            log.view().logEndOffset(),
            known.leader());
        return sound(id, known, log);
      } catch (CorruptLogException e) {
        LOG.error(
            "{} is corrupt before its torn end, too: {}", id.topicPartition(), e.getMessage());
      }
    }
    Optional<Path> aside =
        directory.setCorruptAside(
            id, "The replica was corrupt, and was copied again. %s.".formatted(damage.why()));
    PartitionLog log = directory.openOrCreate(id, config);
    LOG.info(
        "{} is copied again from node {}; {}",
        id.topicPartition(),
        known.leader(),
        aside
            .map(path -> "the corrupt files are in " + path)
            .orElse("this directory has no old files of it"));
    return sound(id, known, log);
  }

  /**
   * Whether the leader has responded that it serves the partition; asks it otherwise. It may yet
   * find its own files corrupt, and an empty replica here would then win an unclean election.
   */
  private boolean isServed(TopicIdPartition id, PartitionImage known) {
    Asked asked = pendingQueries.get(id);
    if (asked == null
        || asked.leaderEpoch() != known.leaderEpoch()
        || (asked.response().isDone() && !asked.isServed())) {
      asked = new Asked(known.leaderEpoch(), others.ask(known.leader(), id));
      pendingQueries.put(id, asked);
    }
    return asked.isServed();
  }

  /** Opens the only in-sync replica after corruption: the operator may have repaired its files. */
  private Opened reopen(
      LogDirectory directory, TopicIdPartition id, PartitionImage known, LogConfig config)
      throws IOException {
    try {
      PartitionLog log = directory.reopenIfIntact(id, config, known.leaderEpoch());
      LOG.warn("{} was corrupt and can be read again", id.topicPartition());
      return sound(id, known, log);
    } catch (CorruptLogException e) {
      LOG.error("{} is still corrupt: {}", id.topicPartition(), e.getMessage());
      return Opened.not(
          stuck(id, new Damage(State.WAITS, Optional.of(e), true, known.leaderEpoch())));
    }
  }

  private Opened sound(TopicIdPartition id, PartitionImage known, PartitionLog log) {
    pendingQueries.remove(id);
    damages.put(id, new Damage(State.INTACT, Optional.empty(), false, known.leaderEpoch()));
    tornTails.settled(id);
    directoryReporter.repaired(id, directories.idOf(directories.of(log)), known.leaderEpoch());
    return Opened.of(log);
  }
}
