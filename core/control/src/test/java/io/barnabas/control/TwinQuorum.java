package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.quorum.CommitListener;
import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.Quorum;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A quorum in memory to which other nodes also write. Their entries come first when a test says so.
 * It commits on a thread of its own, after a random time.
 */
final class TwinQuorum implements Quorum {
  private static final long SLOWEST_NANOS = 5_000_000;

  private static final QuorumMember SELF = new QuorumMember(1, new UUID(1, 1), "127.0.0.1", 9093);

  private final World world;
  private final Monitor monitor;
  private final Deque<Runnable> work = new ArrayDeque<>();
  private final Deque<MetadataRecord> rivals = new ArrayDeque<>();
  private final List<byte[]> entries = new ArrayList<>();
  private Supplier<Optional<QuorumStatus.Progress>> otherVoter = Optional::empty;
  private ClusterImage image;
  private @Nullable CommitListener listener;
  private @Nullable IOException failure;
  private @Nullable IOException nextRefusal;
  private boolean closed;
  private volatile boolean quiet;
  private volatile boolean hangs;
  private boolean hidesNext;
  private boolean hides;
  private int refused;

  /** Records that others have committed and this node has not received. */
  private final List<MetadataRecord> unheard = new ArrayList<>();

  TwinQuorum(World world, String clusterId) {
    this.world = world;
    image = ClusterImage.empty(clusterId);
    monitor = world.threads().newMonitor();
  }

  @Override
  public void start(CommitListener newListener) {
    listener = newListener;
    newListener.onLeadershipChanged(leadership());
    world.threads().startVirtual("twin-quorum", this::run);
  }

  @Override
  public CompletableFuture<Long> readIndex() {
    return quiet
        ? new CompletableFuture<>()
        : CompletableFuture.completedFuture((long) entries.size() + unheard.size());
  }

  @Override
  public Leadership leadership() {
    return new Leadership(OptionalInt.of(SELF.nodeId()), 1, true);
  }

  /** Adds a voter to the status. It takes no part in anything else. */
  void showVoter(Supplier<QuorumStatus.Progress> voter) {
    otherVoter = () -> Optional.of(voter.get());
  }

  @Override
  public QuorumStatus status() {
    return new QuorumStatus(
        leadership(),
        entries.size(),
        Stream.concat(
                Stream.of(new QuorumStatus.Progress(SELF, entries.size(), -1, -1)),
                otherVoter.get().stream())
            .toList(),
        List.of(),
        QuorumStatus.Own.ofLeader(SELF.nodeId()));
  }

  @Override
  public CompletableFuture<Void> addVoter(QuorumMember member) {
    return CompletableFuture.failedFuture(new IOException("A twin's members do not change"));
  }

  @Override
  public CompletableFuture<Void> removeVoter(int nodeId, UUID directoryId) {
    return CompletableFuture.failedFuture(new IOException("A twin's members do not change"));
  }

  /** Puts another node's entry before the next one that is proposed. */
  void letAnotherComeFirst(MetadataRecord record) {
    locked(() -> rivals.add(record));
  }

  /** Commits another node's entry. */
  void commitOfAnother(MetadataRecord record) {
    later(() -> commit(ofAnother(record)));
  }

  /** Commits another node's entry without delivering it to this node. */
  void commitUnheard(MetadataRecord record) {
    locked(() -> unheard.add(record));
  }

  /** Delivers the other nodes' entries to this node. */
  void letHear() {
    for (MetadataRecord record : List.copyOf(unheard)) {
      later(() -> {
        commit(ofAnother(record));
        unheard.remove(record);
      });
    }
  }

  /** Commits an entry that no correct node would propose. */
  void commitBroken(byte[] entry) {
    later(() -> tell(entry));
  }

  private byte[] ofAnother(MetadataRecord record) {
    return MetadataEntry.encoded(image, image.activeController().epoch(), 0, List.of(record));
  }

  /** Makes the next proposal fail without changing the quorum. */
  void refuseNext(IOException cause) {
    locked(() -> nextRefusal = cause);
  }

  /** Sets whether the quorum ignores requests for the newest version. */
  void beQuiet(boolean nowQuiet) {
    quiet = nowQuiet;
  }

  /** Ignores all further proposals, as with a hung disk. */
  void hang() {
    hangs = true;
  }

  /**
   * Accepts the next proposal without confirming it, and shows it in a snapshot after its second
   * try.
   */
  void hideNext() {
    locked(() -> hidesNext = true);
  }

  /** Fails for good, together with the next proposal if none is under way. */
  void fail(IOException cause) {
    locked(() -> failure = cause);
  }

  int refused() {
    return refused;
  }

  List<byte[]> entries() {
    return entries;
  }

  @Override
  public CompletableFuture<Boolean> propose(long expectedIndex, byte[] entry) {
    CompletableFuture<Boolean> outcome = new CompletableFuture<>();
    if (!hangs) {
      later(() -> carryOut(expectedIndex, entry, outcome));
    }
    return outcome;
  }

  private void carryOut(long expectedIndex, byte[] entry, CompletableFuture<Boolean> outcome) {
    IOException refusal = nextRefusal;
    nextRefusal = null;
    if (failure != null) {
      outcome.completeExceptionally(failure);
      told().failed(failure);
    } else if (refusal != null) {
      outcome.completeExceptionally(refusal);
    } else if (hidesNext) {
      hidesNext = false;
      hides = true;
      image = MetadataEntry.decode(entry).applyTo(image);
      entries.add(entry);
      outcome.completeExceptionally(new IOException("The connection is gone"));
    } else if (hides) {
      hides = false;
      told().loadSnapshot(entries.size(), ImageCodec.encode(image));
      outcome.complete(false);
    } else if (!rivals.isEmpty() || expectedIndex != entries.size()) {
      refused++;
      // The proposer may learn of its refusal before it gets the entry that came first.
      outcome.complete(false);
      world.threads().sleep(world.randomness().nextInt((int) SLOWEST_NANOS));
      while (!rivals.isEmpty()) {
        commit(ofAnother(rivals.remove()));
      }
    } else {
      commit(entry);
      outcome.complete(true);
    }
  }

  private void commit(byte[] entry) {
    image = MetadataEntry.decode(entry).applyTo(image);
    tell(entry);
  }

  private void tell(byte[] entry) {
    entries.add(entry);
    told().committed(entries.size(), entry);
  }

  private CommitListener told() {
    if (listener == null) {
      throw new IllegalStateException("Not started");
    }
    return listener;
  }

  private void run() {
    while (true) {
      monitor.lock();
      Runnable next;
      try {
        while (work.isEmpty() && !closed) {
          monitor.await();
        }
        if (work.isEmpty()) {
          return;
        }
        next = work.remove();
      } finally {
        monitor.unlock();
      }
      world.threads().sleep(world.randomness().nextInt((int) SLOWEST_NANOS));
      next.run();
    }
  }

  private void later(Runnable step) {
    locked(() -> work.add(step));
  }

  private void locked(Runnable change) {
    monitor.lock();
    try {
      change.run();
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  @Override
  public boolean transferLeadership() {
    return false;
  }

  @Override
  public void close() {
    locked(() -> closed = true);
  }
}
