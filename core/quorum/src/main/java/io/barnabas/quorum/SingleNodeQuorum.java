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
 * The quorum of a standalone node: a log of entries and snapshots on its own disk. One dedicated
 * thread writes all queued proposals with a single fsync, and only then notifies the listener and
 * the proposers. After a failed fsync the disk's state is unknown, so the quorum fails permanently.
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

  // Only the writing thread uses the following fields.
  private long snapshotAtBytes;

  /**
   * The time at which a failed snapshot is retried even if no new entry arrives, or empty if the
   * last one did not fail.
   */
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
   * Locks the metadata directory, creating it if necessary, and recovers its log. Call it on a
   * platform thread, because it fsyncs files.
   *
   * @throws IOException if another process has locked the directory, if committed data is corrupt,
   *     or if the disk fails; the message is for the operator
   */
  public static SingleNodeQuorum open(
      World world, QuorumMember self, Path directory, SingleNodeOptions options)
      throws IOException {
    return new SingleNodeQuorum(
        world, self, options, QuorumDirectory.open(world.disk(), directory));
  }

  /**
   * Returns a reader for the snapshot and entries in a metadata directory that no quorum is using.
   * Replay it on a platform thread, because it fsyncs files.
   */
  public static StoredEntries storedEntries(World world, Path directory) {
    return listener -> {
      try (QuorumDirectory opened = QuorumDirectory.open(world.disk(), directory)) {
        opened.replay(listener);
      }
    };
  }

  /**
   * Durably creates a metadata directory with a snapshot of the given state and an empty log. The
   * directory must not exist yet.
   */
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
    listener.onLeadershipChanged(now);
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

  /**
   * Returns this node's leadership at startup. The epoch is the last committed index plus one, so
   * it rises with each restart that follows a commit.
   */
  private Leadership leadershipAfter(long index) {
    return new Leadership(
        OptionalInt.of(self.nodeId()), Math.toIntExact(Math.addExact(index, 1)), true);
  }

  @Override
  public CompletableFuture<Boolean> propose(long expectedIndex, byte[] entry) {
    monitor.lock();
    try {
      IOException refusal = rejectionOf(entry);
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

  /**
   * Returns the last committed index at once, because a standalone node has no other voters to
   * consult.
   */
  @Override
  public CompletableFuture<Long> readIndex() {
    monitor.lock();
    try {
      IOException refusal = errorIfNotRunning();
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

  /**
   * Always returns false, because a standalone node has no other voter to transfer its leadership
   * to.
   */
  @Override
  public boolean transferLeadership() {
    return false;
  }

  private @Nullable IOException errorIfNotRunning() {
    if (failure != null) {
      return new IOException("The quorum has failed: " + failure.getMessage(), failure);
    }
    return closed || thread == null ? new IOException("The quorum is not running") : null;
  }

  private @Nullable IOException rejectionOf(byte[] entry) {
    IOException notRunning = errorIfNotRunning();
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
        commitProposals(batch, listener);
        snapshotIfDue(listener);
      } catch (IOException e) {
        fail(e, batch, listener);
        return;
      }
    }
  }

  /**
   * Blocks until a proposal is queued or a snapshot retry is due. Returns false once the quorum is
   * closed and the queue is empty.
   */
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

  private void commitProposals(List<Proposal> batch, CommitListener listener) throws IOException {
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
    // This only affects the proposals with a stale expected index, because the appended ones are
    // already completed.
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
      directory.writeSnapshotAndRollLog(state);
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
