package io.barnabas.quorum.ratis.rpc;

import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.storage.Generation;
import java.util.List;
import java.util.UUID;

/**
 * The status of a node within its cluster, as sent in membership responses. Releases up to 0.1 do
 * not send it.
 *
 * @param generation the generation that the node's directory belongs to
 * @param settled whether the node takes part in the quorum; before that, it is still checking
 *     whether there was a re-bootstrap
 * @param restored whether its directory is a copy from a backup that was not compared with the
 *     other voters' yet, so that it does not vote
 * @param invited the nodes that become voters as soon as they have joined
 */
public record MembershipStatus(
    Generation generation, boolean settled, boolean restored, List<Integer> invited) {
  public MembershipStatus {
    invited = List.copyOf(invited);
  }

  public static MembershipStatus of(ClusterFile known, boolean settled, List<Integer> invited) {
    return new MembershipStatus(known.generation(), settled, !settled && known.restored(), invited);
  }

  /**
   * Returns the status that is assumed for a node of an old release that sends none: it takes part
   * in the cluster's first generation.
   */
  public static MembershipStatus assumedForOldRelease(UUID clusterId) {
    return new MembershipStatus(Generation.first(clusterId), true, false, List.of());
  }
}
