package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.UnreadableMetadataException;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.metadata.history.DecisionEvents;
import io.barnabas.metadata.history.MetadataSnapshot;
import io.barnabas.quorum.CommitListener;
import io.barnabas.quorum.Leadership;
import io.barnabas.world.Monitor;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the committed entries of the metadata log, and holds the resulting metadata image and
 * event history. The image's version is the index of the last entry. Each change wakes the threads
 * that wait on the monitor. An entry that cannot be applied is a permanent failure.
 */
final class CommittedState implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(CommittedState.class);

  /** The outcome of a metadata log entry that this node proposed. */
  enum ProposalOutcome {
    /** The outcome of the proposed entry is not known yet. */
    OPEN,
    /** The proposed entry was committed. */
    COMMITTED,
    /** Another entry was committed at the index of the proposed entry. */
    LOST,
    /**
     * A snapshot that covers the proposed entry's index was loaded, so the outcome can no longer be
     * observed.
     */
    UNKNOWN
  }

  private static final class Expected {
    private final long index;
    private final byte[] entry;

    /**
     * The entry's metadata records as they were decided. They include their causes, even if the
     * encoded entry omits the causes.
     */
    private final List<MetadataRecord> records;

    Expected(long index, byte[] entry, List<MetadataRecord> records) {
      this.index = index;
      this.entry = entry;
      this.records = records;
    }
  }

  /** Is notified of the events of each committed entry. Must neither block nor throw. */
  interface EventListener {
    /**
     * Receives the cluster events of one committed entry.
     *
     * @param isOwn whether this process decided the entry
     */
    void onEvents(List<ClusterEvent> events, boolean isOwn);
  }

  private final Monitor monitor;
  private final EventListener listener;
  private final EntryParts parts = new EntryParts();
  private volatile ClusterImage image;
  private volatile Supplier<ClusterHistory> history = () -> ClusterHistory.EMPTY;
  private volatile Leadership leadership = Leadership.NONE;
  private volatile Optional<IOException> failure = Optional.empty();
  private volatile Optional<Expected> expected = Optional.empty();
  private volatile ProposalOutcome proposalOutcome = ProposalOutcome.OPEN;

  CommittedState(Monitor monitor, ClusterImage image) {
    this(monitor, image, (_, _) -> {});
  }

  CommittedState(Monitor monitor, ClusterImage image, EventListener listener) {
    this.monitor = monitor;
    this.listener = listener;
    this.image = image;
  }

  ClusterImage image() {
    return image;
  }

  /**
   * Returns the event history. It includes all events up to any image that the caller has read
   * before this call.
   */
  ClusterHistory history() {
    return history.get();
  }

  /**
   * Returns the permanent failure of the quorum or of applying an entry, or empty if there has been
   * none.
   */
  Optional<IOException> failure() {
    return failure;
  }

  /**
   * Throws if the metadata log could not be replayed, or belongs to another cluster than the given
   * one.
   */
  void checkReplayed(String clusterId) throws IOException {
    if (failure.isPresent()) {
      throw failure.get();
    } else if (!image.clusterId().equals(clusterId)) {
      throw new IOException(
          ("The metadata here is of cluster %s, but this node belongs to cluster %s,"
                  + " by its meta.properties")
              .formatted(image.clusterId(), clusterId));
    }
  }

  /**
   * Starts tracking an entry that is about to be proposed, so that {@link #proposalOutcome} reports
   * its outcome.
   */
  void trackProposal(long index, byte[] entry, List<MetadataRecord> records) {
    proposalOutcome = ProposalOutcome.OPEN;
    expected = Optional.of(new Expected(index, entry, records));
  }

  /** Returns the outcome of the entry that this node proposed last. */
  ProposalOutcome proposalOutcome() {
    return proposalOutcome;
  }

  @Override
  public void loadSnapshot(long index, byte[] snapshot) {
    if (failure.isPresent()) {
      return;
    }
    try {
      MetadataSnapshot decoded = MetadataSnapshot.decode(parts.loadFrom(snapshot));
      ClusterImage loaded = decoded.image();
      if (loaded.version() != index) {
        throw new IllegalStateException(
            "The snapshot of entry %s is of version %s".formatted(index, loaded.version()));
      }
      expected
          .filter(one -> one.index <= index)
          .ifPresent(one -> recordOutcome(ProposalOutcome.UNKNOWN));
      history = decoded::history;
      publishImage(loaded);
    } catch (UnreadableMetadataException | IllegalStateException e) {
      failed(e);
    }
  }

  @Override
  public void committed(long index, byte[] entry) {
    if (failure.isPresent()) {
      return;
    }
    try {
      if (index != image.version() + 1) {
        throw new IllegalStateException(
            "Entry %s was committed after %s".formatted(index, image.version()));
      }
      Optional<byte[]> whole = parts.add(entry);
      if (whole.isPresent()) {
        apply(index, entry, MetadataEntry.decode(whole.get()));
      } else {
        var _ = settleProposal(index, entry, true);
        publishImage(image.apply(List.of()));
      }
    } catch (UnreadableMetadataException | IllegalStateException e) {
      failed(e);
    }
  }

  private void apply(long index, byte[] entry, MetadataEntry decoded) {
    ClusterImage changed = decoded.applyTo(image);
    boolean takenIn = decoded.isFromCurrentController(image);
    Optional<Expected> own = settleProposal(index, entry, takenIn);
    if (takenIn) {
      List<MetadataRecord> records = own.map(one -> one.records).orElse(decoded.records());
      publishImage(changed, records, decoded.timeMs(), own.isPresent());
    } else {
      LOG.info(
          "Ignored entry {} of the metadata log: its controller, of epoch {}, had been replaced"
              + " by the controller of epoch {}",
          index,
          decoded.epoch(),
          image.activeController().epoch());
      publishImage(changed);
    }
  }

  /**
   * Records the outcome of this node's proposal for an index, if it has made one. Returns the
   * proposal if it is the committed entry, and that entry is not ignored.
   */
  private Optional<Expected> settleProposal(long index, byte[] entry, boolean takenIn) {
    Optional<Expected> awaited = expected.filter(one -> one.index == index);
    Optional<Expected> own = awaited.filter(one -> takenIn && Arrays.equals(one.entry, entry));
    awaited.ifPresent(
        _ -> recordOutcome(own.isPresent() ? ProposalOutcome.COMMITTED : ProposalOutcome.LOST));
    return own;
  }

  private void recordOutcome(ProposalOutcome newFate) {
    expected = Optional.empty();
    proposalOutcome = newFate;
  }

  /**
   * Publishes a new image, adds the entry's events to the history, and notifies the event listener.
   * The image comes first, so that a failover does not wait for its history. A thread that reads
   * the history in between computes the same history itself.
   */
  private void publishImage(
      ClusterImage after, List<MetadataRecord> records, long timeMs, boolean isOwn) {
    ClusterImage before = image;
    ClusterHistory earlier = history.get();
    history = () -> earlier.plus(DecisionEvents.of(before, records, timeMs), after);
    publishImage(after);
    try {
      DecisionEvents events = DecisionEvents.of(before, records, timeMs);
      ClusterHistory later = earlier.plus(events, after);
      history = () -> later;
      listener.onEvents(events.events(), isOwn);
    } catch (RuntimeException e) {
      // Every node would fail at the same entry, and a bug in the history must not stop the
      // cluster.
      history = () -> earlier;
      LOG.error("A defect: the history lacks entry {} of the metadata log", after.version(), e);
    }
  }

  private void publishImage(ClusterImage newImage) {
    image = newImage;
    wake();
  }

  private void failed(RuntimeException cause) {
    failed(new IOException("The cluster's metadata cannot be read: " + cause.getMessage(), cause));
  }

  /**
   * Encodes the image and the history as a snapshot. This is refused after a failure: the image
   * lacks the entry that could not be applied, and a snapshot would replace that entry, which a
   * later release may be able to apply.
   *
   * @throws IllegalStateException after a failure
   */
  @Override
  public byte[] snapshot() {
    Optional<IOException> cause = failure;
    if (cause.isPresent()) {
      throw new IllegalStateException(cause.get().getMessage(), cause.get());
    }
    return parts.saveIn(new MetadataSnapshot(image, history()).encode());
  }

  @Override
  public void onLeadershipChanged(Leadership newLeadership) {
    leadership = newLeadership;
    wake();
  }

  Leadership leadership() {
    return leadership;
  }

  @Override
  public void failed(IOException cause) {
    if (failure.isEmpty()) {
      failure = Optional.of(cause);
    }
    wake();
  }

  private void wake() {
    monitor.runLocked(monitor::signalAll);
  }
}
