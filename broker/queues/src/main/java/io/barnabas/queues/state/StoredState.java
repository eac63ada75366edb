package io.barnabas.queues.state;

import java.util.List;

/**
 * A share partition's state as its leader loads it from the share coordinator. Any offset from the
 * start offset on that is in no range is available, with a delivery count of 0.
 *
 * @param startOffset -1 if it has not been chosen yet
 * @param ranges ascending, disjoint, and not below the start offset; the first may be finished
 */
public record StoredState(int stateEpoch, long startOffset, List<StateRange> ranges) {}
