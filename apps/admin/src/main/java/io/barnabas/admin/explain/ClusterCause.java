package io.barnabas.admin.explain;

import static io.barnabas.admin.explain.Severity.ERROR;
import static io.barnabas.admin.explain.Severity.NOTE;
import static io.barnabas.admin.explain.Severity.WARNING;

/**
 * The causes of findings about nodes and the cluster. Causes that also apply to partitions are in
 * {@link TopicCause}.
 */
public enum ClusterCause implements Cause {
  NO_ACTIVE_CONTROLLER(ERROR),
  /** The node has committed metadata that the quorum lacks. */
  METADATA_CONFLICT(ERROR),
  VOTER_SILENT(WARNING),
  NOT_A_VOTER(WARNING),
  TOO_FEW_VOTERS(WARNING),
  /**
   * A node does not respond, but is not fenced. The cluster's verdict is "cannot tell", because
   * only this machine may be cut off from the node.
   */
  NODE_SILENT(WARNING),
  /** The node responds, but the TLS handshake or the authentication with it fails. */
  NODE_HANDSHAKE_FAILS(WARNING),
  CERTIFICATE_EXPIRED(ERROR),
  CERTIFICATE_EXPIRES(WARNING),
  /** Partitions have no leader, and no report names a more specific cause. */
  PARTITIONS_OFFLINE(ERROR),
  /** Partitions are under-replicated, and no report names a more specific cause. */
  PARTITIONS_UNDER_REPLICATED(WARNING),
  /** The node was fenced, or has crashed, several times in a few minutes. */
  NODE_FLAPPING(WARNING),
  CONTROLLER_FLAPPING(WARNING),
  /**
   * A background task of a node fails. The finding is only a note while the next attempt may well
   * succeed.
   */
  TASK_FAILS(WARNING),
  STRAY_FOLDERS(WARNING),
  /** The schema registry's topic has records of another registry that are not served in full. */
  SCHEMAS_UNSUPPORTED(WARNING),
  /**
   * ACLs cannot match as intended. The finding is only a note if no enforced denial is affected.
   */
  ACL_MATCHES_NOTHING(WARNING),

  /**
   * The part of a node's heap for one kind of data is used up. The finding is only a note if no
   * client is delayed.
   */
  HEAP_SHARE_FULL(WARNING),

  LEADERS_ON_ONE_NODE(NOTE),
  SINGLE_REPLICA(NOTE),
  BROKER_CORDONED(NOTE),
  /** The cluster metadata has another value than the one that a node was started with. */
  SETTING_OVERRIDDEN(NOTE),
  /**
   * A disk is forecast to become full. In the explanation of the whole cluster this is only a note.
   */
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
