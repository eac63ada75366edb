package io.barnabas.records.fetch;

import io.barnabas.world.heap.HeapShare;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.Retries;

/** Declares the heap shares and background task of fetching and replication. */
public final class RecordsDeclarations {
  public static final HeapShare FETCH_SESSIONS =
      HeapShare.named("fetch_sessions", "consumers' fetch sessions")
          .percentOfHeap(0.5, 3)
          .degradesAtLimit(
              "Sessions that have been idle for two minutes are evicted. If that is not enough,"
                  + " consumers fetch without a session.");

  public static final HeapShare FOLLOWER_SESSIONS =
      HeapShare.named("follower_sessions", "followers' fetch sessions")
          .percentOfHeap(1.5, 6)
          .degradesAtLimit(
              "A broker gets at most half. Sessions that have been idle for two minutes are"
                  + " evicted, then its least recently used. A session that does not fit counts as"
                  + " a consumer's.");

  public static final HeapShare STREAM_WINDOWS =
      HeapShare.named("stream_windows", "the windows of a follower's replication streams")
          .percentOfHeap(0.1, 6)
          .degradesAtLimit("Further partitions are replicated with Fetch instead of a stream.");

  public static final BackgroundTask DIRECTORY_REPORTS =
      BackgroundTask.named(
              "DIRECTORY_REPORTS",
              Retries.quickly(60),
              "tells the controller each replica's data directory")
          .whileFailing(
              "If a disk fails, the controller may not know which replicas it had.",
              BackgroundTask.QUORUM_REMEDY);

  private RecordsDeclarations() {}
}
