package io.barnabas.replica.manager;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicas that the cluster relies on and whose data directory is gone. Tells the operator of each
 * once. Thread-safe.
 */
final class MissingReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(MissingReplicas.class);

  private final ReentrantLock lock = new ReentrantLock();

  /** Each with whether it was logged. */
  private final Map<TopicIdPartition, Boolean> gone = new ConcurrentHashMap<>();

  /** Notes a replica for the next {@link #warn}. */
  void add(TopicIdPartition id) {
    gone.putIfAbsent(id, false);
  }

  /** Forgets a replica that has a directory again, or has left this node. */
  void remove(TopicIdPartition id) {
    gone.remove(id);
  }

  /** Logs the replicas that were not logged before, in one line. */
  void warn() {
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
