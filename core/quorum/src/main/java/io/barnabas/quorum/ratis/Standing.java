package io.barnabas.quorum.ratis;

import java.util.List;
import java.util.UUID;

/**
 * How a node that has a cluster stands in it. Nodes up to release 0.1 do not say.
 *
 * @param generation the founding that its directory is from
 * @param settled whether it takes part; before, it asks the others whether there was a later
 *     founding
 * @param restored whether its directory is a copy from a backup that was not compared with the
 *     others yet, so that it does not vote
 * @param invited the nodes that are to have a vote as soon as they have joined
 */
record Standing(Generation generation, boolean settled, boolean restored, List<Integer> invited) {
  Standing {
    invited = List.copyOf(invited);
  }

  static Standing of(ClusterFile known, boolean settled, List<Integer> invited) {
    return new Standing(known.generation(), settled, !settled && known.restored(), invited);
  }

  /** That of a node which does not say. */
  static Standing usual(UUID clusterId) {
    return new Standing(Generation.first(clusterId), true, false, List.of());
  }
}
