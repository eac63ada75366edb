package io.barnabas.replica.manager;

import io.barnabas.replica.ReplicaContext;
import io.barnabas.replica.recovery.ReplicaRecovery;
import io.barnabas.world.tasks.TaskBoard;
import org.apache.kafka.common.TopicIdPartition;

/**
 * What the data directories of a node share about its replicas.
 *
 * @param strays compares the directories with the first image
 */
record ReconcilerContext(
    ReplicaContext context,
    TaskBoard tasks,
    NodeInImage self,
    OpenReplicas roles,
    ReplicaLocations locations,
    StrayReplicas strays,
    ReplicaRecovery recovery,
    MissingReplicas gone,
    ReplicaMover moves) {
  void left(TopicIdPartition id) {
    roles.left(id);
    recovery.left(id);
    gone.remove(id);
    locations.left(id);
  }
}
