package io.barnabas.log.inspect;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Compares the batches of a segment with its indexes and with the leader epochs. */
final class SegmentChecks implements Closeable {
  private final List<IndexCheck<?>> indexes = new ArrayList<>();
  private final List<SmallFiles.EpochStart> epochs;
  private boolean hasOtherEpoch;
  private int lastEpoch;

  /** Begins with the last leader epoch of the segment before; -1 if it is unknown. */
  SegmentChecks(List<SmallFiles.EpochStart> epochs, int lastEpoch) {
    this.epochs = epochs;
    this.lastEpoch = lastEpoch;
  }

  int lastEpoch() {
    return lastEpoch;
  }

  void add(IndexCheck<?> check) throws IOException {
    indexes.add(check);
    check.begin();
  }

  void batch(Path log, BatchHeader batch, Consumer<Corruption> found) throws IOException {
    for (IndexCheck<?> index : indexes) {
      index.batch(batch);
    }
    if (!hasOtherEpoch) {
      checkEpoch(log, batch, found);
    }
    lastEpoch = batch.leaderEpoch();
  }

  /** Checks a batch's leader epoch, which its checksum does not cover. */
  private void checkEpoch(Path log, BatchHeader batch, Consumer<Corruption> found) {
    int epoch = batch.leaderEpoch();
    int least = leastEpochAt(batch.baseOffset());
    String wrong = null;
    if (epoch < lastEpoch) {
      wrong = "is a batch of leader epoch %s behind one of %s".formatted(epoch, lastEpoch);
    } else if (epoch < least || epoch > mostEpochAt(batch.baseOffset(), least)) {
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

  private int leastEpochAt(long offset) {
    int least = -1;
    for (SmallFiles.EpochStart start : epochs) {
      least = start.startOffset() <= offset ? start.epoch() : least;
    }
    return least;
  }

  /**
   * The greatest epoch that an offset can have. The checkpoint may lack the newest epochs, and
   * those before its first one.
   */
  private int mostEpochAt(long offset, int least) {
    boolean isBetween = least >= 0 && offset < epochs.getLast().startOffset();
    return isBetween ? least : Integer.MAX_VALUE;
  }

  void gap(Corruption gap) throws IOException {
    for (IndexCheck<?> index : indexes) {
      index.gap(gap);
    }
  }

  void end() {
    indexes.forEach(IndexCheck::end);
  }

  @Override
  public void close() throws IOException {
    for (IndexCheck<?> index : indexes) {
      index.close();
    }
  }
}
