package io.barnabas.admin.explain;

import static io.barnabas.admin.explain.Severity.ERROR;
import static io.barnabas.admin.explain.Severity.NOTE;
import static io.barnabas.admin.explain.Severity.WARNING;

/** The causes of findings about nodes. Those that they share with partitions are topic causes. */
public enum ClusterCause implements Cause {
  NO_ACTIVE_CONTROLLER(ERROR),
  /** The node has committed metadata that the quorum lacks. */
  METADATA_CONFLICT(ERROR),
  VOTER_SILENT(WARNING),
  NOT_A_VOTER(WARNING),
  TOO_FEW_VOTERS(WARNING),
  /**
   * The cluster's verdict is then "cannot tell": only this machine may be cut off from the node.
   */
  NODE_SILENT(WARNING),
  /** The node responds, but the TLS handshake or the authentication with it fails. */
  NODE_HANDSHAKE_FAILS(WARNING),
  CERTIFICATE_EXPIRED(ERROR),
  CERTIFICATE_EXPIRES(WARNING),
  /** No report names the cause. */
  PARTITIONS_OFFLINE(ERROR),
  /** No report names the cause. */
  PARTITIONS_UNDER_REPLICATED(WARNING),
  /** The node was fenced, or has crashed, several times in a few minutes. */
  NODE_FLAPPING(WARNING),
  CONTROLLER_FLAPPING(WARNING),
  /** A note while the next attempt may well succeed. */
  TASK_FAILS(WARNING),
  STRAY_FOLDERS(WARNING),
  /** The schema registry's topic has records of another registry that are not served in full. */
  SCHEMAS_UNSUPPORTED(WARNING),

  /** A note if the share holds up no client. */
  HEAP_SHARE_FULL(WARNING),

  LEADERS_ON_ONE_NODE(NOTE),
  SINGLE_REPLICA(NOTE),
  BROKER_CORDONED(NOTE),
  /** The cluster metadata has another value than the one that a node was started with. */
  SETTING_OVERRIDDEN(NOTE),
  /** For the cluster this is a note, because it is a forecast. */
  DISK_FILLING(WARNING),
  DISK_USAGE(NOTE),
  NODE_LOAD(NOTE);

  private final Severity severity;

  ClusterCause(Severity severity) {
    this.severity = severity;
  }

  @Override
  public Severity severity() {
    return severity;
  }
}
