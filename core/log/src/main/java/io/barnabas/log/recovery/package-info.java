/**
 * The rules by which recovery tells a torn write from a loss, and the files that it gives up.
 *
 * <p>Owns the judgement of batches and of the bytes behind them, the folders with files that were
 * set aside, and the rewriting of a log whose loss the operator has accepted. Start at {@link
 * io.barnabas.log.recovery.CheckpointedOffsets}, then {@link io.barnabas.log.recovery.BatchJudge}.
 */
@NullMarked
package io.barnabas.log.recovery;

import org.jspecify.annotations.NullMarked;
