package io.barnabas.log.recovery;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Offsets for which a damaged log has no readable batch.
 *
 * @param toOffset not included; {@link Long#MAX_VALUE} if the log has lost its end
 * @param epochBefore of the batch before the hole; empty at the beginning of the log
 * @param epochAfter of the batch behind the hole; empty at the end of the log
 */
record Hole(long fromOffset, long toOffset, OptionalInt epochBefore, OptionalInt epochAfter) {
  /** What is left of the hole before and behind batches that fill a part of it. */
  List<Hole> without(ReadableBatches batches) {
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
