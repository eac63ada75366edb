package io.barnabas.admin.explain;

/** Which team has to act on a finding. */
public enum Scope {
  /** The operators of the nodes. */
  CLUSTER,
  /** The owners of an application that produces or consumes. */
  CLIENTS
}
