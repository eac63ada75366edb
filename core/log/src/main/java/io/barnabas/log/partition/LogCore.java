package io.barnabas.log.partition;

import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.disk.Housekeeper;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.producer.ActiveProducer;
import io.barnabas.log.producer.ProducerLoader;
import io.barnabas.log.producer.ProducerStates;
import io.barnabas.log.producer.ProducerTimes;
import io.barnabas.log.producer.UnstableTransactions;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that the parts of a log share. Locks are taken in this order: {@link #maintenance},
 * {@link #flushing}, {@link #lock}.
 */
public final class LogCore {
  private static final Logger LOG = LoggerFactory.getLogger(LogCore.class);

  /** A full segment, and the data for the files beside it. */
  record Sealed(Segment segment, long nextOffset, @Nullable ByteBuffer producers) {}

  final DirectoryServices directory;
  final WatchedDisk disk;
  final TopicIdPartition id;
  final Path folder;

  /** Held while the log is changed. Only a truncation holds it while it forces. */
  final ReentrantLock lock = new ReentrantLock();

  /** Held while the log is forced. Fair, as a busy log is forced without a pause. */
  final ReentrantLock flushing = new ReentrantLock(true);

  /**
   * Held while the files beside the data are written or removed, and while the log is cut. Fair, or
   * retention would wait for ever where segments are full all the time.
   */
  final ReentrantLock maintenance = new ReentrantLock(true);

  /** Whether, when it was opened, the files beside the data spoke of all of it. */
  final boolean recoverable;

  final LogTransactions transactions;

  // Under the lock.
  final EpochCache epochs;
  final ProducerStates producers;
  final LogHeap heap;
  List<Sealed> sealed = new ArrayList<>();
  boolean folderDirty;

  /**
   * Whether a file was shortened or removed without a force. Appends then skip the journal until
   * the next one is forced. Else a power loss could bring back the removed bytes, and a replay
   * would write later records behind them.
   */
  boolean hasUnforcedCut;

  /** Appends and cuts in the name of an earlier leadership are refused. */
  int leaderEpoch = -1;

  /** Whether the log refuses appends and cuts in every leader epoch, for the end of a move. */
  boolean held;

  /**
   * How often the log was cut. A flush that began before a cut says nothing about the log after it.
   */
  long cuts;

  /** Why it must not be used any more, if so. */
  final AtomicReference<Optional<CorruptLogException>> damage =
      new AtomicReference<>(Optional.empty());

  // Written under the lock, read without it.
  volatile boolean closed;
  volatile Optional<LongSupplier> highWatermark = Optional.empty();
  volatile LogConfig config;
  volatile LogState state;

  /** Runs the actions that wait for the disk, as the log will never be flushed again. */
  volatile Runnable failWaiters = () -> {};

  /** The transactions of {@link #producers}, for readers; published before the state. */
  volatile UnstableTransactions unstable;

  LogCore(
      DirectoryServices directory,
      TopicIdPartition id,
      Path folder,
      LogConfig config,
      long startOffset,
      LogLoader loaded,
      LogHeap heap)
      throws IOException {
    this.directory = directory;
    disk = directory.disk();
    this.id = id;
    this.folder = folder;
    this.config = config;
    epochs = loaded.epochs;
    this.heap = heap;
    producers = new ProducerStates(heap.producers, id.topicPartition().toString());
    List<Segment> segments = loaded.segments;
    long start = Math.max(startOffset, segments.getFirst().baseOffset);
    state = new LogState(segments, start, loaded.logEndOffset, segments.getLast().size());
    ProducerLoader.Producers known =
        new ProducerLoader(disk, folder, loaded.names(), producers, segments, nowMs())
            .open(start, loaded.logEndOffset);
    unstable = producers.unstable(start);
    transactions = new LogTransactions(this);
    boolean hadOtherTimes = !restoreTimes(known.snapshot());
    producers.expire(nowMs(), directory.options().producerIdExpirationMs());
    if (known.misleading() || loaded.misleading || hadOtherTimes) {
      disk.forceDirectory(folder);
    }
    folderDirty = known.removed() || loaded.folderDirty();
    hasUnforcedCut = loaded.hasCut();
    recoverable = loaded.activeIndexed && known.snapshot() == loaded.logEndOffset;
    loaded.unindexed.forEach(s -> sealed.add(new Sealed(s, -1, null)));
    segments.forEach(segment -> segment.file.settle(directory.openFiles()));
    limitHeap();
  }

  /** Gives the producers their times; false if it removes a file that describes other records. */
  private boolean restoreTimes(long snapshotOffset) throws IOException {
    Optional<ProducerTimes> found = ProducerTimes.read(disk, folder);
    if (found.isEmpty()) {
      return true;
    }
    long end = found.get().endOffset();
    if (end <= state.endOffset() && epochs.epochOf(end - 1) == found.get().lastEpoch()) {
      producers.restore(found.get(), snapshotOffset);
      return true;
    }
    disk.delete(folder.resolve(ProducerTimes.FILE));
    return false;
  }

  /** When each producer was last seen; under the lock. */
  ProducerTimes producerTimes() {
    long end = state.endOffset();
    return producers.times(end, epochs.epochOf(end - 1));
  }

  /** Counts the heap of the segments, and lowers it if need be; under the lock. */
  void limitHeap() {
    heap.limit(state, sealed);
  }

  public TopicIdPartition id() {
    return id;
  }

  public DirectoryServices directory() {
    return directory;
  }

  public LogTransactions transactions() {
    return transactions;
  }

  /** The state that readers see now. */
  public LogState state() {
    return state;
  }

  /** The topic's settings as they are now. */
  public LogConfig config() {
    return config;
  }

  /** As {@code PartitionLog.producers}. */
  public List<ActiveProducer> activeProducers() {
    lock.lock();
    try {
      return producers.active();
    } finally {
      lock.unlock();
    }
  }

  /** As {@code PartitionLog.knowsProducer}. */
  public boolean knowsProducer(long producerId) {
    lock.lock();
    try {
      return producers.knows(producerId);
    } finally {
      lock.unlock();
    }
  }

  /** As {@code PartitionLog.watchHighWatermark}. */
  public void watchHighWatermark(LongSupplier watermark) {
    highWatermark = Optional.of(watermark);
  }

  public long nowMs() {
    return directory.world().clock().wallTimeMillis();
  }

  public boolean isUsable() {
    return !closed && damage.get().isEmpty() && directory.failure().isEmpty();
  }

  /**
   * Whether the log's files can be forced. That includes a damaged log, which may be read again.
   */
  boolean isOpen() {
    return !closed && directory.failure().isEmpty();
  }

  /**
   * Checks for known damage. Readers call this, too.
   *
   * @throws KafkaStorageException if the log is damaged
   */
  void checkSound() {
    Optional<CorruptLogException> found = damage.get();
    if (found.isPresent()) {
      throw new KafkaStorageException("The log of " + id + " is damaged", found.get());
    }
  }

  /** Notes damage, and has the listener hear of it; false if some was known. */
  boolean foundDamage(CorruptLogException found) {
    if (!damage.compareAndSet(Optional.empty(), Optional.of(found))) {
      return false;
    }
    if (directory.isFuture(id, folder)) {
      // The partition itself is sound.
      LOG.error("The copy that {} is to move to is damaged: {}", id, found.getMessage());
    } else {
      directory.foundDamage(id, found);
    }
    return true;
  }

  /**
   * Notes an error of the log's files. Damage takes only this log out of use. Any other error fails
   * its directory. The result is for the caller to throw.
   */
  public KafkaStorageException fail(IOException cause) {
    Optional<CorruptLogException> found = damageIn(cause);
    if (found.isEmpty()) {
      return directory.fail(cause);
    }
    if (foundDamage(found.get())) {
      // The waiters fail on another thread, because this thread may hold locks.
      directory.later(0, failWaiters::run);
    }
    return new KafkaStorageException("The log of " + id + " is damaged", cause);
  }

  private Optional<CorruptLogException> damageIn(IOException cause) {
    if (cause instanceof CorruptLogException found) {
      return Optional.of(found);
    }
    boolean isFileGone =
        cause instanceof NoSuchFileException gone
            && Path.of(gone.getFile()).startsWith(folder)
            && disk.exists(directory.path().resolve(".lock"));
    if (!isFileGone && !(cause instanceof MalformedFileException)) {
      return Optional.empty();
    }
    LogState now = state;
    return Optional.of(
        new CorruptLogException(
            folder,
            0,
            now.startOffset(),
            Math.max(now.startOffset(), now.endOffset() - 1),
            "has a file that is gone or was replaced (%s)".formatted(cause.getMessage())));
  }

  void checkUsable() {
    checkSound();
    Optional<IOException> failure = directory.failure();
    if (failure.isPresent()) {
      throw new KafkaStorageException("The data directory of " + id + " has failed", failure.get());
    }
    if (closed) {
      throw new KafkaStorageException("The log of " + id + " is closed");
    }
  }

  /**
   * Under the lock.
   *
   * @throws NotLeaderOrFollowerException if a later leadership has begun, or the log is held
   */
  void checkEpoch(int epoch) {
    if (held) {
      throw new NotLeaderOrFollowerException(id.topicPartition() + " changes its directory");
    }
    if (epoch < leaderEpoch) {
      throw new NotLeaderOrFollowerException(
          "The leader epoch %s of %s is over".formatted(epoch, id.topicPartition()));
    }
  }

  /** The high watermark as far as the log has it; empty while nothing gives it. */
  public OptionalLong knownHighWatermark() {
    Optional<LongSupplier> watched = highWatermark;
    return watched.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(Math.min(watched.get().getAsLong(), state.endOffset()));
  }

  /**
   * Does some work on the log's files. Damage in these files concerns only this log. Any other
   * error fails the directory.
   *
   * @throws NotWrittenException if there was no room, or no file could be opened
   */
  public void attempt(Housekeeper.Task work) throws NotWrittenException {
    try {
      work.run();
    } catch (NotWrittenException e) {
      throw e;
    } catch (TooManyFilesException e) {
      throw new NotWrittenException(directory.path(), e);
    } catch (IOException e) {
      var _ = fail(e);
    }
  }

  /** Under the lock: publishes the state of the transactions to readers. */
  void publishTransactions() {
    if (!unstable.isEmpty() || producers.hasUnstable()) {
      unstable = producers.unstable(knownHighWatermark().orElse(state.startOffset()));
    }
  }

  /**
   * Begins a new segment at the log's end; under the lock.
   *
   * @throws NotWrittenException if the disk has no room for its file: nothing changed
   */
  void roll(long nowMs) throws IOException {
    LogState old = state;
    Segment next = Segment.create(disk, folder, old.endOffset(), nowMs);
    old.active().completeTimeIndex();
    LogHeap.limitSnapshots(sealed, producers.heapBytes());
    sealed.add(new Sealed(old.active(), old.endOffset(), producers.snapshot()));
    folderDirty = true;
    next.dirty = true;
    next.file.settle(directory.openFiles());
    List<Segment> segments = new ArrayList<>(old.segments());
    segments.add(next);
    state = new LogState(segments, old.startOffset(), old.endOffset(), 0);
  }
}
