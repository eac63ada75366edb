package io.barnabas.records.replication;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.records.fetch.RecordsDeclarations;
import io.barnabas.records.stream.StreamMode;
import io.barnabas.records.stream.StreamWindow;
import io.barnabas.replica.link.StreamConnection;
import io.barnabas.world.World;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;

/**
 * Decides whether one fetcher should have a stream from its leader, by the stream mode and the
 * shortest round trip that it has measured. Load only adds to a round trip, so the shortest one
 * shows the distance. Thread-safe.
 */
final class StreamPolicy {
  /** Below this round trip a stream saves less than it costs, and {@code auto} keeps Fetch. */
  private static final long MIN_ROUND_TRIP_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

  /** After this time, a round trip is measured again before it decides against a new stream. */
  private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private record RoundTrip(long nanos, long measuredNanos) {}

  private final World world;
  private final int nodeId;
  private final int leader;
  private final Supplier<ClusterImage> images;
  private final Supplier<Optional<InetSocketAddress>> address;
  private final Supplier<StreamMode> mode;
  private final PeerFetch.Bounds bounds;
  private final IntSupplier mostFetchers;
  private final AtomicReference<Optional<RoundTrip>> shortest =
      new AtomicReference<>(Optional.empty());

  StreamPolicy(
      World world,
      int nodeId,
      int leader,
      Supplier<ClusterImage> images,
      Supplier<Optional<InetSocketAddress>> address,
      Supplier<StreamMode> mode,
      PeerFetch.Bounds bounds,
      IntSupplier mostFetchers) {
    this.world = world;
    this.nodeId = nodeId;
    this.leader = leader;
    this.images = images;
    this.address = address;
    this.mode = mode;
    this.bounds = bounds;
    this.mostFetchers = mostFetchers;
  }

  /** Returns a stream that is not open yet, unless it is already known that none is wanted. */
  Optional<StreamConnection> newStream(long brokerEpoch) {
    long now = world.clock().nanoTime();
    shortest.updateAndGet(known -> known.filter(it -> now - it.measuredNanos() < MAX_AGE_NANOS));
    if (findObstacle().isPresent()) {
      return Optional.empty();
    }
    return address
        .get()
        .map(to -> {
          var ends = new LeaderStream.Ends(nodeId, brokerEpoch, leader, brokerEpoch(leader), to);
          return new LeaderStream(world, ends, bounds, this);
        });
  }

  /**
   * Returns the window of a stream. All fetchers divide a heap share among themselves, but a window
   * is never so small that one partition would get less than with Fetch.
   */
  int windowBytes() {
    long shareBytes = world.heap().of(RecordsDeclarations.STREAM_WINDOWS).maxBytes();
    long fairBytes =
        Math.max(shareBytes / mostFetchers.getAsInt(), 2L * bounds.partitionMaxBytes());
    return (int) Math.min(bounds.maxBytes(), fairBytes);
  }

  /**
   * Returns the limits of the next ordinary fetch. Producers may write as fast as a stream carries
   * their records, and a follower that is behind must be faster than that to catch up. So where
   * streams are used, a fetch may carry a whole window, and twice as much of a partition as a
   * stream may have in flight. That includes a follower without a stream, if another one has one.
   *
   * @param sharers the number of connections to this leader, which share the limit for a response
   * @param isStreamedToOthers whether the last response had records that are streamed to another
   *     follower
   */
  PeerFetch.Bounds fetchBounds(int sharers, boolean isStreamedToOthers) {
    int sharedBytes = bounds.maxBytes() / sharers;
    if (findObstacle().isPresent() && !isStreamedToOthers) {
      return new PeerFetch.Bounds(bounds.minBytes(), sharedBytes, bounds.partitionMaxBytes());
    }
    int windowBytes = windowBytes();
    int partBytes = StreamWindow.partBytes(windowBytes, bounds.partitionMaxBytes());
    return new PeerFetch.Bounds(
        bounds.minBytes(),
        Math.max(sharedBytes, windowBytes),
        Math.max(bounds.partitionMaxBytes(), 2 * partBytes));
  }

  /** Returns the reason why there should be no stream now, if there is one. */
  Optional<String> findObstacle() {
    return switch (mode.get()) {
      case NEVER -> Optional.of("replica.stream.mode is never");
      case AUTO ->
          isLeaderNear() ? Optional.of("the round trip is below 0.5 ms") : Optional.empty();
      case ALWAYS -> Optional.empty();
    };
  }

  /** Returns the epoch of a broker's registration, or -1 if it has none. */
  long brokerEpoch(int broker) {
    return images.get().broker(broker).map(BrokerImage::epoch).orElse(-1L);
  }

  /**
   * Returns a request for measuring the round trip: a fetch of no partitions. Unlike a rare
   * request, it runs through code that both nodes have already compiled.
   */
  FetchRequestData newProbe() {
    return new FetchRequestData().setReplicaState(new ReplicaState().setReplicaId(nodeId));
  }

  boolean hasRoundTrip() {
    return shortest.get().isPresent();
  }

  void recordRoundTrip(long nanos) {
    RoundTrip measured = new RoundTrip(nanos, world.clock().nanoTime());
    shortest.updateAndGet(
        known -> known.filter(it -> it.nanos() < nanos).or(() -> Optional.of(measured)));
  }

  /** Returns the shortest measured round trip, or 0 before the first measurement. */
  long roundTripNanos() {
    return shortest.get().map(RoundTrip::nanos).orElse(0L);
  }

  boolean isLeaderNear() {
    return shortest.get().filter(it -> it.nanos() < MIN_ROUND_TRIP_NANOS).isPresent();
  }
}
