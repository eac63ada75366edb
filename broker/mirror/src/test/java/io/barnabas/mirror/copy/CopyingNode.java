package io.barnabas.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DataNode;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorChange;
import io.barnabas.metadata.MirrorSource;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.mirror.commands.StoreGaps;
import io.barnabas.mirror.source.MirrorSettings;
import io.barnabas.mirror.source.SourceResources;
import io.barnabas.replica.Replica;
import io.barnabas.reports.mirror.MirrorPartition;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.settings.SettingsException;
import io.barnabas.world.FileRegion;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** A simulated node that mirrors the topic of a {@link FakeSource}. */
final class CopyingNode {
  private static final Uuid TOPIC_ID = new Uuid(1, 1);
  private static final int EPOCH = LeaderEpoch.firstOfNextEra(0);

  private final SimulatedWorld world;
  private final DataNode node;
  private final SourceResources sources;
  private Copiers copiers;

  interface Body {
    void run(CopyingNode node, FakeSource source) throws Exception;
  }

  private CopyingNode(SimulatedWorld world, DataNode node) throws SettingsException {
    sources =
        new SourceResources(
            node.world, SettingCatalog.of(MirrorSettings.ALL).parse(Map.of()), Optional.empty());
    this.world = world;
    this.node = node;
    copiers = new Copiers(node.world, 1, node.replicas, sources);
  }

  static void run(Body body) {
    run(List.of(List.of(1)), body);
  }

  /** Runs a test with a partition for each ISR. Copying begins when the test first waits. */
  static void run(List<List<Integer>> isrs, Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() ->
            DataNode.with(
                world.machine("node"),
                data -> {
                  FakeSource source = new FakeSource(world.machine("source"), isrs.size());
                  CopyingNode node = new CopyingNode(world, data);
                  node.create(source.topicId(), isrs);
                  body.run(node, source);
                  node.copiers.close();
                }));
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private void create(Uuid sourceId, List<List<Integer>> isrs) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(
        MirrorChange.of(TOPIC_ID, MirrorTopic.copying("m", FakeSource.TOPIC, sourceId)).record());
    records.add(new MetadataRecord.TopicCreated(FakeSource.TOPIC, TOPIC_ID));
    for (int i = 0; i < isrs.size(); i++) {
      records.add(
          new MetadataRecord.PartitionAdded(
              TOPIC_ID, i, new PartitionImage(isrs.get(i), isrs.get(i), 1, EPOCH, 0)));
    }
    node.apply(records);
    setLevel(Features.newestRelease());
    define(0, false);
  }

  void define(long bytesPerSecond, boolean isPaused) {
    MirrorSource source = new MirrorSource(FakeSource.ADDRESS, Map.of());
    change(
        MirrorChange.of(
            new Mirror("m", source, Mirror.ALL_TOPICS, bytesPerSecond, true, isPaused)));
  }

  void change(MirrorChange change) {
    node.apply(List.of(change.record()));
    copiers.accept(node.image());
  }

  void setLevel(int level) {
    node.apply(List.of(new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) level)));
    copiers.accept(node.image());
  }

  /** Does what the active controller does with the gap that the leader reports. */
  void storeGap() {
    var command = new StoreGaps(Map.of(TOPIC_ID, Map.of(0, progress().gap().orElseThrow())));
    node.apply(command.decide(node.image(), nowMs()).records());
    copiers.accept(node.image());
  }

  /** Copies nothing during a change of the source, and then goes on as a new leader would. */
  void restartAround(Runnable change) {
    copiers.close();
    change.run();
    copiers = new Copiers(node.world, 1, node.replicas, sources);
    copiers.accept(node.image());
  }

  void cutOff() {
    world.cut("node", "source");
  }

  long nowMs() {
    return world.clock().wallTimeMillis();
  }

  /** Lets virtual time pass. */
  void passSeconds(int seconds) {
    world.threads().sleep(TimeUnit.SECONDS.toNanos(seconds));
  }

  Replica replica(int partition) {
    return node.replicas.require(TOPIC_ID, partition);
  }

  long end() {
    return replica(0).view().logEndOffset();
  }

  MirrorPartition.Copy progress() {
    return copiers.progress(TOPIC_ID, 0).orElseThrow();
  }

  MemoryRecords log() throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate((int) replica(0).log().sizeBytes());
    MemoryRecords read = MemoryRecords.EMPTY;
    for (long next = replica(0).view().logStartOffset();
        next < end();
        next = read.lastBatch().orElseThrow().nextOffset()) {
      try (LogSlice slice = replica(0).log().read(next, end(), bytes.capacity(), true)) {
        for (FileRegion region : slice.regions()) {
          region.file().read(bytes.limit(bytes.position() + region.length()), region.position());
        }
      }
      read = MemoryRecords.readableRecords(bytes.duplicate().flip());
    }
    return read;
  }
}
