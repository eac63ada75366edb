package io.barnabas.replica.manager;

import io.barnabas.replica.ReplicaContext;
import io.barnabas.replica.recovery.ReplicaRecovery;
import io.barnabas.world.tasks.TaskBoard;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The objects that the reconcilers of all data directories of a node share.
 *
 * @param strays compares the data directories with the first metadata image
 */
record ReconcilerContext(
    ReplicaContext context,
    TaskBoard tasks,
    NodeInImage self,
    OpenReplicas openReplicas,
    ReplicaLocations locations,
    StrayReplicas strays,
    ReplicaRecovery recovery,
    MissingReplicas missing,
    ReplicaMover moves) {
  void forgetReplica(TopicIdPartition id) {
    openReplicas.forgetReplica(id);
    recovery.forgetReplica(id);
    missing.remove(id);
    locations.forgetReplica(id);
  }
}
