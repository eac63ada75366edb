package io.barnabas.control;

import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the heap shares and background tasks of the controller. */
public final class ControlDeclarations {
  public static final HeapShare PARTITIONS =
      HeapShare.named("partitions", "topics, partitions and the node's replicas")
          .percentOfHeap(4, 20)
          .holdsUpClientsAtLimit(
              "The active controller refuses requests with POLICY_VIOLATION. Internal topics are"
                  + " still created.");

  public static final HeapShare CONFIGS =
      HeapShare.named("configs", "configs, ACLs, SCRAM credentials and quotas")
          .percentOfHeap(1, 3)
          .holdsUpClientsAtLimit(
              "New entries get POLICY_VIOLATION, settings of topics and groups already at 90 %."
                  + " Existing ones can be changed and deleted.");

  public static final HeapShare DELEGATION_TOKENS =
      HeapShare.named("delegation_tokens", "delegation tokens")
          .percentOfHeap(0.2, 1)
          .holdsUpClientsAtLimit("New tokens get POLICY_VIOLATION.");

  public static final HeapShare EVENT_LOG =
      HeapShare.named("event_log", "events that wait to be logged, up to 8 MiB")
          .percentOfHeap(1, 1)
          .degradesAtLimit("A line says how many were skipped.");

  public static final BackgroundTask CONTROLLER_REGISTRATION =
      BackgroundTask.named(
              "CONTROLLER_REGISTRATION", Retries.AT_INTERVALS, "registers the node as a controller")
          .whileFailing(
              "Upgrades cannot be finalized, and tools do not find this controller.",
              BackgroundTask.LOG_REMEDY);

  public static final BackgroundTask FENCING =
      BackgroundTask.named(
              "FENCING", Retries.whileDue(5, 10), "fences brokers whose session has ended")
          .whileFailing(
              "A dead broker may still be the leader of partitions.", BackgroundTask.QUORUM_REMEDY);

  public static final BackgroundTask PREFERRED_LEADERS =
      BackgroundTask.named(
              "PREFERRED_LEADERS",
              Retries.quickly(10),
              "returns leaderships to the preferred replicas")
          .whileFailing("Some brokers lead more than their share.", BackgroundTask.QUORUM_REMEDY);

  public static final BackgroundTask FINALIZATION =
      BackgroundTask.named("FINALIZATION", Retries.whileDue(30, 60), "finalizes an upgrade")
          .whileFailing("The features of the new release stay off.", BackgroundTask.QUORUM_REMEDY);

  private ControlDeclarations() {}
}
