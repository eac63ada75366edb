package io.barnabas.metadata;

/**
 * A request to the controller, as a pure function from the metadata image to metadata records and a
 * response.
 */
@FunctionalInterface
public interface Command<A> {
  /**
   * Decides this command on an image. It must have no side effects, because it is called again on a
   * newer image if the quorum does not commit the records.
   *
   * @param nowMs milliseconds since 1970-01-01 UTC
   */
  Decision<A> decide(ClusterImage image, long nowMs);

  /**
   * Returns whether the command comes from a node of the cluster or the controller itself. Such
   * commands are decided before those of clients.
   */
  default boolean isFromClusterNode() {
    return false;
  }

  /**
   * Returns whether the controller commits this command's records however many they are. The
   * cluster needs such commands in order to recover, and their senders cannot split them.
   */
  default boolean mayHaveAnySize() {
    return isFromClusterNode();
  }
}
