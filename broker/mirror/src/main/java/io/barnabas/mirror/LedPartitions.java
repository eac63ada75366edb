package io.barnabas.mirror;

import io.barnabas.log.LogView;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.mirror.copy.Copiers;
import io.barnabas.mirror.source.SourceResources;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.mirror.MirrorPartition;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicIdPartition;

/** The mirror partitions that this node leads. Starts their copiers on demand. Thread-safe. */
final class LedPartitions implements AutoCloseable {
  private final World world;
  private final int nodeId;
  private final Replicas replicas;
  private final SourceResources sources;
  private final ReentrantLock lock = new ReentrantLock();

  // Written only while holding lock.
  private volatile Optional<Copiers> copiers = Optional.empty();
  private boolean closed;

  LedPartitions(World world, int nodeId, Replicas replicas, SourceResources sources) {
    this.sources = sources;
    this.world = world;
    this.nodeId = nodeId;
    this.replicas = replicas;
  }

  void accept(ClusterImage image) {
    lock.lock();
    try {
      if (!closed && copiers.isEmpty() && !image.mirrors().topics().isEmpty()) {
        copiers = Optional.of(new Copiers(world, nodeId, replicas, sources));
      }
    } finally {
      lock.unlock();
    }
    copiers.ifPresent(running -> running.accept(image));
  }

  /**
   * Describes the partitions of a mirror topic that this node leads, sorted by number. Leaves out
   * replicas that are not in the image's leader epoch.
   *
   * @param withSealedEnd whether to include the final end offset of a sealed partition; false for
   *     metrics, which must not wait for a log's lock
   */
  List<MirrorPartition> describeLedPartitions(TopicImage topic, boolean withSealedEnd) {
    List<MirrorPartition> led = new ArrayList<>();
    new TreeMap<>(topic.partitions())
        .forEach((number, state) ->
            replicas
                .get(new TopicIdPartition(topic.id(), number, topic.name()))
                .filter(replica ->
                    replica.leadsIn(state.leaderEpoch()) && replica.mirror().isMirrored())
                .ifPresent(
                    replica -> led.add(describe(replica, state.leaderEpoch(), withSealedEnd))));
    return led;
  }

  private MirrorPartition describe(Replica replica, int leaderEpoch, boolean withSealedEnd) {
    TopicIdPartition id = replica.id();
    Optional<Long> sealedEnd =
        withSealedEnd
            ? replica.mirror().sealedEndOffset().stream().boxed().findAny()
            : Optional.empty();
    long highWatermark = replica.highWatermark();
    long lastStableOffset = replica.lastStableOffset();
    LogView log = replica.view();
    return new MirrorPartition(
        id.topic(),
        id.topicId(),
        id.partition(),
        leaderEpoch,
        log.logStartOffset(),
        highWatermark,
        log.logEndOffset(),
        lastStableOffset < highWatermark,
        Optional.of(lastStableOffset),
        sealedEnd,
        copiers.flatMap(running -> running.progress(id.topicId(), id.partition())));
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
    } finally {
      lock.unlock();
    }
    copiers.ifPresent(Copiers::close);
  }
}
