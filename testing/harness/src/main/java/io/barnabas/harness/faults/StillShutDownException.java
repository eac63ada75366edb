package io.barnabas.harness.faults;

import java.io.IOException;
import java.nio.file.Path;

/** A node's file system has not come back after a power cut, so the run cannot judge the node. */
public final class StillShutDownException extends IOException {
  private static final long serialVersionUID = 1;

  StillShutDownException(int node, Path mount, IOException cause) {
    super(
        ("The file system of node %s is still shut down after the power cut, so the run stops"
                + " without a verdict. Another mount or mount namespace may hold %s. (%s)")
            .formatted(node, mount, cause.getMessage()),
        cause);
  }
}
