package io.barnabas.server.tasks;

import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the background tasks of the server module. */
public final class ServerDeclarations {
  public static final BackgroundTask METADATA_NOTES =
      BackgroundTask.named(
              "METADATA_NOTES",
              Retries.AT_INTERVALS,
              "notes the newest metadata entry in each data directory")
          .whileFailing(
              "A loss of recent metadata would go unnoticed.", BackgroundTask.DISK_REMEDY);

  public static final BackgroundTask HOST_LOOKUPS =
      BackgroundTask.named(
              "HOST_LOOKUPS",
              Retries.whileDue(30, 90),
              "resolves the host names in max.connections.per.ip.overrides")
          .whileFailing(
              "The host has the limit of max.connections.per.ip.",
              "Correct the name, or the name server.");

  public static final BackgroundTask AUDIT_TOPIC =
      BackgroundTask.named(
              "AUDIT_TOPIC", Retries.quickly(30), "writes audit records to their topic")
          .whileFailing(
              "Audit records are only in the node's log.",
              "Check that the audit topic exists, and accepts writes.");

  private ServerDeclarations() {}
}
