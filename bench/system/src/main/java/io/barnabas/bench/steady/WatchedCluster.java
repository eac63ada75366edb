package io.barnabas.bench.steady;

import io.barnabas.bench.client.Deadline;
import io.barnabas.bench.client.Latencies;
import io.barnabas.bench.traffic.Shape;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.NodesTrial;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.Configs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;

/** A cluster with a light load, and what its clients and its operator notice of an overload. */
final class WatchedCluster implements AutoCloseable {
  private static final String TOPIC = "steady";
  private static final int RECORDS_PER_SECOND = 200;
  private static final int CHANGE_PAUSE_MS = 250;
  private static final int WARM_UP_SECONDS = 3;

  /** Kafka's active controller logs a fencing, and so does each node of Barnabas. */
  private static final Pattern FENCING =
      Pattern.compile("Broker \\d+ is fenced|Fencing broker \\d+");

  /** Numbers that only grow. */
  private record Counts(long fencings, long leaderEpochs, long controllerEpoch) {}

  private final NodesTrial trial;
  private final Admin admin;
  private final KafkaProducer<byte[], byte[]> producer;
  private Counts before = new Counts(0, 0, 0);
  private long retentionMs = TimeUnit.DAYS.toMillis(1);

  /** Creates the topic, and has the clients connect. */
  WatchedCluster(NodesTrial trial) throws Exception {
    this.trial = trial;
    trial.createServedTopic(TOPIC);
    admin = trial.admin();
    producer = trial.producer(Map.of("acks", "all"));
    var _ = longestWaitNanos(WARM_UP_SECONDS);
    var _ = longestChangeNanos(1);
  }

  ContenderTurn turn() {
    return trial.turn();
  }

  void remember() throws Exception {
    before = counts();
  }

  /** Notes what has changed since {@link #remember}. */
  void reportChanges(String load) throws Exception {
    Counts now = counts();
    note(load, "fencings in the logs", now.fencings() - before.fencings());
    note(load, "leader changes", now.leaderEpochs() - before.leaderEpochs());
    note(load, "controller epochs", now.controllerEpoch() - before.controllerEpoch());
  }

  private void note(String load, String figure, long count) {
    trial.turn().add(load + ": " + figure, (double) count);
  }

  private Counts counts() throws Exception {
    long fencings = 0;
    for (BrokerProcess node : trial.nodes()) {
      fencings += FENCING.matcher(node.output()).results().count();
    }
    long leaderEpochs = 0;
    for (int i = 0; i < NodesTrial.PARTITIONS; i++) {
      TopicPartition partition = new TopicPartition(TOPIC, i);
      ListOffsetsResultInfo end =
          admin
              .listOffsets(Map.of(partition, OffsetSpec.latest()))
              .partitionResult(partition)
              .get();
      leaderEpochs += end.leaderEpoch().orElseThrow();
    }
    return new Counts(
        fencings, leaderEpochs, admin.describeMetadataQuorum().quorumInfo().get().leaderEpoch());
  }

  void produce(String load, int seconds) throws InterruptedException, ExecutionException {
    trial.turn().add(load + ": longest wait of the producer, ms", longestWaitNanos(seconds) / 1e6);
  }

  private long longestWaitNanos(int seconds) throws InterruptedException, ExecutionException {
    int records = seconds * RECORDS_PER_SECOND;
    Latencies latencies = new Latencies(records);
    List<Future<?>> sent = new ArrayList<>();
    byte[] value = new byte[Shape.RECORD_BYTES];
    long firstNanos = System.nanoTime();
    for (int i = 0; i < records; i++) {
      Deadline.awaitTime(firstNanos + TimeUnit.SECONDS.toNanos(i) / RECORDS_PER_SECOND);
      long sentNanos = System.nanoTime();
      sent.add(
          producer.send(
              new ProducerRecord<>(TOPIC, i % NodesTrial.PARTITIONS, null, value),
              (_, _) -> latencies.add(System.nanoTime() - sentNanos)));
    }
    for (Future<?> each : sent) {
      each.get();
    }
    return latencies.longestNanos(0);
  }

  void changeMetadata(String load, int seconds) throws InterruptedException, ExecutionException {
    trial
        .turn()
        .add(load + ": longest wait for a metadata change, ms", longestChangeNanos(seconds) / 1e6);
  }

  private long longestChangeNanos(int seconds) throws InterruptedException, ExecutionException {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    long longest = 0;
    while (endNanos - System.nanoTime() > 0) {
      long beganNanos = System.nanoTime();
      while (!isChanged()) {
        Thread.sleep(CHANGE_PAUSE_MS);
      }
      longest = Math.max(longest, System.nanoTime() - beganNanos);
      Thread.sleep(CHANGE_PAUSE_MS);
    }
    return longest;
  }

  /** False if the cluster asks for another try. */
  private boolean isChanged() throws InterruptedException, ExecutionException {
    Map<String, String> change = Map.of("retention.ms", Long.toString(++retentionMs));
    try {
      Configs.set(admin, ConfigResource.Type.TOPIC, TOPIC, change);
      return true;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RetriableException) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public void close() {
    producer.close();
    admin.close();
  }
}
