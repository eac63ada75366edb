package io.barnabas.replica;

import io.barnabas.replica.isr.Role;
import java.util.OptionalInt;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.FencedLeaderEpochException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.UnknownLeaderEpochException;

/**
 * Checks that a replica's role and leader epoch allow a request, and otherwise throws the exception
 * for the client.
 */
record RoleChecks(TopicIdPartition id, ReplicationState replication) {
  Role.Leader requireLeader(OptionalInt currentLeaderEpoch) {
    Role.Leader leader = requireLeaderForFollower(currentLeaderEpoch);
    if (replication.refusesClientsForHungDisk()) {
      throw ReplicaErrors.notLeader(id);
    }
    return leader;
  }

  /**
   * Returns the leader's role for a write by a client or a coordinator. Throws if this node does
   * not lead, or if the topic is a read-only mirror.
   */
  Role.Leader requireWritableLeader(OptionalInt currentLeaderEpoch) {
    Role.Leader leader = requireLeader(currentLeaderEpoch);
    if (replication.mode().isMirrored()) {
      throw ReplicaErrors.readOnlyMirror(id);
    }
    return leader;
  }

  /**
   * Returns the leader's role for a follower's fetch. Followers may fetch even while the node
   * refuses clients because of a hung disk, because one of them may lead next.
   */
  Role.Leader requireLeaderForFollower(OptionalInt currentLeaderEpoch) {
    if (!(requireRoleInEpoch(currentLeaderEpoch) instanceof Role.Leader leader)) {
      throw ReplicaErrors.notLeader(id);
    }
    return leader;
  }

  /**
   * Returns the replica's role, and throws if the request names another leader epoch. The epoch is
   * checked before the role, so that a client with outdated metadata gets FENCED_LEADER_EPOCH from
   * followers too.
   */
  Role requireRoleInEpoch(OptionalInt currentLeaderEpoch) {
    Role role = replication.role();
    int asked = currentLeaderEpoch.orElse(role.leaderEpoch());
    if (asked < role.leaderEpoch()) {
      throw new FencedLeaderEpochException(
          "The leader epoch %s of %s is over".formatted(asked, id.topicPartition()));
    }
    if (asked > role.leaderEpoch()) {
      throw new UnknownLeaderEpochException(
          "The leader epoch %s of %s is not known here".formatted(asked, id.topicPartition()));
    }
    return role;
  }

  Role checkReadable(FetchSpec spec) {
    Role role = requireRoleInEpoch(spec.currentLeaderEpoch());
    if (!role.isReadable()
        || (spec.leaderOnly() && !(role instanceof Role.Leader))
        || replication.refusesClientsForHungDisk()) {
      throw new NotLeaderOrFollowerException(
          "%s cannot be read here".formatted(id.topicPartition()));
    }
    return role;
  }
}
