package io.barnabas.replica;

import org.apache.kafka.common.TopicIdPartition;

/**
 * What the data directories of a node share about its replicas.
 *
 * @param homes the directory of each replica
 * @param strays compares the directories with the first image
 */
record NodeReplicas(
    ReplicaContext context,
    NodeInImage self,
    Roles roles,
    Homes homes,
    Strays strays,
    Repairs repairs,
    GoneReplicas gone,
    Moves moves) {
  /** Forgets a replica that has left this node. */
  void left(TopicIdPartition id) {
    roles.left(id);
    repairs.left(id);
    gone.remove(id);
    homes.left(id);
  }
}
