package io.barnabas.log.directory;

import io.barnabas.log.disk.HeapBudget;
import io.barnabas.log.settings.HeapLimits;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.heap.HeapShare;

/**
 * The heap budgets that the logs of a data directory share, one for each kind of data. See {@link
 * HeapLimits}.
 */
public record HeapBudgets(
    HeapBudget producers,
    HeapBudget segments,
    HeapBudget indexes,
    HeapBudget fullIndexes,
    HeapBudget epochs) {
  static HeapBudgets of(HeapAccount node, HeapLimits limits) {
    HeapAllowance fullIndexes = node.of(HeapShare.FULL_INDEXES);
    HeapAllowance epochs = node.of(HeapShare.LEADER_EPOCHS);
    return new HeapBudgets(
        new HeapBudget(node.of(HeapShare.PRODUCERS), limits.producerBytes()),
        new HeapBudget(node.of(HeapShare.SEGMENTS), limits.segmentBytes()),
        new HeapBudget(node.of(HeapShare.ACTIVE_INDEXES), limits.indexBytes()),
        new HeapBudget(fullIndexes, fullIndexes.maxBytes()),
        new HeapBudget(epochs, epochs.maxBytes()));
  }
}
