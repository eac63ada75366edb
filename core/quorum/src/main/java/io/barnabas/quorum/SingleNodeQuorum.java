package io.barnabas.quorum;

import io.barnabas.world.Disk;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A quorum of this node alone: a log of entries on its disk, fsynced before the listener or a
 * proposer hears of them, and snapshots. One thread of its own writes; all that was proposed
 * meanwhile is fsynced together. After a failed fsync nothing is known of the disk, so the quorum
 * has failed for good.
 */
public final class SingleNodeQuorum implements Quorum {
  private static final Logger LOG = LoggerFactory.getLogger(SingleNodeQuorum.class);

  private static final long SNAPSHOT_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final String STANDALONE =
      "This node keeps the cluster's metadata alone; set controller.quorum.voters for a quorum of"
          + " several";

  private static final class Proposal {
    final long expectedIndex;
    final byte[] entry;
    final CompletableFuture<Boolean> outcome = new CompletableFuture<>();

    Proposal(long expectedIndex, byte[] entry) {
      this.expectedIndex = expectedIndex;
      this.entry = entry;
    }
  }

  private final World world;
  private final QuorumMember self;
  private final SingleNodeOptions options;
  private final QuorumDirectory directory;
  private final Monitor monitor;

  // Under the monitor.
  private List<Proposal> queue = new ArrayList<>();
  private boolean closed;
  private @Nullable IOException failure;
  private @Nullable WorldThread thread;
  private Leadership leadership = Leadership.NONE;

  private volatile long committedIndex;

  // Of the thread.
  private long snapshotAtBytes;

  /** When a failed snapshot is tried again, even if no entry comes. */
  private OptionalLong snapshotAtNanos = OptionalLong.empty();

  private SingleNodeQuorum(
      World world, QuorumMember self, SingleNodeOptions options, QuorumDirectory directory) {
    this.world = world;
    this.self = self;
    this.options = options;
    this.directory = directory;
    monitor = world.threads().newMonitor();
    snapshotAtBytes = options.snapshotAfterBytes();
  }

  /**
   * Takes a directory, making it if it is not there, and checks what is in it. For a platform
   * thread, as it fsyncs files.
   *
   * @throws IOException if another process holds it, if what was committed is damaged, or if the
   *     disk fails; the message is for the operator
   */
  public static SingleNodeQuorum open(
      World world, QuorumMember self, Path directory, SingleNodeOptions options)
      throws IOException {
    return new SingleNodeQuorum(
        world, self, options, QuorumDirectory.open(world.disk(), directory));
  }

  /** What is in a directory that no quorum uses. For a platform thread, as it fsyncs files. */
  public static StoredEntries stored(World world, Path directory) {
    return listener -> {
      try (QuorumDirectory opened = QuorumDirectory.open(world.disk(), directory)) {
        opened.replay(listener);
      }
    };
  }

  /** Writes a directory that has this state and no entry yet, durably. It must not exist. */
  public static void create(Disk disk, Path directory, InitialState state) throws IOException {
    disk.createDirectories(directory);
    SnapshotFile.write(disk, directory, state.index(), state.state());
    EntryLog.create(disk, directory, state.index() + 1).close();
  }

  @Override
  public void start(CommitListener listener) throws IOException {
    directory.replay(listener);
    committedIndex = directory.lastIndex();
    Leadership now = leadershipAfter(committedIndex);
    listener.led(now);
    monitor.lock();
    try {
      if (closed || thread != null) {
        throw new IllegalStateException("Closed, or started before");
      }
      leadership = now;
      thread = world.threads().startPlatform("barnabas-quorum", () -> run(listener));
    } finally {
      monitor.unlock();
    }
  }

  /** Grows with each start after which something was committed. */
  private Leadership leadershipAfter(long index) {
    return new Leadership(
        OptionalInt.of(self.nodeId()), Math.toIntExact(Math.addExact(index, 1)), true);
  }

  @Override
  public CompletableFuture<Boolean> propose(long expectedIndex, byte[] entry) {
    monitor.lock();
    try {
      IOException refusal = refusal(entry);
      if (refusal != null) {
        return CompletableFuture.failedFuture(refusal);
      }
      Proposal proposal = new Proposal(expectedIndex, entry);
      queue.add(proposal);
      monitor.signalAll();
      return proposal.outcome;
    } finally {
      monitor.unlock();
    }
  }

  /** All that was committed is known here. */
  @Override
  public CompletableFuture<Long> readIndex() {
    monitor.lock();
    try {
      IOException refusal = notRunning();
      return refusal == null
          ? CompletableFuture.completedFuture(committedIndex)
          : CompletableFuture.failedFuture(refusal);
    } finally {
      monitor.unlock();
    }
  }

  @Override
  public Leadership leadership() {
    return monitor.locked(() -> leadership);
  }

  @Override
  public QuorumStatus status() {
    long index = committedIndex;
    long nowMs = world.clock().wallTimeMillis();
    return new QuorumStatus(
        leadership(),
        index,
        List.of(new QuorumStatus.Progress(self, index, nowMs, nowMs)),
        List.of(),
        QuorumStatus.Own.ofLeader(self.nodeId()));
  }

  @Override
  public CompletableFuture<Void> addVoter(QuorumMember member) {
    return CompletableFuture.failedFuture(
        new MembershipException(MembershipException.Reason.BOUNDS, STANDALONE));
  }

  @Override
  public CompletableFuture<Void> removeVoter(int nodeId, UUID directoryId) {
    return CompletableFuture.failedFuture(
        new MembershipException(MembershipException.Reason.BOUNDS, STANDALONE));
  }

  /** There is no other node. */
  @Override
  public boolean handOver() {
    return false;
  }

  private @Nullable IOException notRunning() {
    if (failure != null) {
      return new IOException("The quorum has failed: " + failure.getMessage(), failure);
    }
    return closed || thread == null ? new IOException("The quorum is not running") : null;
  }

  private @Nullable IOException refusal(byte[] entry) {
    IOException notRunning = notRunning();
    if (notRunning != null) {
      return notRunning;
    }
    if (entry.length > options.maxEntryBytes()) {
      return new NotAppendedException(
          "An entry of %s bytes; at most %s".formatted(entry.length, options.maxEntryBytes()));
    }
    if (queue.size() >= options.maxQueuedEntries()) {
      return new NotAppendedException("Too many entries wait for the disk");
    }
    return null;
  }

  private void run(CommitListener listener) {
    while (awaitWork()) {
      List<Proposal> batch = takeQueue();
      try {
        carryOut(batch, listener);
        snapshotIfDue(listener);
      } catch (IOException e) {
        fail(e, batch, listener);
        return;
      }
    }
  }

  /** Returns false once the quorum is closed, and no proposal waits. */
  private boolean awaitWork() {
    monitor.lock();
    try {
      while (queue.isEmpty() && !closed && !isSnapshotRetryDue()) {
        snapshotAtNanos.ifPresentOrElse(monitor::awaitUntil, monitor::await);
      }
      return !queue.isEmpty() || !closed;
    } finally {
      monitor.unlock();
    }
  }

  private boolean isSnapshotRetryDue() {
    return snapshotAtNanos.stream().anyMatch(due -> world.clock().nanoTime() - due >= 0);
  }

  private List<Proposal> takeQueue() {
    monitor.lock();
    try {
      List<Proposal> batch = queue;
      queue = new ArrayList<>();
      return batch;
    } finally {
      monitor.unlock();
    }
  }

  private void carryOut(List<Proposal> batch, CommitListener listener) throws IOException {
    long before = directory.lastIndex();
    List<Proposal> taken = new ArrayList<>();
    for (Proposal proposal : batch) {
      if (proposal.expectedIndex == before + taken.size()) {
        taken.add(proposal);
      }
    }
    if (!taken.isEmpty()) {
      try {
        directory.append(taken.stream().map(proposal -> proposal.entry).toList());
      } catch (NotAppendedException e) {
        LOG.warn("{}", e.getMessage());
        batch.forEach(proposal -> proposal.outcome.completeExceptionally(e));
        return;
      }
      directory.fsync();
      for (int i = 0; i < taken.size(); i++) {
        committedIndex = before + 1 + i;
        listener.committed(committedIndex, taken.get(i).entry);
        taken.get(i).outcome.complete(true);
      }
    }
    // Those that were taken are complete already.
    batch.forEach(proposal -> proposal.outcome.complete(false));
  }

  private void snapshotIfDue(CommitListener listener) throws IOException {
    if (directory.logBytes() < snapshotAtBytes && !isSnapshotRetryDue()) {
      return;
    }
    byte[] state;
    try {
      state = listener.snapshot();
    } catch (IllegalStateException e) {
      throw new IOException(e.getMessage(), e);
    }
    try {
      directory.snapshot(state);
      snapshotAtBytes = Math.max(options.snapshotAfterBytes(), state.length);
      snapshotAtNanos = OptionalLong.empty();
      world.tasks().of(QuorumDeclarations.METADATA_SNAPSHOTS).succeeded();
    } catch (NotAppendedException e) {
      world
          .tasks()
          .of(QuorumDeclarations.METADATA_SNAPSHOTS)
          .failed(String.valueOf(e.getMessage()));
      LOG.warn("The metadata log goes on without a snapshot for now: {}", e.getMessage());
      snapshotAtBytes = directory.logBytes() + options.snapshotAfterBytes();
      snapshotAtNanos = OptionalLong.of(world.clock().nanoTime() + SNAPSHOT_RETRY_NANOS);
    }
  }

  private void fail(IOException cause, List<Proposal> batch, CommitListener listener) {
    LOG.error("The metadata log has failed, and takes no more entries: {}", cause.getMessage());
    List<Proposal> waiting = new ArrayList<>(batch);
    monitor.lock();
    try {
      failure = cause;
      waiting.addAll(queue);
      queue = new ArrayList<>();
    } finally {
      monitor.unlock();
    }
    waiting.forEach(proposal -> proposal.outcome.completeExceptionally(cause));
    listener.failed(cause);
  }

  @Override
  public void close() throws IOException {
    WorldThread running;
    monitor.lock();
    try {
      if (closed) {
        return;
      }
      closed = true;
      running = thread;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    if (running != null) {
      running.join();
    }
    directory.close();
  }
}
