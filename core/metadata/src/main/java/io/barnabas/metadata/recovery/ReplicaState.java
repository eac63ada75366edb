package io.barnabas.metadata.recovery;

/**
 * The health of one replica.
 *
 * @param generation the partition epoch in which the controller last set the health; 0 if it never
 *     has. A broker's report names the generation that it is about, so that the controller can
 *     refuse a report that was overtaken by a later decision
 */
public record ReplicaState(int broker, ReplicaHealth health, int generation) {
  /** The state of a replica that has never been reported as corrupt. */
  public static ReplicaState initial(int broker) {
    return new ReplicaState(broker, ReplicaHealth.INTACT, 0);
  }
}
