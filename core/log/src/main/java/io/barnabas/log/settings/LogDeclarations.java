package io.barnabas.log.settings;

import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the heap shares and background tasks of the storage engine. */
public final class LogDeclarations {
  public static final HeapShare PRODUCERS =
      HeapShare.named("producers", "producer IDs in the logs")
          .percentOfHeap(2, 10)
          .holdsUpClientsAtLimit(
              "Producers that have been idle for five minutes expire. If that is not enough, new"
                  + " producers get THROTTLING_QUOTA_EXCEEDED.");

  public static final HeapShare SEGMENTS =
      HeapShare.named("segments", "segments")
          .percentOfHeap(0.5, 4)
          .degradesAtLimit(
              "A partition with 16 segments rolls only at 256 MiB, which delays retention and"
                  + " compaction.");

  public static final HeapShare ACTIVE_INDEXES =
      HeapShare.named("active_indexes", "index entries of active segments")
          .percentOfHeap(0.5, 4)
          .degradesAtLimit("The index keeps one entry per 256 KiB.");

  public static final HeapShare FULL_INDEXES =
      HeapShare.named("full_indexes", "index entries of full segments")
          .percentOfHeap(0.5, 15)
          .degradesAtLimit(
              "The indexes keep fewer entries, down to one per 8 MiB. Reads of old records scan"
                  + " more.");

  public static final HeapShare LEADER_EPOCHS =
      HeapShare.named("leader_epochs", "leader epochs of the logs")
          .percentOfHeap(0.2, 2)
          .degradesAtLimit(
              "None is dropped, because replication needs them. The other shares can borrow less.");

  public static final HeapShare TAIL_CACHE =
      HeapShare.named("tail_cache", "the newest batches of partitions that are being tailed")
          .percentOfHeap(0.1, 2)
          .degradesAtLimit("More batches are read from the page cache.");

  public static final HeapShare COMPACTION_MAPS =
      HeapShare.named("compaction", "key maps of compactions")
          .percentOfHeap(2, 12.5)
          .degradesAtLimit("Compaction takes more passes.");

  public static final HeapShare MIRRORED_BATCH =
      HeapShare.named("mirrored_batch", "a batch of format v0 or v1 that a mirror converts")
          .percentOfHeap(1, 1)
          .degradesAtLimit("The partition is not copied further.");

  public static final BackgroundTask RETENTION =
      BackgroundTask.named("RETENTION", Retries.AT_INTERVALS, "deletes old segments and idle files")
          .whileFailing("Old records stay on the disk.", BackgroundTask.DISK_REMEDY);

  public static final BackgroundTask CHECKPOINTS =
      BackgroundTask.named(
              "CHECKPOINTS",
              Retries.AT_INTERVALS,
              "fsyncs segments, and writes recovery points and high watermarks")
          .whileFailing("The recovery after a crash takes longer.", BackgroundTask.DISK_REMEDY);

  public static final BackgroundTask COMPACTION =
      BackgroundTask.named("COMPACTION", Retries.AT_INTERVALS, "compacts logs")
          .whileFailing(
              "The logs grow, and deleted keys stay in them.",
              "Run 'barnabas explain topic' for the topic, which says what blocks its compaction.");

  public static final BackgroundTask JOURNAL_FILES =
      BackgroundTask.named(
              "JOURNAL_FILES", Retries.whileDue(10, 60), "adds files to the write-ahead journal")
          .whileFailing(
              "Segments are fsynced more often, so writes are slower.", BackgroundTask.DISK_REMEDY);

  public static final BackgroundTask REPLICA_DELETIONS =
      BackgroundTask.named(
              "REPLICA_DELETIONS",
              Retries.RARELY,
              "deletes the replicas that the node no longer has")
          .whileFailing(
              "Their files stay on the disk.",
              "Raise the process's limit of open files, or restart the node.");

  public static final BackgroundTask CONSISTENCY_CHECKS =
      BackgroundTask.named(
              "CONSISTENCY_CHECKS",
              Retries.RARELY,
              "checks each replica's high watermark, epochs, producers and aborts against its log"
                  + " end")
          .whileFailing(
              "Clients of the partition may get wrong results until the node restarts.",
              BackgroundTask.DEFECT_REMEDY);

  private LogDeclarations() {}
}
