package io.barnabas.log.directory;

import io.barnabas.log.disk.HeapBudget;
import io.barnabas.log.settings.HeapLimits;

/** The heap that the logs of a data directory share, as in {@link HeapLimits}. */
public record HeapBudgets(HeapBudget producers, HeapBudget segments, HeapBudget indexes) {
  static HeapBudgets of(HeapLimits limits) {
    return new HeapBudgets(
        new HeapBudget(limits.producerBytes()),
        new HeapBudget(limits.segmentBytes()),
        new HeapBudget(limits.indexBytes()));
  }
}
