package io.barnabas.coordinator;

import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the heap share and background tasks of the runtime that all coordinators use. */
public final class CoordinatorDeclarations {
  public static final HeapShare QUEUED_JOINS =
      HeapShare.named(
              "queued_joins",
              "JoinGroup and SyncGroup requests over 8 KiB that wait for the coordinator")
          .percentOfHeap(0.4, 1.4)
          .holdsUpClientsAtLimit("The next such request gets COORDINATOR_NOT_AVAILABLE.");

  public static final BackgroundTask COORDINATOR_LOADS =
      BackgroundTask.named(
              "COORDINATOR_LOADS",
              Retries.whileDue(5, 60),
              "loads the state of groups, transactions, queues and remote segments")
          .whileFailing("Clients of this coordinator wait.", BackgroundTask.LOG_REMEDY);

  public static final BackgroundTask COORDINATOR_TIMERS =
      BackgroundTask.named(
              "COORDINATOR_TIMERS",
              Retries.whileDue(0, 60),
              "runs the coordinators' timers and pending work")
          .whileFailing(
              "Sessions, offsets or transactions may not expire.", BackgroundTask.DEFECT_REMEDY);

  private CoordinatorDeclarations() {}
}
