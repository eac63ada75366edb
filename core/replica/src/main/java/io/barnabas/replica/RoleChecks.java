package io.barnabas.replica;

import io.barnabas.replica.isr.Role;
import java.util.OptionalInt;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.FencedLeaderEpochException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.UnknownLeaderEpochException;

/** Finds the role in which a replica serves a request, or throws the error for its client. */
record RoleChecks(TopicIdPartition id, ReplicationState replication) {
  Role.Leader leader(OptionalInt currentLeaderEpoch) {
    Role.Leader leader = leaderOfFollowers(currentLeaderEpoch);
    if (replication.standsAside()) {
      throw ReplicaErrors.notLeader(id);
    }
    return leader;
  }

  /** For the changes of clients and coordinators, which a mirror refuses. */
  Role.Leader writableLeader(OptionalInt currentLeaderEpoch) {
    Role.Leader leader = leader(currentLeaderEpoch);
    if (replication.mode().isMirrored()) {
      throw ReplicaErrors.mirrored(id);
    }
    return leader;
  }

  /** Followers may fetch even if this node refuses clients, because they may lead next. */
  Role.Leader leaderOfFollowers(OptionalInt currentLeaderEpoch) {
    if (!(role(currentLeaderEpoch) instanceof Role.Leader leader)) {
      throw ReplicaErrors.notLeader(id);
    }
    return leader;
  }

  /**
   * Checks the epoch first, so that a reader with an outdated one learns that, whether this node
   * leads or not.
   */
  Role role(OptionalInt currentLeaderEpoch) {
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
    Role role = role(spec.currentLeaderEpoch());
    if (!role.isReadable()
        || (spec.leaderOnly() && !(role instanceof Role.Leader))
        || replication.standsAside()) {
      throw new NotLeaderOrFollowerException(
          "%s cannot be read here".formatted(id.topicPartition()));
    }
    return role;
  }
}
