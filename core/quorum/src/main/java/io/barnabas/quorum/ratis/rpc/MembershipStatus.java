package io.barnabas.quorum.ratis.rpc;

import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.storage.Generation;
import java.util.List;
import java.util.UUID;

/**
 * How a node that has a cluster stands in it. Nodes up to release 0.1 do not say.
 *
 * @param generation the bootstrap that its directory is from
 * @param settled whether it takes part; before, it asks the others whether there was a later
 *     bootstrap
 * @param restored whether its directory is a copy from a backup that was not compared with the
 *     others yet, so that it does not vote
 * @param invited the nodes that are to have a vote as soon as they have joined
 */
public record MembershipStatus(
    Generation generation, boolean settled, boolean restored, List<Integer> invited) {
  public MembershipStatus {
    invited = List.copyOf(invited);
  }

  public static MembershipStatus of(ClusterFile known, boolean settled, List<Integer> invited) {
    return new MembershipStatus(known.generation(), settled, !settled && known.restored(), invited);
  }

  /** That of a node which does not say. */
  public static MembershipStatus usual(UUID clusterId) {
    return new MembershipStatus(Generation.first(clusterId), true, false, List.of());
  }
}
