package io.barnabas.replica.manager;

import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the background tasks of a broker's replicas. */
public final class ReplicaDeclarations {
  public static final BackgroundTask REPLICA_CHANGES =
      BackgroundTask.named(
              "REPLICA_CHANGES",
              Retries.whileDue(10, 10),
              "changes the roles and settings of replicas as the metadata says")
          .whileFailing(
              "These replicas are not served, or keep an outdated state.",
              BackgroundTask.LOG_REMEDY);

  public static final BackgroundTask DIRECTORY_MOVES =
      BackgroundTask.named(
              "DIRECTORY_MOVES",
              Retries.whileDue(10, 15),
              "moves replicas between data directories")
          .whileFailing("The replicas stay where they are.", BackgroundTask.DISK_REMEDY);

  private ReplicaDeclarations() {}
}
