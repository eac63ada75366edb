package io.barnabas.log.directory;

import io.barnabas.log.disk.HeapBudget;
import io.barnabas.log.settings.HeapLimits;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.heap.HeapAllowance;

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
    HeapAllowance fullIndexes = node.of(LogDeclarations.FULL_INDEXES);
    HeapAllowance epochs = node.of(LogDeclarations.LEADER_EPOCHS);
    return new HeapBudgets(
        new HeapBudget(node.of(LogDeclarations.PRODUCERS), limits.producerBytes()),
        new HeapBudget(node.of(LogDeclarations.SEGMENTS), limits.segmentBytes()),
        new HeapBudget(node.of(LogDeclarations.ACTIVE_INDEXES), limits.indexBytes()),
        new HeapBudget(fullIndexes, fullIndexes.maxBytes()),
        new HeapBudget(epochs, epochs.maxBytes()));
  }
}
