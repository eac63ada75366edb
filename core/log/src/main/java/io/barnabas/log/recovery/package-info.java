/**
 * The rules by which recovery distinguishes a torn write from lost records, and the repair of
 * damaged logs. This package also owns the writing of set-aside folders. Start at {@link
 * io.barnabas.log.recovery.CheckpointedOffsets}, then read {@link
 * io.barnabas.log.recovery.BatchJudge} and {@link io.barnabas.log.recovery.LogRepair}.
 *
 * <pre>
 * log start        recovery point       high watermark       end of the file
 *     |--- fsynced ------|--- acknowledged ---|--- may be torn ------|
 * a bad batch here is:
 *       corruption            a lost tail       a torn or ambiguous tail
 * </pre>
 *
 * <p>A repair surveys the log for holes, copies their batches from other replicas, and rewrites the
 * segments. The invariants are that only a torn write is deleted without a copy, that a loss is
 * recorded before its gap is created, and that a repair never lets an offset be used twice.
 *
 * <p>The package has no threads or locks. One thread at a time loads or repairs a log, while it is
 * closed. Only {@code FolderBatches} also reads the files of an open log.
 */
@NullMarked
package io.barnabas.log.recovery;

import org.jspecify.annotations.NullMarked;
