package io.barnabas.admin.explain.balancer;

import io.barnabas.admin.explain.Cause;
import io.barnabas.admin.explain.Severity;

/** The causes of findings about the balancer. What it fails to heal has a finding of its own. */
public enum BalancerCause implements Cause {
  BALANCER_MOVES,
  BALANCER_PAUSED,
  BALANCER_STALLED,
  BALANCER_WAITS,
  MAINTENANCE,
  VOTER_REPLACEMENT;

  @Override
  public Severity severity() {
    return Severity.NOTE;
  }
}
