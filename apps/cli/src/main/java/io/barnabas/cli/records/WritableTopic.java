package io.barnabas.cli.records;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.topics.Topics;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientFactory;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a topic can be produced to, and explains why not. A producer would only report a
 * timeout. Not thread-safe.
 */
final class WritableTopic {
  /**
   * How long to wait for a partition leader before telling the user. A failover usually completes
   * within this time.
   */
  private static final long USUAL_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * How long to wait for a partition leader before failing. It allows for a node that is
   * restarting.
   */
  private static final long LEADER_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final long PAUSE_MS = 200;
  private static final int METADATA_LIMIT_MS = 3_000;

  private final ClientFactory cluster;
  private final String topic;
  private boolean isNew;

  WritableTopic(ClientFactory cluster, String topic) {
    this.cluster = cluster;
    this.topic = topic;
  }

  /**
   * Returns when the topic is there and its partitions have leaders. The cluster may create it.
   *
   * @param partition where all records go; null for any
   * @param isKeyed whether a record may have to go to a certain partition
   * @return the number of partitions
   * @throws AdminException if records cannot be written
   */
  int awaitWritable(
      Producer<byte[], byte[]> producer, @Nullable Integer partition, boolean isKeyed) {
    boolean wasMissing = isMissing();
    List<PartitionInfo> all = partitions(producer);
    isNew = wasMissing;
    if (partition != null && (partition < 0 || partition >= all.size())) {
      throw new AdminException(
          "%s has %s, %s."
              .formatted(
                  topic,
                  Amounts.count(all.size(), "partition"),
                  all.size() == 1 ? "number 0" : "0 to " + (all.size() - 1)));
    }
    List<Integer> leaderless =
        all.stream()
            .filter(each -> partition == null || each.partition() == partition)
            .filter(each -> each.leader() == null || each.leader().isEmpty())
            .map(PartitionInfo::partition)
            .sorted()
            .toList();
    if (!leaderless.isEmpty()
        && (partition != null || isKeyed || leaderless.size() == all.size())) {
      awaitLeader(leaderless.getFirst());
    }
    return all.size();
  }

  /** Returns whether the topic was auto-created during {@link #awaitWritable}. */
  boolean isNew() {
    return isNew;
  }

  /**
   * Returns whether the topic does not exist. It sends its own metadata request, because a
   * producer's request would auto-create the topic.
   */
  private boolean isMissing() {
    try (NodeClient client = cluster.nodeClient()) {
      MetadataRequest.Builder request = new MetadataRequest.Builder(List.of(topic), false);
      MetadataResponse response =
          (MetadataResponse) client.ask(cluster.anyBroker(), request, METADATA_LIMIT_MS);
      return response.errors().get(topic) == Errors.UNKNOWN_TOPIC_OR_PARTITION;
    } catch (IOException e) {
      // The producer tries other brokers, and reports if none responds.
      return false;
    }
  }

  private List<PartitionInfo> partitions(Producer<byte[], byte[]> producer) {
    try {
      return producer.partitionsFor(topic);
    } catch (TimeoutException e) {
      try (Admin admin = cluster.admin()) {
        describe(admin);
      } catch (UnknownTopicOrPartitionException unknown) {
        throw new AdminException(
            "There is no topic %s: create it with 'barnabas topics create %s'."
                .formatted(topic, topic),
            unknown);
      }
      throw e;
    }
  }

  private List<TopicPartitionInfo> describe(Admin admin) {
    return Blocking.await(admin.describeTopics(List.of(topic)).topicNameValues(), topic)
        .partitions();
  }

  private void awaitLeader(int partition) {
    long began = System.nanoTime();
    boolean isTold = false;
    try (Admin admin = cluster.admin()) {
      while (!hasLeader(admin, partition)) {
        long waitedNanos = System.nanoTime() - began;
        if (waitedNanos >= LEADER_LIMIT_NANOS) {
          throw new AdminException(noLeaderMessage(partition));
        }
        if (!isTold && waitedNanos >= USUAL_LIMIT_NANOS) {
          System.err.printf("%s-%s has no leader yet: waiting for one.%n", topic, partition);
          isTold = true;
        }
        Blocking.sleep(PAUSE_MS);
      }
    }
  }

  private boolean hasLeader(Admin admin, int partition) {
    return describe(admin).stream()
        .filter(each -> each.partition() == partition)
        .anyMatch(Topics::hasLeader);
  }

  private String noLeaderMessage(int partition) {
    return "%s has no leader: see 'barnabas topics describe %s'."
        .formatted(new TopicPartition(topic, partition), topic);
  }

  /**
   * Returns the error message for a line that was not acknowledged. After a timeout, it checks
   * whether the partition has no leader, and says so.
   */
  String describeFailure(Acknowledgements.Failure failure) {
    if (failure.reason() instanceof TimeoutException && failure.partition() >= 0) {
      try (Admin admin = cluster.admin()) {
        if (!hasLeader(admin, failure.partition())) {
          return "Line %s was not acknowledged: %s"
              .formatted(failure.line(), noLeaderMessage(failure.partition()));
        }
      } catch (ApiException | AdminException e) {
        // The cluster does not respond now, so the producer's error is the only explanation.
        return failure.sentence();
      }
    }
    return failure.sentence();
  }
}
