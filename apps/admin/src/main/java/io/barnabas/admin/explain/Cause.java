package io.barnabas.admin.explain;

/** The cause of a finding. Each subject has an enum of its causes. */
public interface Cause {
  /** The name in JSON. Programs match it, so it never changes. */
  String name();

  /** The severity of a finding with this cause, unless the finding has its own. */
  Severity severity();

  default Scope scope() {
    return Scope.CLUSTER;
  }
}
