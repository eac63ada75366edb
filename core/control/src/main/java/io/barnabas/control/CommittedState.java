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
 * The image and the history that all committed entries lead to. The image's version is the index of
 * the last entry. Each change wakes the threads that wait on the monitor. An entry that cannot be
 * applied is a permanent failure.
 */
final class CommittedState implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(CommittedState.class);

  /** The outcome of an entry that this node proposed. */
  enum Fate {
    /** The outcome is not known yet. */
    OPEN,
    /** The entry was committed. */
    COMMITTED,
    /** Another entry was committed in its place. */
    LOST,
    /** A snapshot covered the entry, so its outcome stays unknown. */
    UNKNOWN
  }

  private static final class Expected {
    private final long index;
    private final byte[] entry;

    /** As they were decided: with their causes, even where the entry has none. */
    private final List<MetadataRecord> records;

    Expected(long index, byte[] entry, List<MetadataRecord> records) {
      this.index = index;
      this.entry = entry;
      this.records = records;
    }
  }

  /** Is told the events of each committed entry. Must neither wait nor throw. */
  interface EventListener {
    /**
     * Takes the events of one entry.
     *
     * @param isOwn whether this process decided them
     */
    void happened(List<ClusterEvent> events, boolean isOwn);
  }

  private final Monitor monitor;
  private final EventListener listener;
  private volatile ClusterImage image;
  private volatile Supplier<ClusterHistory> history = () -> ClusterHistory.EMPTY;
  private volatile Leadership leadership = Leadership.NONE;
  private volatile Optional<IOException> failure = Optional.empty();
  private volatile Optional<Expected> expected = Optional.empty();
  private volatile Fate fate = Fate.OPEN;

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

  /** Has all events up to the image that was read before. */
  ClusterHistory history() {
    return history.get();
  }

  /** The permanent failure of the quorum or the image, if there is one. */
  Optional<IOException> failure() {
    return failure;
  }

  /** Refuses a metadata log that could not be replayed, or that is of another cluster. */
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

  /** Makes {@link #fate} report the outcome of this entry, which is about to be proposed. */
  void expect(long index, byte[] entry, List<MetadataRecord> records) {
    fate = Fate.OPEN;
    expected = Optional.of(new Expected(index, entry, records));
  }

  /** The outcome of the entry that was proposed last. */
  Fate fate() {
    return fate;
  }

  @Override
  public void loadSnapshot(long index, byte[] snapshot) {
    if (failure.isPresent()) {
      return;
    }
    try {
      MetadataSnapshot decoded = MetadataSnapshot.decode(snapshot);
      ClusterImage loaded = decoded.image();
      if (loaded.version() != index) {
        throw new IllegalStateException(
            "The snapshot of entry %s is of version %s".formatted(index, loaded.version()));
      }
      expected.filter(one -> one.index <= index).ifPresent(one -> seen(Fate.UNKNOWN));
      history = decoded::history;
      change(loaded);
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
      MetadataEntry decoded = MetadataEntry.decode(entry);
      ClusterImage changed = decoded.applyTo(image);
      boolean takenIn = decoded.isOfControllerInCharge(image);
      if (!takenIn) {
        LOG.info(
            "Ignored entry {} of the metadata log: its controller, of epoch {}, had been replaced"
                + " by the controller of epoch {}",
            index,
            decoded.epoch(),
            image.activeController().epoch());
      }
      Optional<Expected> awaited = expected.filter(one -> one.index == index);
      Optional<Expected> own = awaited.filter(one -> takenIn && Arrays.equals(one.entry, entry));
      awaited.ifPresent(_ -> seen(own.isPresent() ? Fate.COMMITTED : Fate.LOST));
      if (takenIn) {
        List<MetadataRecord> records = own.map(one -> one.records).orElse(decoded.records());
        change(changed, records, decoded.timeMs(), own.isPresent());
      } else {
        change(changed);
      }
    } catch (UnreadableMetadataException | IllegalStateException e) {
      failed(e);
    }
  }

  private void seen(Fate newFate) {
    expected = Optional.empty();
    fate = newFate;
  }

  /**
   * Publishes the image first, so that a failover does not wait for its history. A reader that
   * comes in between computes the same history for itself.
   */
  private void change(
      ClusterImage after, List<MetadataRecord> records, long timeMs, boolean isOwn) {
    ClusterImage before = image;
    ClusterHistory earlier = history.get();
    history = () -> earlier.plus(DecisionEvents.of(before, records, timeMs), after);
    change(after);
    try {
      DecisionEvents events = DecisionEvents.of(before, records, timeMs);
      ClusterHistory later = earlier.plus(events, after);
      history = () -> later;
      listener.happened(events.events(), isOwn);
    } catch (RuntimeException e) {
      // Every node would fail at the same entry, and no cluster should stop for its history.
      history = () -> earlier;
      LOG.error("A defect: the history lacks entry {} of the metadata log", after.version(), e);
    }
  }

  private void change(ClusterImage newImage) {
    image = newImage;
    wake();
  }

  private void failed(RuntimeException cause) {
    failed(new IOException("The cluster's metadata cannot be read: " + cause.getMessage(), cause));
  }

  /**
   * Encodes the image and the history. Refuses after a failure: the image lacks the entry that
   * could not be applied, and a snapshot would replace that entry, which a later release may be
   * able to apply.
   *
   * @throws IllegalStateException after a failure
   */
  @Override
  public byte[] snapshot() {
    Optional<IOException> cause = failure;
    if (cause.isPresent()) {
      throw new IllegalStateException(cause.get().getMessage(), cause.get());
    }
    return new MetadataSnapshot(image, history()).encode();
  }

  @Override
  public void led(Leadership newLeadership) {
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
