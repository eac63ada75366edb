package io.barnabas.tiering.s3;

import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the heap shares and background tasks of tiered storage and backups. */
public final class TieringDeclarations {
  private static final String STORE_REMEDY =
      "Check the object store, and that the nodes may list, read, write and delete in it.";

  public static final HeapShare REMOTE_SEGMENTS =
      HeapShare.named("remote_segments", "remote segments")
          .percentOfHeap(0.5, 1.5)
          .degradesAtLimit("Uploads fail, and segments stay on disk.");

  public static final HeapShare REMOTE_READS =
      HeapShare.named(
              "remote_reads",
              "cached indexes of remote segments, and waiting downloads and searches")
          .percentOfHeap(1.5, 1.5)
          .degradesAtLimit(
              "The least recently used index is evicted. Fetches wait, and searches get"
                  + " REQUEST_TIMED_OUT.");

  public static final BackgroundTask STORE_CHECK =
      BackgroundTask.named(
              "STORE_CHECK", Retries.quickly(30), "checks that all nodes share the object store")
          .whileFailing("The node writes nothing to the store.", STORE_REMEDY);

  public static final BackgroundTask BUCKET_OWNER =
      BackgroundTask.named(
              "BUCKET_OWNER",
              Retries.quickly(5),
              "checks that no copy of the cluster uses its folder in the object store")
          .whileFailing(
              "Uploads, backups and deletions may stop, or a copy of the cluster may go unnoticed.",
              "Run 'barnabas tiering claim' to see the folder's owner, and check the object"
                  + " store.");

  public static final BackgroundTask REMOTE_SEGMENT_LISTS =
      BackgroundTask.named(
              "REMOTE_SEGMENT_LISTS",
              Retries.quickly(60),
              "follows the tiered partitions, and marks those of deleted topics")
          .whileFailing(
              "Uploads or deletions do not begin.",
              "Bring the leaders and in-sync replicas of __remote_segments back.");

  public static final BackgroundTask BACKUPS =
      BackgroundTask.named("BACKUPS", Retries.quickly(5), "writes backups to the object store")
          .whileFailing(
              "A restore from the bucket would lack recent records, or be impossible.",
              STORE_REMEDY);

  public static final BackgroundTask RESTORE =
      BackgroundTask.named(
              "RESTORE", Retries.quickly(30), "restores a cluster from the object store")
          .whileFailing("The restore does not advance.", STORE_REMEDY);

  public static final BackgroundTask SWEEP =
      BackgroundTask.named(
              "SWEEP",
              Retries.AT_INTERVALS,
              "compares the object store with the list of remote segments")
          .whileFailing(
              "Orphans stay in the store, and missing objects go unnoticed.", STORE_REMEDY);

  public static final BackgroundTask REMOTE_DELETIONS =
      BackgroundTask.named(
              "REMOTE_DELETIONS",
              Retries.AT_INTERVALS,
              "deletes expired remote segments and old backups")
          .whileFailing("Deleted records stay in the object store.", STORE_REMEDY);

  private TieringDeclarations() {}
}
