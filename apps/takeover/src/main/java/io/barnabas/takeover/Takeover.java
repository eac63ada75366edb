package io.barnabas.takeover;

import io.barnabas.control.identity.TakeoverStage;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.takeover.directory.DirectoryLocks;
import io.barnabas.takeover.directory.DirectorySwap;
import io.barnabas.takeover.directory.KafkaDirectory;
import io.barnabas.takeover.directory.NodeBuilder;
import io.barnabas.takeover.directory.NodeIdentities;
import io.barnabas.takeover.directory.NodeSurvey;
import io.barnabas.takeover.directory.NodeSurvey.Content;
import io.barnabas.takeover.directory.NodeSurvey.Missing;
import io.barnabas.takeover.directory.NodeSurvey.Surveyed;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.takeover.plan.Plan;
import io.barnabas.takeover.plan.Planner;
import io.barnabas.takeover.plan.QuorumCheck;
import io.barnabas.takeover.source.KafkaIdentity;
import io.barnabas.takeover.source.KafkaMetadata;
import io.barnabas.takeover.source.KraftCopies;
import io.barnabas.takeover.source.ZooKeeperMetadata;
import io.barnabas.world.Disk;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks, plans or applies the takeover of one node from Kafka. Every step finds all obstacles
 * before it changes anything. The message of an {@link IOException} is meant for the operator. An
 * instance runs one step, on a platform thread.
 */
public final class Takeover {
  /** The disk space to allow for the small files of one replica, rounded up to whole blocks. */
  private static final long FOLDER_BYTES = 16 << 10;

  /** The disk space to allow in each data directory for the journal and the metadata. */
  private static final long SPARE_BYTES = 128 << 20;

  /**
   * The directories from which Kafka's metadata is read. A KRaft node's own copy is used without
   * being listed.
   *
   * @param controllers the metadata directories of other KRaft nodes
   * @param zooKeepers the directories of ZooKeeper's servers
   */
  public record Sources(List<Path> controllers, List<Path> zooKeepers) {}

  /** The result of planning a takeover. The plan is empty if the outcome has an obstacle. */
  public record Planned(Outcome outcome, Optional<Plan> plan) {}

  private final World world;
  private final Disk disk;
  private final NodeFile file;
  private final Findings findings;

  public Takeover(World world, NodeFile file) {
    this(world, file, new Findings());
  }

  /**
   * Creates a takeover step that includes findings of the caller. An obstacle among these also
   * stops the step.
   */
  public Takeover(World world, NodeFile file, Findings findings) {
    this.world = world;
    this.file = file;
    this.findings = findings;
    disk = world.disk();
    file.refusals().forEach(findings::obstacle);
  }

  /**
   * Reports whether this node can be taken over, without changing anything. Kafka may be running,
   * and one copy of its metadata is enough.
   */
  public Outcome check(Sources sources) throws IOException {
    boolean isRunning = DirectoryLocks.isAnyHeld(disk, file.directories());
    Optional<Plan> plan = readMetadataAndPlan(sources, false);
    if (plan.isEmpty()) {
      return outcome(plan, Optional.empty());
    }
    Surveyed node = survey(plan.get(), isRunning, false);
    checkSpace(node);
    file.noteSharedSettings(plan.get(), findings);
    return outcome(plan, Optional.of(node));
  }

  /**
   * Makes a takeover plan from the metadata of a stopped Kafka cluster, without changing anything.
   */
  public Planned plan(Sources sources) throws IOException {
    if (DirectoryLocks.isAnyHeld(disk, file.directories())) {
      findings.obstacle(
          "Kafka still runs here, so its metadata may change. Stop all its nodes first.");
    }
    if (!file.isBroker()) {
      findings.obstacle(
          "Make the plan with the settings of a broker, which have the defaults of the topics.");
    }
    Optional<Plan> plan = readMetadataAndPlan(sources, true);
    plan.ifPresent(this::checkSettings);
    return new Planned(outcome(plan, Optional.empty()), plan.filter(_ -> !findings.hasObstacles()));
  }

  /**
   * Takes over this node's data directories according to a plan, or resumes an interrupted
   * takeover.
   */
  public Outcome apply(Plan plan) throws IOException {
    return apply(plan, false);
  }

  /**
   * Takes over this node's data directories according to a plan, or resumes an interrupted
   * takeover.
   *
   * @param acceptsMissing whether to proceed although in-sync replicas are missing or corrupt on
   *     this node
   */
  public Outcome apply(Plan plan, boolean acceptsMissing) throws IOException {
    try (DirectoryLocks locks = DirectoryLocks.lockAll(disk, file.directories())) {
      return apply(plan, locks, acceptsMissing);
    }
  }

  /** Plans and applies the takeover of a single-node cluster in one step. */
  public Outcome planAndApplySingleNode(Sources sources) throws IOException {
    try (DirectoryLocks locks = DirectoryLocks.lockAll(disk, file.directories())) {
      for (DirectorySwap directory : directories()) {
        if (directory.stage().isHalfDone()) {
          return apply(directory.plan(), locks, false);
        }
      }
      Optional<Plan> plan = readMetadataAndPlan(sources, true);
      if (plan.isEmpty()) {
        return outcome(plan, Optional.empty());
      }
      int self = file.settings().nodeId();
      if (plan.get().image().brokers().keySet().stream().anyMatch(id -> id != self)
          || namedVoters().stream().anyMatch(id -> id != self)) {
        findings.obstacle(
            "The cluster has other nodes, which need the same plan. See 'barnabas takeover"
                + " --help'.");
      }
      return apply(plan.get(), locks, false);
    }
  }

  private Outcome apply(Plan plan, DirectoryLocks locks, boolean acceptsMissing)
      throws IOException {
    if (!needsApplying(plan)) {
      return outcome(Optional.of(plan), Optional.empty());
    }
    new NodeIdentities(disk, file, plan, findings)
        .checkKafkaHasNotRunSincePlan(world.clock().wallTimeMillis());
    Surveyed node = survey(plan, false, acceptsMissing);
    checkSpace(node);
    if (!findings.hasObstacles()) {
      new NodeBuilder(world, file, plan, node).run(locks);
    }
    return outcome(Optional.of(plan), Optional.of(node));
  }

  /**
   * Returns whether the plan still has to be applied: the directories are Kafka's, or their
   * takeover with this plan was interrupted. Records an obstacle if they are in a conflicting
   * state.
   */
  private boolean needsApplying(Plan plan) throws IOException {
    Set<TakeoverStage> stages = EnumSet.noneOf(TakeoverStage.class);
    for (DirectorySwap directory : directories()) {
      TakeoverStage stage = directory.stage();
      stages.add(stage);
      if (directory.isBeingUndone()) {
        findings.obstacle("An undo was interrupted. Repeat 'barnabas takeover undo'.");
        return false;
      }
      if ((stage.isHalfDone() || stage == TakeoverStage.TAKEN_OVER)
          && !directory.plan().name().equals(plan.name())) {
        findings.obstacle(
            "%s has the plan %s already. To apply another, run 'barnabas takeover undo' first."
                .formatted(directory.path(), directory.plan().name()));
        return false;
      }
    }
    // A node may have written since the metadata directory was completed, which comes last.
    if (!stages.contains(TakeoverStage.TAKEN_OVER)
        || directories().getFirst().stage() == TakeoverStage.BUILDING) {
      return true;
    }
    if (stages.contains(TakeoverStage.KAFKAS)
        || stages.stream().anyMatch(TakeoverStage::isHalfDone)) {
      findings.obstacle(
          "Only some directories of this node were taken over. Run 'barnabas takeover undo'"
              + " first.");
    }
    return false;
  }

  private List<DirectorySwap> directories() {
    return file.directories().stream().map(path -> new DirectorySwap(disk, path)).toList();
  }

  /**
   * Reads Kafka's metadata and makes a plan from it. If the metadata cannot be read, records an
   * obstacle and returns empty.
   */
  private Optional<Plan> readMetadataAndPlan(Sources sources, boolean needsMajority) {
    try {
      return Optional.of(
          Planner.plan(world, readKafkaMetadata(sources, needsMajority), file, findings));
    } catch (IOException e) {
      findings.obstacle(e instanceof FileSystemException ? e + "." : e.getMessage() + ".");
      return Optional.empty();
    }
  }

  private KafkaMetadata readKafkaMetadata(Sources sources, boolean needsMajority)
      throws IOException {
    for (DirectorySwap directory : directories()) {
      if (directory.stage() != TakeoverStage.KAFKAS && directory.stage() != TakeoverStage.UNUSED) {
        throw new IOException(
            directory.stage() == TakeoverStage.OWN
                ? directory.path() + " is a data directory of Barnabas, without files of Kafka"
                : ("A takeover has begun in %s. To check or plan again, first run 'barnabas"
                        + " takeover undo' on each node that has applied the plan")
                    .formatted(directory.path()));
      }
    }
    if (!sources.zooKeepers().isEmpty()) {
      Set<Path> servers = new TreeSet<>();
      sources.zooKeepers().forEach(path -> servers.add(path.toAbsolutePath().normalize()));
      ZooKeeperMetadata zooKeeper =
          new ZooKeeperMetadata(disk, servers, file.text("zookeeper.connect").orElse(""), findings);
      zooKeeper.checkHasTopics(storedTopics());
      if (needsMajority) {
        zooKeeper.checkUpToDate();
      }
      return zooKeeper.read();
    }
    return kraftMetadata(sources.controllers(), needsMajority);
  }

  private KafkaMetadata kraftMetadata(List<Path> others, boolean needsMajority) throws IOException {
    Path own = file.settings().metadataLogDir();
    Optional<KafkaIdentity> identity = KafkaDirectory.at(disk, own).identity();
    if (identity.isEmpty() && others.isEmpty()) {
      throw new IOException(
          own + " has no meta.properties of Kafka. Mount its disk, or correct log.dirs");
    }
    if (identity.filter(KafkaIdentity::isOfZooKeeper).isPresent()) {
      throw new IOException(
          "The cluster's metadata is in ZooKeeper. Name its dataDir, or a copy, with"
              + " --zookeeper-data DIR");
    }
    List<Path> paths = Stream.concat(identity.map(_ -> own).stream(), others.stream()).toList();
    KraftCopies copies = new KraftCopies(disk, paths, findings);
    KafkaMetadata kafka = copies.read();
    if (file.refusals().isEmpty()) {
      Set<Integer> voters = kafka.voters().isEmpty() ? namedVoters() : kafka.voters().keySet();
      if (voters.isEmpty()) {
        findings.obstacle(
            "Kafka's quorum is static. Add its controller.quorum.voters to the settings.");
      } else if (needsMajority) {
        copies.checkMajority(voters);
      }
    }
    return kafka;
  }

  private Set<String> storedTopics() throws IOException {
    Set<String> topics = new TreeSet<>();
    for (Path path : file.directories()) {
      topics.addAll(KafkaDirectory.at(disk, path).topics());
    }
    return topics;
  }

  private Set<Integer> namedVoters() {
    return file.settings().cluster().voters().stream()
        .map(ClusterSettings.Voter::nodeId)
        .collect(Collectors.toSet());
  }

  private void checkSettings(Plan plan) {
    file.check(plan, findings);
    if (file.refusals().isEmpty()) {
      new QuorumCheck(world.network(), file, plan, findings).run();
    }
  }

  private void checkEmptyDisks(Plan plan, boolean acceptsMissing) throws IOException {
    for (Path path : new NodeIdentities(disk, file, plan, findings).emptyLogDirs()) {
      if (acceptsMissing) {
        findings.note(path + " is empty. Its replicas are copied from the other brokers.");
      } else {
        findings.obstacle(
            path
                + " has no meta.properties of Kafka. Mount its disk, or correct log.dirs. If the"
                + " disk is lost, apply with --accept-missing.");
      }
    }
  }

  /**
   * Warns that partitions whose only replica is on this node will log an unclean election. The
   * controller treats a broker that did not stop cleanly like one restored from a backup.
   */
  private void noteSingleReplicas(Plan plan, Surveyed node) {
    List<Integer> onlyHere = List.of(file.settings().nodeId());
    boolean hasAny =
        plan.image().topics().values().stream()
            .flatMap(topic -> topic.partitions().values().stream())
            .anyMatch(partition -> partition.replicas().equals(onlyHere));
    if (hasAny && node.mayLackRecords() && file.settings().cluster().hasQuorum()) {
      findings.note(
          "Partitions with their only replica here keep all records in their files. The log still"
              + " calls their first election unclean, because a crash of the machine may have lost"
              + " records that Kafka had not fsynced.");
    }
  }

  private Surveyed survey(Plan plan, boolean isRunning, boolean acceptsMissing) throws IOException {
    checkSettings(plan);
    checkEmptyDisks(plan, acceptsMissing);
    Surveyed node = new NodeSurvey(world, file, plan, isRunning, findings).run();
    for (Missing replica : node.missing()) {
      if (acceptsMissing) {
        findings.note(
            replica.problem()
                + ". The longest of the other logs replaces it, even if that lacks newer records."
                + " If no other log is intact, the partition stays offline.");
      } else {
        // The other members of the ISR may lack the same disk.
        findings.obstacle(
            replica.problem()
                + ". Check log.dirs. If the files are gone for good, apply with --accept-missing:"
                + " another replica then replaces this one, even if it lacks newer records."
                + replica
                    .wayToKeep()
                    .map(" To keep this log as Kafka would, %s."::formatted)
                    .orElse(""));
      }
    }
    noteSingleReplicas(plan, node);
    return node;
  }

  /**
   * Records an obstacle for each data directory that is read-only or lacks space. Creates and
   * removes a hard link, to find out whether segments must be copied.
   */
  private void checkSpace(Surveyed node) throws IOException {
    for (Content content : node.contents()) {
      Path path = content.directory().path();
      if (disk.exists(path) && !disk.isWritable(path)) {
        findings.obstacle(
            ("%s is not writable. Run this as the user that owns it and Kafka's files, and do not"
                    + " mount it read-only.")
                .formatted(path));
        continue;
      }
      // The files of an interrupted attempt will be deleted, so the free space says too little.
      if (content.directory().stage() != TakeoverStage.KAFKAS) {
        continue;
      }
      Outcome.Work work = Outcome.Work.of(file.settings().nodeId(), content.replicas());
      long usableBytes = disk.usableBytes(path);
      long neededBytes = work.rewrittenBytes() + FOLDER_BYTES * work.replicas() + SPARE_BYTES;
      long withCopiesBytes = neededBytes + work.linkedBytes();
      boolean copies = !disk.canHardLink(path.resolve(KafkaIdentity.FILE));
      if (copies && usableBytes < withCopiesBytes) {
        findings.obstacle(
            "%s needs %s MiB of free disk space: without hard links, all segments are copied."
                .formatted(path, (withCopiesBytes >> 20) + 1));
      } else if (usableBytes < neededBytes) {
        findings.obstacle(
            "%s needs %s MiB of free disk space.".formatted(path, (neededBytes >> 20) + 1));
      } else if (copies && work.linkedBytes() > 0) {
        findings.note(
            "%s has no hard links. All segments are copied, which takes longer than the forecast."
                .formatted(path));
      }
    }
  }

  private Outcome outcome(Optional<Plan> plan, Optional<Surveyed> node) {
    return new Outcome(
        findings.obstacles(),
        findings.notes(),
        plan.map(Outcome.Cluster::of),
        node.filter(found -> !found.contents().isEmpty())
            .map(found ->
                found.contents().stream().flatMap(content -> content.replicas().stream()).toList())
            .map(replicas -> Outcome.Work.of(file.settings().nodeId(), replicas)));
  }
}
