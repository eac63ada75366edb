package io.barnabas.server;

import io.barnabas.metadata.ClusterImage;

/** Gives tests in other packages access to a node's state. */
public final class NodeView {
  private NodeView() {}

  /** The cluster metadata that a node has. */
  public static ClusterImage image(Node node) {
    return node.image();
  }
}
