package io.barnabas.queues.group;

import io.barnabas.groups.assignor.PartitionId;
import java.util.SortedMap;

/** The changes that one share group waits for from the share coordinator. */
record ShareTask(String group, SortedMap<PartitionId, Change> changes) {
  /** A change of a share partition's state. It has no effect on a state with a higher epoch. */
  sealed interface Change {
    int stateEpoch();
  }

  /** Replaces the state with an empty one. */
  record Initialize(int stateEpoch, long startOffset) implements Change {
    /**
     * The start offset with which the partition's leader applies {@code share.auto.offset.reset}.
     */
    public static final long AUTO_OFFSET = -1;
  }

  record Delete(int stateEpoch) implements Change {}
}
