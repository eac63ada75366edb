package io.barnabas.chaos.everything;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * A tiered topic that is extended, deleted and created again. One thread at a time.
 *
 * <p>The sweep removes a topic's objects only if a node that saw the deletion has recorded it. So
 * that is demanded only of deletions around which all nodes kept running.
 */
final class ScratchTopic {
  private static final String NAME = "scratch";
  private static final String DUE = "objects of deleted topics that the sweep had to remove";
  private static final int MOST_PARTITIONS = 4;
  private static final long WITNESS_MS = 15_000;

  /** A confirmed deletion, and the processes of all nodes, which were ready before it. */
  private record Deletion(String topicId, long objects, List<Long> pids, long nanos) {}

  private final ClusterProcess cluster;
  private final Admin admin;
  private final Bucket bucket;
  private final Tally tally;
  private final List<Deletion> recent = new ArrayList<>();
  private final Set<String> witnessed = new HashSet<>();

  ScratchTopic(ClusterProcess cluster, Admin admin, Bucket bucket, Tally tally) {
    this.cluster = cluster;
    this.admin = admin;
    this.bucket = bucket;
    this.tally = tally;
    tally.expect(DUE);
  }

  void addPartitions(Random random) throws InterruptedException, ExecutionException {
    int count = 2 + random.nextInt(MOST_PARTITIONS - 1);
    admin.createPartitions(Map.of(NAME, NewPartitions.increaseTo(count))).all().get();
  }

  void recreate() throws InterruptedException, ExecutionException {
    delete();
    NewTopic topic = new NewTopic(NAME, 1, (short) 3).configs(Bucket.TIERED_SETTINGS);
    admin.createTopics(List.of(topic)).all().get();
    bucket.work().writeUnchecked(NAME);
  }

  void delete() throws InterruptedException, ExecutionException {
    try {
      var topics = admin.describeTopics(List.of(NAME)).allTopicNames().get();
      Uuid id = Objects.requireNonNull(topics.get(NAME)).topicId();
      long objects = bucket.objectsOf(Set.of(id.toString())).size();
      List<Long> pids = readyPids();
      admin.deleteTopics(TopicCollection.ofTopicIds(List.of(id))).all().get();
      if (pids.size() == cluster.size()) {
        recent.add(new Deletion(id.toString(), objects, pids, System.nanoTime()));
      }
    } catch (IOException e) {
      throw new ExecutionException(e);
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
        throw e;
      }
    }
  }

  private List<Long> readyPids() {
    return cluster.ids().stream()
        .map(cluster::node)
        .filter(ScratchTopic::isReady)
        .map(BrokerProcess::pid)
        .toList();
  }

  private static boolean isReady(BrokerProcess node) {
    try {
      return node.isAlive() && node.isReady();
    } catch (IOException e) {
      // Its output is being renamed for a restart.
      return false;
    }
  }

  /** Notes the deletions that the nodes have had the time to record. */
  void settle() {
    settle(WITNESS_MS);
  }

  private void settle(long ageMs) {
    while (!recent.isEmpty() && Until.millisSince(recent.getFirst().nanos()) >= ageMs) {
      Deletion deletion = recent.removeFirst();
      if (deletion.pids().equals(readyPids())) {
        witnessed.add(deletion.topicId());
        tally.add(DUE, deletion.objects());
      }
    }
  }

  /** After the faults: the IDs of the topics of which no object may stay. */
  Set<String> dueForSweep() {
    settle(0);
    return Set.copyOf(witnessed);
  }
}
