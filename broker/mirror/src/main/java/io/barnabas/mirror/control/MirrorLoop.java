package io.barnabas.mirror.control;

import io.barnabas.metadata.MirrorStatus;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.mirror.source.SourceMetadata;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The active controller's loop for one mirror. Each round compares the source, the local partition
 * leaders and the metadata image, so a new active controller needs only the metadata. Runs on one
 * thread.
 */
final class MirrorLoop {
  private static final Logger LOG = LoggerFactory.getLogger(MirrorLoop.class);
  private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long PROMOTING_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The interval between the rounds that also copy settings, ACLs and quotas, and check users. */
  private static final long FULL_ROUND_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * The minimum pause between rounds, which lets the partition leaders act on a change before they
   * are queried.
   */
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final TargetCluster target;
  private final SourceCluster source;
  private final StatusNotes notes;
  private final TopicFollower topics;
  private final GroupFollower groups;
  private final GroupSettingsFollower groupSettings;
  private final OffsetCheckpoints checkpoints;
  private final ForcedOffsets forcedOffsets;
  private final AccessFollower access;
  private final Promoter promoter;
  private final OwnCommits commits;
  private final CopyFindings findings;
  private long sourceDueNanos;
  private long fullRoundDueNanos;

  /** Whether this round has copied all that topics need before they become writable. */
  private boolean isComplete;

  private boolean isSourceUsable = true;

  MirrorLoop(TargetCluster target, GroupMemory memory) {
    commits = memory.commits();
    findings = new CopyFindings(target);
    this.target = target;
    source = new SourceCluster(target);
    notes = new StatusNotes(target, MirrorLoop::isRenewedInEachRound);
    topics = new TopicFollower(target, source);
    LocalGroups local = new LocalGroups(target, commits);
    checkpoints = new OffsetCheckpoints(target, source, memory.history());
    forcedOffsets = new ForcedOffsets(target, local, memory.history());
    groups = new GroupFollower(target, source, local, commits, checkpoints);
    groupSettings = new GroupSettingsFollower(target, source, local);
    access = new AccessFollower(target, source);
    promoter = new Promoter(target, source);
    sourceDueNanos = target.nowNanos();
    fullRoundDueNanos = sourceDueNanos;
  }

  private static boolean isRenewedInEachRound(Note note) {
    return ForcedOffsets.isPreview(note)
        || GroupSettingsFollower.isAboutGroupSettings(note)
        || note.sentence().startsWith(MirrorStatus.COMMITTED_HERE);
  }

  void run() {
    String name = target.mirror().name();
    TaskStatus status = target.node().world().tasks().of(MirrorDeclarations.MIRRORS);
    while (target.signal().sleepUnlessClosed(MIN_PAUSE_NANOS)) {
      try {
        runRound();
        notes.store();
        status.succeeded(name);
      } catch (IOException e) {
        if (!target.signal().isClosed()) {
          status.failed(name, "Its status cannot be stored: " + e.getMessage());
          LOG.warn("Mirror {} could not store its status: {}", name, e.getMessage());
        }
      } catch (RuntimeException e) {
        LOG.error("A defect in the loop of mirror {}; it retries in 30 s", name, e);
        status.failed(name, e.toString());
        boolean _ = target.signal().sleepUnlessClosed(FULL_ROUND_NANOS);
      }
      target.signal().pause(promoter.hasWork() ? PROMOTING_ROUND_NANOS : ROUND_NANOS);
    }
    status.markNotDue(name);
    notes.clearFailureReports();
  }

  private void runRound() throws IOException {
    LeaderReports leaders = LeaderReports.queryLeaders(target);
    isComplete = false;
    if (target.mirror().isPaused()) {
      notes.clearFailureReports();
    } else if (target.nowNanos() - sourceDueNanos >= 0) {
      isSourceUsable = notes.runStep(Kind.SOURCE, _ -> copyFromSource(source.metadata(), leaders));
      // The timeouts of a dead source must not hold up every round of a forced promotion.
      sourceDueNanos = target.nowNanos() + (isSourceUsable ? 0 : ROUND_NANOS);
    }
    List<Note> tombstones = findings.missedTombstones(leaders);
    notes.setLastingNotes(
        Kind.TOPIC,
        Stream.concat(tombstones.stream(), topics.retentionDifferenceNotes().stream()).toList());
    checkpoints.markReachedCheckpoints(leaders);
    Optional<String> offsetsObstacle = forcedOffsets.rewindGroupOffsets(leaders);
    notes.setLastingNotes(
        Kind.GROUP,
        Stream.of(forcedOffsets.notes(), commits.notes(), groupSettings.notes())
            .flatMap(List::stream)
            .toList());
    // A topic must not become writable before the notes on it can be read.
    notes.store();
    var round =
        new Promoter.Round(
            isSourceUsable && !target.mirror().isPaused(),
            isComplete,
            tombstones,
            topics::obstacle);
    notes.runStep(
        Kind.PROMOTION,
        waits -> {
          promoter.advanceForced(leaders, offsetsObstacle, waits);
          promoter.advancePlanned(leaders, round, waits);
        });
    findings.storeEmptyPartitions(leaders);
    findings.storeGaps(leaders);
    checkpoints.store();
  }

  private void copyFromSource(SourceMetadata metadata, LeaderReports leaders) throws IOException {
    boolean isFinal = promoter.hasSealedTopic(leaders);
    boolean isFull = isFinal || target.nowNanos() - fullRoundDueNanos >= 0;
    Set<String> before = access.readOnlyTopics();
    boolean hasAll =
        notes.runStep(Kind.TOPIC, each -> topics.copyTopics(metadata, leaders, isFull, each));
    if (isFull) {
      fullRoundDueNanos = target.nowNanos() + FULL_ROUND_NANOS;
      hasAll &=
          notes.runStep(
              Kind.SETTING,
              each -> {
                topics.reportLeftOutSettings(each);
                groupSettings.copyGroupSettings();
              });
      hasAll &= notes.runStep(Kind.ACL, access::copyAcls);
      notes.runStep(Kind.QUOTA, access::copyQuotas);
      notes.runStep(Kind.USER, access::reportMissingUsers);
    } else if (!before.containsAll(access.readOnlyTopics())) {
      // A new topic is readable at once, so its ACLs must not wait for the next full round.
      notes.runStep(Kind.ACL, access::copyAcls);
    }
    // After a failed step, the client knows no brokers until it has new metadata.
    hasAll &=
        notes.runStep(
            Kind.GROUP,
            each ->
                groups.copyGroupOffsets(
                    isFull ? source.metadata() : metadata, leaders, isFinal, each));
    // Read outside the step, whose failure would look like a late write.
    notes.runStep(Kind.LATE_WRITE, promoter.findLateWritesAtSource(metadata)::forEach);
    isComplete = isFinal && hasAll;
  }
}
