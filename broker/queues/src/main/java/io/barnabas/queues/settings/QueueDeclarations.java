package io.barnabas.queues.settings;

import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the heap shares and background task of queues (share groups). */
public final class QueueDeclarations {
  public static final HeapShare QUEUES =
      HeapShare.named("queues", "share sessions, share partitions and their unfinished records")
          .percentOfHeap(1, 6)
          .holdsUpClientsAtLimit(
              "A group gets half of what the others leave. From 75 % of that, its partitions"
                  + " deliver new records only while fewer than 8 are unfinished. New sessions get"
                  + " SHARE_SESSION_LIMIT_REACHED, and new partitions REPLICA_NOT_AVAILABLE.");

  public static final HeapShare SHARE_STATE =
      HeapShare.named("share_state", "stored states of share partitions")
          .percentOfHeap(1, 8)
          .holdsUpClientsAtLimit(
              "A group gets half of what the others leave of the first 60 %. Then its partitions"
                  + " deliver only their oldest unfinished records: at least 8, and one at the"
                  + " limit. At 80 %, new share partitions are not initialized.");

  public static final HeapShare SHARE_SUMMARIES =
      HeapShare.named("share_summaries", "pending reads of share groups' offsets")
          .percentOfHeap(0.3, 3)
          .holdsUpClientsAtLimit("Further reads get COORDINATOR_NOT_AVAILABLE.");

  public static final HeapShare DEAD_LETTERS =
      HeapShare.named("dead_letters", "dead letters that are being written")
          .percentOfHeap(1.3, 8)
          .minLimitMib(12)
          .holdsUpClientsAtLimit("The write is repeated later.");

  public static final BackgroundTask SHARE_STATE_CHANGES =
      BackgroundTask.named(
              "SHARE_STATE_CHANGES",
              Retries.whileDue(30, 60),
              "initializes and deletes the state of share groups")
          .reportsFailuresByGroup()
          .whileFailing(
              "The group gets no records of new partitions, and its reset or deletion waits.",
              "Bring the leaders and in-sync replicas of __share_group_state back.");

  private QueueDeclarations() {}
}
