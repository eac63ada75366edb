package io.barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.compaction.CleanerThrottle;
import io.barnabas.log.compaction.CleaningPass;
import io.barnabas.log.compaction.UncleanableException;
import io.barnabas.log.directory.StoredPartition;
import io.barnabas.log.disk.Housekeeper;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.partition.CleaningAbortedException;
import io.barnabas.log.recovery.Opening;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.settings.CleanerOptions;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.Randomness;
import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationException;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;

/**
 * A run of one seed: the log engine of a node with two data directories, over some starts. Each
 * start ends with a clean stop, a kill, or a power loss at a random operation of the disk. Disks
 * may also fail or be full, and between two starts a bit of the journal may flip and index files
 * may be lost. After each start and before each clean stop the log is compared with the model.
 */
final class EngineRun {
  /** Lines of the script that tell how far the run came. */
  static final String CRASHED = "the machine crashed";

  static final String FLIPPED = "a bit of the journal flips";
  static final String COMPACTED = "compacted below %s";
  static final String MOVED = "moved to %s";

  private static final long DISK_BYTES = 64L << 20;
  private static final int STARTS = 4;
  private static final int STEPS = 60;
  private static final int CRASH_OPERATIONS = 500;
  private static final List<Uuid> DIRECTORIES = List.of(new Uuid(1, 1), new Uuid(1, 2));

  private final long seed;
  private final Script script = new Script();
  private final Randomness random;
  private final SimulatedDisk disk = new SimulatedDisk(DISK_BYTES);
  private final LogDirectoryOptions options;
  private final EnginePartition partition;
  private final List<LogDirectory> open = new ArrayList<>();

  /** The directory that the cluster has for the partition. */
  private Uuid home = DIRECTORIES.getFirst();

  private Optional<LogMove> move = Optional.empty();

  /** Whether the run has made the disk fail since the start. */
  private boolean failing;

  /** The number of steps for which no file can be opened. */
  private int fewFilesFor;

  private EngineRun(long seed) {
    this.seed = seed;
    random = new SimulatedWorld(seed, SimulationOptions.defaults()).randomness();
    boolean large = random.nextInt(16) == 0;
    LogConfig config = EngineSettings.topic(random, large);
    options = EngineSettings.directory(random);
    script.add("%s, %s", config, options);
    partition = new EnginePartition(Samples.ID, random, script, config, large ? 60_000 : 0);
  }

  /**
   * Runs a seed.
   *
   * @return the script of the run
   * @throws AssertionError if a check failed; the message has the seed and the script
   */
  static Script run(long seed) {
    EngineRun run = new EngineRun(seed);
    try {
      run.run();
      return run.script;
    } catch (AssertionError | RuntimeException e) {
      Throwable cause = e instanceof SimulationException && e.getCause() != null ? e.getCause() : e;
      throw new AssertionError(
          "Seed %s: %s%nafter%s".formatted(seed, cause.getMessage(), run.script), e);
    }
  }

  private void run() {
    for (int start = 0; start < STARTS; start++) {
      SimulatedWorld world =
          new SimulatedWorld(
              seed * STARTS + start, SimulationOptions.defaults().withMaxSteps(5_000_000), disk);
      if (random.nextInt(4) > 0) {
        CrashMode[] modes = CrashMode.values();
        CrashMode mode = modes[random.nextInt(modes.length)];
        int operations = random.nextInt(CRASH_OPERATIONS);
        disk.crashAtOperation(disk.operations() + operations, mode);
        script.add("start %s, to end by %s after %s operations", start, mode, operations);
      } else {
        script.add("start %s", start);
      }
      failing = false;
      fewFilesFor = 0;
      move = Optional.empty();
      open.clear();
      script.add(world.run(() -> live(world)) == RunEnd.CRASHED ? CRASHED : "closed");
      disk.heal();
      disk.resize(DISK_BYTES);
      disk.limitOpenFiles(Integer.MAX_VALUE);
      disk.crashAtOperation(-1, CrashMode.KEEP_ALL);
      restartMachineIfItMustBe();
      if (random.nextInt(3) == 0 && !partition.hasDamagedJournal()) {
        flipBitOfJournal();
      }
      if (world.randomness().nextInt(3) == 0) {
        loseIndexFiles(world.randomness());
      }
    }
  }

  private void flipBitOfJournal() {
    try {
      List<JournalRounds.Round> rounds = JournalRounds.in(disk, path(home));
      if (!rounds.isEmpty()) {
        // Mostly one of the newest, which a replay still needs.
        int among = random.nextInt(2) == 0 ? rounds.size() : Math.min(4, rounds.size());
        int age = random.nextInt(among);
        JournalRounds.Round round = rounds.reversed().get(age);
        script.add(FLIPPED);
        script.add("in %s, with %s newer ones", round, age);
        round.flip(disk, random.nextInt(round.bytes() * Byte.SIZE));
        partition.journalDamaged(age == 0);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void loseIndexFiles(Randomness which) {
    Path folder = path(home).resolve(partition.id().topicPartition().toString());
    try {
      for (Path name : disk.exists(folder) ? disk.list(folder) : List.<Path>of()) {
        if (name.toString().matches(".*index(-checkpoint)?") && which.nextInt(2) == 0) {
          script.add("%s is lost", name);
          disk.delete(folder.resolve(name));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path path(Uuid directory) {
    return Path.of("/data" + DIRECTORIES.indexOf(directory));
  }

  /**
   * A directory that could not write its failure mark asks for a restart of the machine: no file
   * tells then which bytes are only in memory.
   */
  private void restartMachineIfItMustBe() {
    boolean must =
        open.stream()
            .anyMatch(
                each -> each.failure().isPresent() && !disk.exists(each.path().resolve("failed")));
    if (must) {
      script.add("power loss");
      new SimulatedWorld(seed, SimulationOptions.defaults(), disk).crash(CrashMode.RANDOM);
    }
  }

  private void live(SimulatedWorld world) throws IOException {
    LogDirectories directories = open(world);
    for (int step = 0; step < STEPS && areWell(); step++) {
      boolean isLimited = fewFilesFor > 0;
      fewFilesFor = Math.max(0, fewFilesFor - 1);
      disk.limitOpenFiles(isLimited ? 0 : Integer.MAX_VALUE);
      attempt(() -> step(world, directories));
      disk.limitOpenFiles(Integer.MAX_VALUE);
      if (areWell()) {
        partition.raiseWhole();
      }
    }
    if (!failing) {
      open.forEach(each -> assertThat(each.failure()).isEmpty());
    }
    if (areWell()) {
      disk.heal();
      partition.check("at the end");
    }
    script.add("close");
    boolean isClosed = areWell();
    for (LogDirectory each : open) {
      isClosed &= close(each);
    }
    if (isClosed) {
      partition.closed(!failing);
      if (random.nextInt(2) == 0) {
        world.crash(CrashMode.LOSE_UNFLUSHED);
      }
    }
  }

  /** Whether the stop was clean. */
  private boolean close(LogDirectory directory) {
    try {
      directory.close();
    } catch (IOException e) {
      assertThat(failing).as("whether the disk is to blame for " + e).isTrue();
      return false;
    }
    return directory.failure().isEmpty();
  }

  private boolean areWell() {
    return open.stream().allMatch(each -> each.failure().isEmpty()) && partition.log().isUsable();
  }

  private LogDirectories open(SimulatedWorld world) throws IOException {
    Map<Uuid, LogDirectory> byId = new LinkedHashMap<>();
    for (Uuid id : DIRECTORIES) {
      open.add(LogDirectory.open(world, path(id), options));
      byId.put(id, open.getLast());
    }
    LogDirectories directories = new LogDirectories(byId, List.of());
    LogDirectory at = directories.locateOrPlaceLog(partition.id(), home, true);
    setOthersAside(at);
    partition.opened(openLog(at));
    return directories;
  }

  /** A log that reports a loss is opened as a follower's, which fetches the records again. */
  private PartitionLog openLog(LogDirectory at) throws IOException {
    try {
      return at.openOrCreate(partition.id(), partition.config());
    } catch (CorruptLogException e) {
      partition.checkLoss(e);
      Opening asFollower = Opening.STANDALONE.withTail(Opening.Tail.REFETCH);
      return at.openOrCreate(partition.id(), partition.config(), asFollower);
    }
  }

  /** Does what a node does before it opens logs. */
  private void setOthersAside(LogDirectory at) throws IOException {
    for (LogDirectory each : open) {
      for (StoredPartition stored :
          each == at ? List.<StoredPartition>of() : each.storedPartitions()) {
        script.add("set aside %s", stored.folder());
        each.setAside(stored);
      }
    }
  }

  private void attempt(Housekeeper.Task step) {
    try {
      step.run();
    } catch (ApiException | NotWrittenException | TooManyFilesException e) {
      // The disk is full, or has failed.
      assertThat(failing).as("whether the disk is to blame for " + e).isTrue();
      script.add("refused: %s", e);
    } catch (IOException e) {
      // As all regular work on logs does.
      assertThat(failing).as("whether the disk is to blame for " + e).isTrue();
      script.add("failed: %s", e);
      partition.log().parts().lifecycle().handleIoError(e);
    }
  }

  private void step(SimulatedWorld world, LogDirectories directories) throws IOException {
    PartitionLog log = partition.log();
    switch (random.nextInt(32)) {
      case 0, 1 -> compact(world, log);
      case 2 -> sleep(world);
      case 3 -> partition.changeRole();
      case 4 -> {
        script.add("retention");
        Samples.directory(log).runRetentionCheck();
      }
      case 5, 6, 7 -> {
        // The run waits, however long that takes.
        disk.limitOpenFiles(Integer.MAX_VALUE);
        partition.flush();
      }
      case 8 -> fault();
      case 9 -> partition.deleteRecords();
      case 10 -> log.writeRecoveryFiles();
      case 11 -> partition.repeat();
      case 12 -> partition.beginAnew();
      case 13, 14 -> move(directories);
      case 15 -> log.verifyChecksums(log.view().logStartOffset(), random.nextInt(2_000));
      default -> partition.append();
    }
  }

  private void sleep(SimulatedWorld world) {
    int ms = random.nextInt(random.nextInt(4) == 0 ? 12_000 : 1_000);
    script.add("%s ms pass", ms);
    world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(ms));
  }

  private void compact(SimulatedWorld world, PartitionLog log) throws IOException {
    CleanerOptions cleaner = options.cleaner();
    if (cleaner.enabled() || !log.config().isCompacted() || log.compaction().isMoving()) {
      return;
    }
    try {
      script.add("compact");
      if (CleaningPass.run(
          log.parts(), cleaner, new CleanerThrottle(world, cleaner.ioMaxBytesPerSecond()))) {
        script.add(
            COMPACTED,
            Samples.directory(log)
                .services()
                .files()
                .cleanerCheckpoint()
                .firstDirtyOffset(log.id().topicPartition()));
      }
    } catch (CleaningAbortedException e) {
      // Retention has removed something, or the disk is to blame.
      script.add("given up: %s", e);
    } catch (UncleanableException e) {
      // The keys of one batch have no space, or the batch cannot be read.
      assertThat(failing || cleaner.dedupeBufferBytes() < 500).as(e.toString()).isTrue();
    }
  }

  private void fault() throws IOException {
    if (random.nextInt(6) == 0) {
      failing = true;
      int room = random.nextInt(3_000);
      script.add("%s bytes are left", room);
      disk.resize(DISK_BYTES - disk.usableBytes(Path.of("/")) + room);
    } else if (random.nextInt(8) == 0) {
      failing = true;
      DiskOperation[] kinds = DiskOperation.values();
      DiskOperation kind = kinds[random.nextInt(kinds.length)];
      int after = random.nextInt(4);
      int[] count = {0};
      script.add("%s fails at the %sth", kind, after);
      disk.failNext(kind, path -> count[0]++ == after);
    } else if (random.nextInt(8) == 0) {
      failing = true;
      fewFilesFor = 1 + random.nextInt(6);
      script.add("no more files can be opened");
    } else {
      disk.resize(DISK_BYTES);
    }
  }

  private void move(LogDirectories directories) throws IOException {
    PartitionLog log = partition.log();
    if (move.isEmpty()) {
      LogDirectory target = open.get(log.directory() == open.getFirst() ? 1 : 0);
      script.add("move to %s", target.path());
      move = Optional.of(LogMove.begin(log, target));
    } else if (random.nextInt(8) == 0 || !move.get().canContinue()) {
      script.add("move no more");
      LogMove given = move.get();
      move = Optional.empty();
      given.cancel();
    } else {
      try {
        goOn(directories, log, move.get());
      } catch (OffsetOutOfRangeException e) {
        // Retention has removed segments meanwhile, so the run tries again.
        script.add("too late: %s", e);
      }
    }
  }

  private void goOn(LogDirectories directories, PartitionLog log, LogMove moving)
      throws IOException {
    if (random.nextInt(3) > 0) {
      script.add("copy some");
      moving.copy(log, random.nextInt(1_000));
      return;
    }
    script.add("finish the move");
    moving.finish(log, Samples.directory(log));
    script.add(MOVED, moving.target().path());
    move = Optional.empty();
    directories.moved(partition.id(), moving.target());
    home = directories.idOf(moving.target());
    partition.opened(moving.target().openOrCreate(partition.id(), partition.config()));
  }
}
