package io.barnabas.chaos.secured;

import io.barnabas.harness.BrokerProcess;
import java.util.Arrays;
import java.util.Optional;

/** Asks the system for a node's process, because another thread ends and starts the nodes. */
final class RunningNode {
  private RunningNode() {}

  /** The child of this JVM that has the node's settings; empty while the node does not run. */
  static Optional<ProcessHandle> of(BrokerProcess node) {
    String settings = node.dataDirectory().resolveSibling("node.properties").toString();
    return ProcessHandle.current()
        .children()
        .filter(child ->
            child.info().arguments().stream().flatMap(Arrays::stream).anyMatch(settings::equals))
        .findFirst();
  }
}
