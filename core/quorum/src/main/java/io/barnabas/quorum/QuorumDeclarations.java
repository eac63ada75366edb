package io.barnabas.quorum;

import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the background task of the metadata quorum. */
public final class QuorumDeclarations {
  public static final BackgroundTask METADATA_SNAPSHOTS =
      BackgroundTask.named(
              "METADATA_SNAPSHOTS", Retries.AT_INTERVALS, "takes snapshots of the metadata log")
          .whileFailing(
              "The metadata log grows, and restarts take longer.", BackgroundTask.DISK_REMEDY);

  private QuorumDeclarations() {}
}
