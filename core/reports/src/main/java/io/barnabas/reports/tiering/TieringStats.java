package io.barnabas.reports.tiering;

import java.util.List;

/**
 * The source of a node's metrics about tiered storage. Any thread may call these methods, and none
 * does I/O. Counters begin when the node starts.
 */
public interface TieringStats {
  /** The numbers of requests, bytes and errors for one kind of call to the object store. */
  record Traffic(long requests, long bytes, long errors) {}

  /** The tiered partitions that this node leads. */
  List<TieredPartition> partitions();

  Traffic copies();

  Traffic fetches();

  Traffic deletions();

  /** Returns the heap bytes that cached records from remote segments take. */
  long cacheBytes();
}
