package io.barnabas.reports.queues;

import java.util.List;

/**
 * The source of a node's metrics about the share partitions that it leads. Any thread may call
 * these methods, and none does I/O. Counters begin when the node starts.
 */
public interface QueueStats {
  /** Returns the state of each loaded share partition. Its own counters begin when it is loaded. */
  List<QueuePartition> partitions();

  /** Returns the number of open share sessions. */
  int sessions();

  /** Returns the total number of partitions in all share sessions. */
  int sessionPartitions();

  /**
   * Returns how many records were acknowledged with a type: 1 accept, 2 release, 3 reject, 4 renew.
   */
  long acknowledged(byte type);

  /** Returns how many records have had their acquisition lock expire. */
  long lockTimeouts();

  /** Returns how many times a share partition was loaded from the share coordinator. */
  long partitionLoads();

  /** Returns the estimated heap bytes of share partitions and share sessions. */
  long heapBytes();

  /** Returns the number of ShareFetch requests that are waiting for records. */
  int waitingFetches();
}
