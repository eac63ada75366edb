package io.barnabas.takeover;

import io.barnabas.control.identity.TakeoverStage;
import io.barnabas.settings.ClusterSettings;
import io.barnabas.takeover.directory.DirectoryLocks;
import io.barnabas.takeover.directory.DirectorySwap;
import io.barnabas.takeover.directory.KafkaDirectory;
import io.barnabas.takeover.directory.NodeBuilder;
import io.barnabas.takeover.directory.NodeSurvey;
import io.barnabas.takeover.directory.NodeSurvey.Content;
import io.barnabas.takeover.directory.NodeSurvey.Missing;
import io.barnabas.takeover.directory.NodeSurvey.Surveyed;
import io.barnabas.takeover.findings.Findings;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.takeover.plan.Plan;
import io.barnabas.takeover.plan.Planner;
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
 * The way from Kafka to Barnabas, on one node. Every step finds all obstacles before it changes
 * anything. An {@link IOException} has a sentence for the operator. For one step, on a platform
 * thread.
 */
public final class Takeover {
  /** A node's small files for one replica, in blocks. */
  private static final long FOLDER_BYTES = 16 << 10;

  /** For the journal and the metadata. */
  private static final long SPARE_BYTES = 128 << 20;

  /**
   * Copies of Kafka's metadata. A KRaft node's own copy counts without being named.
   *
   * @param controllers the metadata directories of other KRaft nodes
   * @param zooKeepers the directories of ZooKeeper's servers
   */
  public record Sources(List<Path> controllers, List<Path> zooKeepers) {}

  /** A plan, unless there is an obstacle. */
  public record Planned(Outcome outcome, Optional<Plan> plan) {}

  private final World world;
  private final Disk disk;
  private final NodeFile file;
  private final Findings findings = new Findings();

  public Takeover(World world, NodeFile file) {
    this.world = world;
    this.file = file;
    disk = world.disk();
    file.refusals().forEach(findings::obstacle);
  }

  /** Changes nothing, also while Kafka runs. One copy of the metadata is enough. */
  public Outcome check(Sources sources) throws IOException {
    boolean isRunning = DirectoryLocks.isAnyHeld(disk, file.directories());
    Optional<Plan> plan = read(sources, false);
    if (plan.isEmpty()) {
      return outcome(plan, Optional.empty());
    }
    Surveyed node = survey(plan.get(), isRunning, false);
    checkSpace(node, false);
    return outcome(plan, Optional.of(node));
  }

  /** Reads the metadata of a cluster that has stopped. Changes nothing. */
  public Planned plan(Sources sources) throws IOException {
    if (DirectoryLocks.isAnyHeld(disk, file.directories())) {
      findings.obstacle(
          "Kafka still runs here, so its metadata may change. Stop all its nodes first.");
    }
    if (!file.isBroker()) {
      findings.obstacle(
          "Make the plan with the settings of a broker, which have the defaults of the topics.");
    }
    Optional<Plan> plan = read(sources, true);
    plan.ifPresent(made -> file.check(made, findings));
    return new Planned(outcome(plan, Optional.empty()), plan.filter(_ -> !findings.hasObstacles()));
  }

  /** Takes over this node's directories, or goes on with that after an interruption. */
  public Outcome apply(Plan plan) throws IOException {
    return apply(plan, false);
  }

  /** The same, perhaps although replicas of an ISR are missing or corrupt on this node. */
  public Outcome apply(Plan plan, boolean acceptsMissing) throws IOException {
    try (DirectoryLocks locks = DirectoryLocks.take(disk, file.directories())) {
      return apply(plan, locks, acceptsMissing);
    }
  }

  /** Plans and applies for a node that is its whole cluster. */
  public Outcome applyAlone(Sources sources) throws IOException {
    try (DirectoryLocks locks = DirectoryLocks.take(disk, file.directories())) {
      for (DirectorySwap directory : directories()) {
        if (directory.stage().isHalfDone()) {
          return apply(directory.plan(), locks, false);
        }
      }
      Optional<Plan> plan = read(sources, true);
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
    if (!isDue(plan)) {
      return outcome(Optional.of(plan), Optional.empty());
    }
    Surveyed node = survey(plan, false, acceptsMissing);
    checkSpace(node, true);
    if (!findings.hasObstacles()) {
      new NodeBuilder(world, file, plan, node).run(locks);
    }
    return outcome(Optional.of(plan), Optional.of(node));
  }

  /** Whether the directories are Kafka's, or on their way from there with this plan. */
  private boolean isDue(Plan plan) throws IOException {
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

  /** Empty after an obstacle that leaves the metadata unknown. */
  private Optional<Plan> read(Sources sources, boolean needsMajority) {
    try {
      return Optional.of(Planner.plan(world, metadata(sources, needsMajority), file, findings));
    } catch (IOException e) {
      findings.obstacle(e instanceof FileSystemException ? e + "." : e.getMessage() + ".");
      return Optional.empty();
    }
  }

  private KafkaMetadata metadata(Sources sources, boolean needsMajority) throws IOException {
    for (DirectorySwap directory : directories()) {
      if (directory.stage() != TakeoverStage.KAFKAS && directory.stage() != TakeoverStage.UNUSED) {
        throw new IOException(
            directory.path()
                + " is not Kafka's: a takeover has begun there, or it is Barnabas's own");
      }
    }
    if (!sources.zooKeepers().isEmpty()) {
      Set<Path> servers = new TreeSet<>();
      sources.zooKeepers().forEach(path -> servers.add(path.toAbsolutePath().normalize()));
      ZooKeeperMetadata zooKeeper =
          new ZooKeeperMetadata(disk, servers, file.text("zookeeper.connect").orElse(""), findings);
      if (needsMajority) {
        zooKeeper.checkCurrent(storedTopics());
      }
      return zooKeeper.read();
    }
    Path own = file.settings().metadataLogDir();
    Optional<KafkaIdentity> identity = KafkaDirectory.at(disk, own).identity();
    if (identity.isEmpty()) {
      throw new IOException(
          own + " has no meta.properties of Kafka. Mount its disk, or correct log.dirs");
    }
    if (identity.get().isOfZooKeeper()) {
      throw new IOException(
          "The cluster's metadata is in ZooKeeper. Name its dataDir, or a copy, with"
              + " --zookeeper-data DIR");
    }
    List<Path> copies = Stream.concat(Stream.of(own), sources.controllers().stream()).toList();
    return new KraftCopies(disk, copies, findings)
        .read(namedVoters(), needsMajority && file.refusals().isEmpty());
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

  private Surveyed survey(Plan plan, boolean isRunning, boolean acceptsMissing) throws IOException {
    file.check(plan, findings);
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
    return node;
  }

  /**
   * Finds the directories that lack space.
   *
   * @param mayWrite whether hard links may be tried; otherwise they are expected to work
   */
  private void checkSpace(Surveyed node, boolean mayWrite) throws IOException {
    for (Content content : node.contents()) {
      // The files of an interrupted attempt make way, so its directory may have more space.
      if (content.directory().stage() != TakeoverStage.KAFKAS) {
        continue;
      }
      Path path = content.directory().path();
      Outcome.Work work = Outcome.Work.of(file.settings().nodeId(), content.replicas());
      long usableBytes = disk.usableBytes(path);
      long neededBytes = work.rewrittenBytes() + FOLDER_BYTES * work.replicas() + SPARE_BYTES;
      long withCopiesBytes = neededBytes + work.linkedBytes();
      if (mayWrite
          && usableBytes < withCopiesBytes
          && !disk.canHardLink(path.resolve(KafkaIdentity.FILE))) {
        findings.obstacle(
            "%s needs %s MiB of free disk space: without hard links, all segments are copied."
                .formatted(path, (withCopiesBytes >> 20) + 1));
      } else if (usableBytes < neededBytes) {
        findings.obstacle(
            "%s needs %s MiB of free disk space.".formatted(path, (neededBytes >> 20) + 1));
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
