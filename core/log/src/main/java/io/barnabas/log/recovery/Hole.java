package io.barnabas.log.recovery;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * An offset range for which a damaged log has no readable batch.
 *
 * @param toOffset the exclusive end, or {@link Long#MAX_VALUE} if the log has lost its tail
 * @param epochBefore the leader epoch of the batch before the hole, or empty at the beginning of
 *     the log
 * @param epochAfter the leader epoch of the batch after the hole, or empty at the end of the log
 */
record Hole(long fromOffset, long toOffset, OptionalInt epochBefore, OptionalInt epochAfter) {
  /** Returns the holes that remain before and after batches that fill a part of this hole. */
  List<Hole> remainderAfterFilling(ReadableBatches batches) {
    OptionalInt epoch = OptionalInt.of(batches.leaderEpoch());
    return Stream.of(
            new Hole(fromOffset, batches.fromOffset(), epochBefore, epoch),
            new Hole(
                batches.endOffset(),
                toOffset,
                batches.sizeBytes() == 0 ? epochBefore : epoch,
                epochAfter))
        .filter(rest -> rest.fromOffset < rest.toOffset)
        .toList();
  }
}
