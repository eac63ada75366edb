package io.barnabas.world.simulated;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.WriteThroughFile;
import io.barnabas.world.simulated.filesystem.CrashMode;
import io.barnabas.world.simulated.filesystem.DirectoryNode;
import io.barnabas.world.simulated.filesystem.FileNode;
import io.barnabas.world.simulated.filesystem.FileTree;
import io.barnabas.world.simulated.filesystem.Node;
import io.barnabas.world.simulated.seeds.SeededRandom;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A disk in memory. It outlives the machine that it is in: give it to the next one. Tests may use
 * it directly, from their own thread too, which never waits. Paths are those of the machine's one
 * file system; the real one is never touched.
 *
 * <p>A crash treats each file's content and each directory's names separately. So a fsynced file is
 * lost if its directory was not fsynced.
 */
public final class SimulatedDisk implements Disk {
  /** A change of the disk. */
  @FunctionalInterface
  interface Change {
    void run() throws IOException;
  }

  private final FileTree tree = new FileTree();
  private final DiskFaults faults = new DiskFaults();
  private final Map<Path, Object> locks = new HashMap<>();
  private List<Path> mountPoints = List.of();
  private long totalBytes;
  private long usedBytes;
  private boolean copiesOnWrite;
  private long operations;
  private int openFiles;
  private int mostOpenFiles = Integer.MAX_VALUE;
  private long crashAtOperation = -1;
  private CrashMode crashMode = CrashMode.LOSE_UNFLUSHED;
  private @Nullable DelayRange slowness;
  private Predicate<Path> hung = path -> false;
  private DelayRange hangs = DelayRange.ofMicros(0, 0);
  private @Nullable SimulatedMachine machine;
  private SeededRandom random = new SeededRandom(0);
  private long reads;
  private BiConsumer<Long, Long> pageCacheListener = (_, _) -> {};

  /** An empty disk. */
  public SimulatedDisk(long totalBytes) {
    this.totalBytes = totalBytes;
  }

  // --- for tests

  /** How many operations that change the disk have begun, ever. */
  public long operations() {
    return operations;
  }

  /** Returns how many reads of files have begun. */
  public long reads() {
    return reads;
  }

  /** Passes the position and length of each later {@link DiskFile#isInMemory} to a listener. */
  public void onPageCacheCheck(BiConsumer<Long, Long> listener) {
    pageCacheListener = listener;
  }

  void recordPageCacheCheck(long position, long count) {
    pageCacheListener.accept(position, count);
  }

  /**
   * Takes the machine's power away when operation number {@code n} begins, counted like {@link
   * #operations}: with 0 the first. In {@link CrashMode#RANDOM} that operation may still be carried
   * out, but the program does not hear of it.
   */
  public void crashAtOperation(long n, CrashMode mode) {
    crashAtOperation = n;
    crashMode = mode;
  }

  /** Makes the next operation of a kind fail with an {@code IOException}; adds up. */
  public void failNext(DiskOperation operation) {
    faults.failNext(operation, path -> true);
  }

  /** Makes the next operation of a kind on such a path fail; adds up. */
  public void failNext(DiskOperation operation, Predicate<Path> paths) {
    faults.failNext(operation, paths);
  }

  /** Makes all operations of a kind on such paths fail until {@link #heal}. */
  public void failAlways(DiskOperation operation, Predicate<Path> paths) {
    faults.failAlways(operation, paths);
  }

  /** As {@link #failNext}, but the operation finds no free space. */
  public void refuseNext(DiskOperation operation, Predicate<Path> paths) {
    faults.refuseNext(operation, paths);
  }

  /** As {@link #failAlways}, but the operations find no free space. */
  public void refuseAlways(DiskOperation operation, Predicate<Path> paths) {
    faults.refuseAlways(operation, paths);
  }

  /** Makes each operation take this long until {@link #heal}. */
  public void slowDown(DelayRange delay) {
    slowness = delay;
  }

  /** Makes each operation on such paths take this long until {@link #heal}, lookups included. */
  public void hang(DelayRange delay, Predicate<Path> paths) {
    hangs = delay;
    hung = paths;
  }

  /** Ends the faults and the slowness. Lost data stays lost. */
  public void heal() {
    faults.heal();
    slowness = null;
    hung = path -> false;
  }

  /** Changes the size of the disk. A size below the used bytes makes the disk full. */
  public void resize(long newTotalBytes) {
    totalBytes = newTotalBytes;
  }

  /** Makes these directories, and no others, count as mount points. No file changes. */
  public void mount(Path... directories) {
    mountPoints = List.of(directories);
  }

  /** From now on bytes that are overwritten need free space, too, as on btrfs and ZFS. */
  public void copyOnWrite() {
    copiesOnWrite = true;
  }

  /** Refuses to overwrite bytes if their copy does not fit. The old bytes are free at once. */
  void checkSpaceForCopy(long bytes) throws IOException {
    if (copiesOnWrite && bytes > Math.max(0, totalBytes - usedBytes)) {
      throw DiskFaults.noSpace();
    }
  }

  /** Flips bits of a byte of a file as the disk itself might, fsynced or not. */
  public void corrupt(Path path, long position, int mask) throws IOException {
    tree.file(path).flip(Math.toIntExact(position), mask);
  }

  /** How many files are open. */
  public int openFiles() {
    return openFiles;
  }

  /** Limits how many files can be open. Files that are open stay open. */
  public void limitOpenFiles(int most) {
    mostOpenFiles = most;
  }

  private void checkOpenFiles(Path path) throws TooManyFilesException {
    if (openFiles >= mostOpenFiles) {
      throw new TooManyFilesException(path, "Too many open files", false);
    }
  }

  void opened() {
    openFiles++;
  }

  void closed() {
    openFiles--;
  }

  /** The whole content of a file. */
  public byte[] content(Path path) throws IOException {
    return tree.file(path).content().copy();
  }

  /**
   * A range of a file as it was written, without the bits that {@link #corrupt} has flipped. The
   * result is shorter if the file ends within the range.
   */
  public byte[] contentAsWritten(Path path, int from, int to) throws IOException {
    return tree.file(path).content().asWritten(from, to);
  }

  /** Changes the disk as a crash does. The machine is not touched. */
  void crash(CrashMode mode) {
    tree.crash(mode, random);
    usedBytes = tree.usedBytes();
    locks.clear();
    crashAtOperation = -1;
    machine = null;
  }

  void attach(SimulatedMachine newMachine) {
    // The machine before is gone, if only because a test dropped its world.
    tree.crash(CrashMode.KEEP_ALL, random);
    locks.clear();
    machine = newMachine;
    openFiles = 0;
    random = newMachine.scheduler().random().fork();
  }

  // --- Disk

  @Override
  public DiskFile openForRead(Path path) throws IOException {
    enter(path);
    checkOpenFiles(path);
    return new SimulatedFile(this, tree.file(path), path, false);
  }

  @Override
  public DiskFile openForAppend(Path path) throws IOException {
    enter(path);
    checkOpenFiles(path);
    if (tree.find(path) == null) {
      create(path);
    }
    return new SimulatedFile(this, tree.file(path), path, true);
  }

  @Override
  public WriteThroughFile openWriteThrough(Path path, int bytes) throws IOException {
    enter(path);
    checkOpenFiles(path);
    if (tree.find(path) == null) {
      change(DiskOperation.CREATE, path, () -> createZeros(path, bytes));
    }
    return new SimulatedWriteThroughFile(this, tree.file(path), path);
  }

  private void createZeros(Path path, int bytes) throws IOException {
    if (totalBytes - usedBytes < bytes) {
      throw DiskFaults.noSpace();
    }
    FileNode created = tree.create(path, nowMillis());
    usedBytes += bytes;
    created.writeThrough(0, new byte[bytes], nowMillis());
    tree.fsyncParent(path);
  }

  private void create(Path path) throws IOException {
    change(
        DiskOperation.CREATE,
        path,
        () -> {
          if (tree.find(path) == null) {
            tree.create(path, nowMillis());
          }
        });
  }

  @Override
  public void createDirectories(Path path) throws IOException {
    enter(path);
    if (!isDirectory(path)) {
      change(DiskOperation.CREATE_DIRECTORIES, path, () -> tree.createDirectories(path));
    }
  }

  @Override
  public List<Path> list(Path directory) throws IOException {
    enter(directory);
    checkOpenFiles(directory);
    return tree.directory(directory).names().stream().map(Path::of).toList();
  }

  @Override
  public boolean exists(Path path) {
    enter(path);
    return tree.find(path) != null;
  }

  @Override
  public boolean isSymbolicLink(Path path) {
    return false;
  }

  @Override
  public Path mountPoint(Path path) {
    return mountPoints.stream().filter(path::startsWith).max(Path::compareTo).orElse(Path.of("/"));
  }

  @Override
  public boolean isWritable(Path path) {
    return exists(path);
  }

  @Override
  public boolean isDirectory(Path path) {
    enter(path);
    return tree.find(path) instanceof DirectoryNode;
  }

  @Override
  public long size(Path path) throws IOException {
    enter(path);
    return tree.file(path).content().size();
  }

  @Override
  public long lastModifiedMillis(Path path) throws IOException {
    enter();
    return tree.file(path).lastModifiedMillis();
  }

  @Override
  public void setLastModifiedMillis(Path path, long millis) throws IOException {
    enter(path);
    checkOpenFiles(path);
    tree.file(path).setLastModifiedMillis(millis);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    change(DiskOperation.RENAME, from, () -> unlink(tree.rename(from, to)));
  }

  @Override
  public boolean canHardLink(Path existing) {
    return false;
  }

  /** As on a file system without hard links. */
  @Override
  public void link(Path existing, Path link) throws IOException {
    byte[] bytes = content(existing);
    change(
        DiskOperation.CREATE,
        link,
        () -> {
          if (totalBytes - usedBytes < bytes.length) {
            throw DiskFaults.noSpace();
          }
          tree.create(link, nowMillis()).writeThrough(0, bytes, nowMillis());
          usedBytes += bytes.length;
        });
  }

  @Override
  public void delete(Path path) throws IOException {
    if (exists(path)) {
      change(DiskOperation.DELETE, path, () -> unlink(tree.delete(path)));
    }
  }

  private void unlink(@Nullable Node node) {
    if (node instanceof FileNode file) {
      file.unlink();
      usedBytes -= file.content().size();
    }
  }

  @Override
  public void fsyncDirectory(Path directory) throws IOException {
    checkOpenFiles(directory);
    fsyncEntries(directory);
  }

  private void fsyncEntries(Path directory) throws IOException {
    change(DiskOperation.FSYNC_DIRECTORY, directory, () -> tree.directory(directory).fsync());
  }

  @Override
  public OpenDirectory openDirectory(Path directory) throws IOException {
    enter(directory);
    checkOpenFiles(directory);
    var _ = tree.directory(directory);
    opened();
    return new OpenDirectory() {
      @Override
      public void fsync() throws IOException {
        fsyncEntries(directory);
      }

      @Override
      public void close() {
        closed();
      }
    };
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    enter();
    return Math.max(0, totalBytes - usedBytes);
  }

  @Override
  public long totalBytes(Path path) throws IOException {
    enter();
    return totalBytes;
  }

  /** The real ones of a simulation's process are loaded from where they always are. */
  @Override
  public boolean canLoadLibrariesFrom(Path directory) {
    return true;
  }

  @Override
  public Optional<Closeable> tryLock(Path path) throws IOException {
    openForAppend(path).close();
    Path key = FileTree.canonical(path);
    Object holder = new Object();
    return locks.putIfAbsent(key, holder) == null
        ? Optional.of(() -> locks.remove(key, holder))
        : Optional.empty();
  }

  // --- for SimulatedFile

  /** Where every operation begins that changes nothing. */
  void enter() {
    if (machine != null) {
      machine.enter();
    }
  }

  private void enter(Path path) {
    enter();
    SimulatedMachine running = machine;
    if (running != null && hung.test(path)) {
      running.scheduler().pause(hangs);
      running.enter();
    }
  }

  void beginRead(Path path) throws IOException {
    enter(path);
    reads++;
    pause(DiskOperation.READ);
    faults.check(DiskOperation.READ, path);
  }

  /** Carries out a change, if the disk is well and the power is on. */
  void change(DiskOperation operation, Path path, Change change) throws IOException {
    change(operation, path, change, change);
  }

  /**
   * Carries out a change.
   *
   * @param torn the part of the change that a power loss meanwhile may leave
   */
  void change(DiskOperation operation, Path path, Change change, Change torn) throws IOException {
    enter(path);
    pause(operation);
    if (operations++ == crashAtOperation) {
      losePower(torn);
    }
    faults.check(operation, path);
    change.run();
    trace(operation + " " + path, operations);
    if (machine != null) {
      machine.scheduler().trace().tell(new WorldEvent.DiskChanged(machine.name(), operation, path));
    }
  }

  void trace(String what, long detail) {
    if (machine != null) {
      machine.scheduler().trace().add("disk", what, detail);
    }
  }

  private void losePower(Change lastChange) throws IOException {
    CrashMode mode = crashMode;
    if (mode == CrashMode.RANDOM && random.nextInt(4) != 0) {
      lastChange.run();
    }
    if (machine != null) {
      machine.crash(mode);
    } else {
      crash(mode);
    }
    throw new IOException("the power was lost");
  }

  private static boolean isSlow(DiskOperation operation) {
    return switch (operation) {
      case FSYNC, FSYNC_DIRECTORY, WRITE_THROUGH -> true;
      default -> false;
    };
  }

  private void pause(DiskOperation operation) {
    SimulatedMachine running = machine;
    if (running == null) {
      return;
    }
    Scheduler scheduler = running.scheduler();
    if (slowness != null) {
      scheduler.pause(slowness);
    } else if (isSlow(operation)) {
      scheduler.pause(scheduler.options().fsyncDelay());
    } else if (random.oneIn(4)) {
      scheduler.pause(scheduler.options().diskDelay());
    }
    running.enter();
  }

  /** Takes space for bytes of a linked file; gives back how many of them there is space for. */
  int reserve(FileNode file, int count) {
    if (!file.isLinked()) {
      return count;
    }
    int taken = (int) Math.max(0, Math.min(count, totalBytes - usedBytes));
    usedBytes += taken;
    return taken;
  }

  void release(FileNode file, int count) {
    if (file.isLinked()) {
      usedBytes -= count;
    }
  }

  SeededRandom random() {
    return random;
  }

  long nowMillis() {
    return machine == null ? 0 : machine.clock().wallTimeMillis();
  }
}
