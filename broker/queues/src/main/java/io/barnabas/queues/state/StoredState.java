package io.barnabas.queues.state;

import java.util.List;

/**
 * What a partition's leader loads. An offset at or after the start that is in no range is available
 * and has a delivery count of 0.
 *
 * @param startOffset -1 if it has not been chosen yet
 * @param ranges ascending, disjoint, and not below the start offset. The first may be finished.
 */
public record StoredState(int stateEpoch, long startOffset, List<StateRange> ranges) {}
