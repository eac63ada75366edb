package io.barnabas.replica.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.LogDirectories;
import io.barnabas.log.LogDirectory;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.FetchSpec;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.link.LeaderConnector;
import io.barnabas.replica.link.LeaderConnector.FetchPosition;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import io.barnabas.replica.link.RecoveryLinks;
import io.barnabas.replica.link.ReplicaLinks;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.replica.throttle.ThrottleSettings;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** The replicas of node 1, which follow a leader whose responses the test gives. */
abstract class FollowerFixture {
  static final Uuid TOPIC = new Uuid(1, 1);
  static final int PARTITIONS = 20;
  static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
  static final long SECOND_NANOS = 1_000_000_000;

  final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  final ScriptedLine line = new ScriptedLine();

  interface Body {
    void run(Replicas replicas, ClusterImage image) throws Exception;
  }

  /** Runs a test in which node 1 follows node 2 in all partitions and has asked for all of them. */
  void run(Body body) {
    run(
        leader -> line,
        (replicas, image) -> {
          awaitAllWanted();
          // With consumers, its requests show the high watermark that it knows.
          for (int i = 0; i < PARTITIONS; i++) {
            consume(replicas, i);
          }
          world.threads().sleep(SECOND_NANOS);
          afterResponse();
          body.run(replicas, image);
        });
  }

  void awaitAllWanted() {
    while (wanted().size() < PARTITIONS) {
      line.respond(List.of());
      world.threads().sleep(SECOND_NANOS / 100);
    }
  }

  static void consume(Replicas replicas, int partition) {
    FetchSpec spec =
        new FetchSpec(
            0,
            1,
            true,
            OptionalInt.empty(),
            OptionalInt.empty(),
            ReadLimit.HIGH_WATERMARK,
            false,
            -1);
    replicas.require(TOPIC, partition).read(spec).close();
  }

  void run(LeaderConnector leaders, Body body) {
    RunEnd end =
        world.run(() -> {
          ReplicaLinks links =
              new ReplicaLinks(
                  Optional.empty(),
                  leaders,
                  (epoch, proposals) -> new CompletableFuture<>(),
                  RecoveryLinks.none(),
                  30_000,
                  500,
                  ThrottleSettings.none());
          try (LogDirectory directory =
                  LogDirectory.open(world, Path.of("/data"), LogDirectoryOptions.defaults());
              Replicas replicas =
                  new Replicas(world, LogDirectories.of(directory), 1, image -> Map.of(), links)) {
            ClusterImage image = image();
            replicas.reconcile(image).join();
            body.run(replicas, image);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  static ClusterImage image() {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new MetadataRecord.TopicCreated("t", TOPIC));
    for (int i = 0; i < PARTITIONS; i++) {
      records.add(new MetadataRecord.PartitionAdded(TOPIC, i, ledBy(2, 0)));
    }
    return ClusterImage.empty("c").apply(records);
  }

  static PartitionImage ledBy(int leader, int epoch) {
    return new PartitionImage(List.of(2, 1), List.of(2, 1), leader, epoch, epoch);
  }

  static TopicIdPartition id(int partition) {
    return new TopicIdPartition(TOPIC, partition, "t");
  }

  /** The partitions that the follower has asked for and still wants. */
  List<TopicIdPartition> wanted() {
    return wanted(line);
  }

  static List<TopicIdPartition> wanted(ScriptedLine line) {
    List<TopicIdPartition> all = new ArrayList<>();
    for (FetchSessionUpdate order : line.orders()) {
      all.removeAll(order.removed());
      order.changed().stream()
          .map(FetchPosition::id)
          .filter(id -> !all.contains(id))
          .forEach(all::add);
    }
    return all;
  }

  /** Responds, and returns the follower's next request. */
  FetchSessionUpdate afterResponse(FetchedPartition... response) {
    int before = line.orders().size();
    line.respond(List.of(response));
    for (int i = 0; i < 1_000 && line.orders().size() == before; i++) {
      world.threads().sleep(SECOND_NANOS / 1_000);
    }
    assertThat(line.orders()).hasSize(before + 1);
    return line.orders().getLast();
  }

  /**
   * As {@link #afterResponse}, after the follower had time to write the start offsets of its logs.
   */
  FetchSessionUpdate afterCheckpoint(FetchedPartition... response) {
    afterResponse(response);
    world.threads().sleep(SECOND_NANOS);
    return afterResponse();
  }

  static FetchedPartition record(int partition, long offset) {
    return record(partition, offset, 0);
  }

  static FetchedPartition record(int partition, long offset, int epoch) {
    ByteBuffer batch =
        MemoryRecords.withRecords(offset, Compression.NONE, epoch, new SimpleRecord(new byte[1]))
            .buffer();
    return new FetchedPartition(
        id(partition), Errors.NONE, batch, offset + 1, 0, Optional.empty(), -1);
  }
}
