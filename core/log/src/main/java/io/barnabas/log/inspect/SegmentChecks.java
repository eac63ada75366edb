package io.barnabas.log.inspect;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Checks a segment's batches against its indexes and against the leader epoch checkpoint. */
final class SegmentChecks implements Closeable {
  private final List<IndexCheck<?>> indexes = new ArrayList<>();
  private final List<SmallFiles.EpochStart> epochs;
  private boolean hasOtherEpoch;
  private int lastEpoch;

  /**
   * Creates the checks for one segment. {@code lastEpoch} is the last leader epoch of the previous
   * segment, or -1 if that is unknown.
   */
  SegmentChecks(List<SmallFiles.EpochStart> epochs, int lastEpoch) {
    this.epochs = epochs;
    this.lastEpoch = lastEpoch;
  }

  int lastEpoch() {
    return lastEpoch;
  }

  void add(IndexCheck<?> check) throws IOException {
    indexes.add(check);
    check.readFirstEntry();
  }

  void checkBatch(Path log, BatchHeader batch, Consumer<Corruption> found) throws IOException {
    for (IndexCheck<?> index : indexes) {
      index.checkBatch(batch);
    }
    if (!hasOtherEpoch) {
      checkEpoch(log, batch, found);
    }
    lastEpoch = batch.leaderEpoch();
  }

  /**
   * Checks a batch's leader epoch against the previous batch and the checkpoint, because the
   * batch's checksum does not cover it.
   */
  private void checkEpoch(Path log, BatchHeader batch, Consumer<Corruption> found) {
    int epoch = batch.leaderEpoch();
    int least = minEpochAt(batch.baseOffset());
    String wrong = null;
    if (epoch < lastEpoch) {
      wrong = "is a batch of leader epoch %s behind one of %s".formatted(epoch, lastEpoch);
    } else if (epoch < least || epoch > maxEpochAt(batch.baseOffset(), least)) {
      wrong =
          "is a batch of leader epoch %s, where leader-epoch-checkpoint has %s"
              .formatted(epoch, least);
    }
    if (wrong != null) {
      hasOtherEpoch = true;
      found.accept(
          new Corruption(
              log,
              batch.position(),
              batch.sizeBytes(),
              batch.baseOffset(),
              batch.lastOffset(),
              wrong));
    }
  }

  private int minEpochAt(long offset) {
    int least = -1;
    for (SmallFiles.EpochStart start : epochs) {
      least = start.startOffset() <= offset ? start.epoch() : least;
    }
    return least;
  }

  /**
   * Returns the highest leader epoch that a batch at an offset can have. There is no limit before
   * the checkpoint's first entry or from its last entry on, because it may lack those epochs.
   */
  private int maxEpochAt(long offset, int least) {
    boolean isBetween = least >= 0 && offset < epochs.getLast().startOffset();
    return isBetween ? least : Integer.MAX_VALUE;
  }

  void skipCorruptRegion(Corruption gap) throws IOException {
    for (IndexCheck<?> index : indexes) {
      index.skipCorruptRegion(gap);
    }
  }

  void checkRemainingEntries() {
    indexes.forEach(IndexCheck::checkRemainingEntries);
  }

  @Override
  public void close() throws IOException {
    for (IndexCheck<?> index : indexes) {
      index.close();
    }
  }
}
