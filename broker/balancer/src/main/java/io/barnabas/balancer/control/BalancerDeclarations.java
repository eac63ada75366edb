package io.barnabas.balancer.control;

import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the background task of the balancer. */
public final class BalancerDeclarations {
  public static final BackgroundTask BALANCER =
      BackgroundTask.named(
              "BALANCER", Retries.whileDue(60, 180), "plans and drives the moves of replicas")
          .whileFailing(
              "Lost replicas may not be replaced, and full disks may not be drained.",
              BackgroundTask.LOG_REMEDY);

  private BalancerDeclarations() {}
}
