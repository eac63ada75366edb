package io.barnabas.replica.manager;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the replicas that the cluster relies on but whose data directory is gone, and logs an
 * error about each of them once. Thread-safe.
 */
final class MissingReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(MissingReplicas.class);

  private final ReentrantLock lock = new ReentrantLock();

  /** The missing replicas, each with whether it has been logged. */
  private final Map<TopicIdPartition, Boolean> gone = new ConcurrentHashMap<>();

  /** Adds a missing replica, which the next {@link #logNewlyMissing} will log. */
  void add(TopicIdPartition id) {
    gone.putIfAbsent(id, false);
  }

  /**
   * Removes a replica that has a data directory again, or that is no longer assigned to this node.
   */
  void remove(TopicIdPartition id) {
    gone.remove(id);
  }

  /** Logs one error for all missing replicas that have not been logged yet. */
  void logNewlyMissing() {
    lock.lock();
    try {
      List<String> unsaid =
          gone.entrySet().stream()
              .filter(each -> !each.getValue())
              .map(each -> each.getKey().topicPartition().toString())
              .sorted()
              .toList();
      if (!unsaid.isEmpty()) {
        LOG.error(
            "{} partitions, {} the first, were in a data directory that is gone, and no other"
                + " replica is known to have all of their records. Put it back, or stop the node"
                + " and put their folders into another data directory. If they are lost for good,"
                + " run 'barnabas cluster elect-unclean', which loses the records that the new"
                + " leader lacks. A partition without another replica then begins empty",
            unsaid.size(),
            unsaid.getFirst());
        gone.replaceAll((partition, isSaid) -> true);
      }
    } finally {
      lock.unlock();
    }
  }
}
