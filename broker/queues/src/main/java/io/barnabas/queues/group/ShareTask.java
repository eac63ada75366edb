package io.barnabas.queues.group;

import io.barnabas.groups.assignor.PartitionId;
import java.util.SortedMap;

/**
 * The initializations and deletions of share partitions that one share group still needs the share
 * coordinator to apply.
 */
record ShareTask(String group, SortedMap<PartitionId, Change> changes) {
  /** A change of a share partition's state. It has no effect on a state with a higher epoch. */
  sealed interface Change {
    int stateEpoch();
  }

  /** Replaces a share partition's state with an empty one that has the given start offset. */
  record Initialize(int stateEpoch, long startOffset) implements Change {
    /**
     * The start offset that tells the partition's leader to choose one by {@code
     * share.auto.offset.reset}.
     */
    public static final long AUTO_OFFSET = -1;
  }

  record Delete(int stateEpoch) implements Change {}
}
