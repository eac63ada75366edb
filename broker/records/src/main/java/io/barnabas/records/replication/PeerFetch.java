package io.barnabas.records.replication;

import io.barnabas.control.ControllerEndpoints;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.records.fetch.FetchLimits;
import io.barnabas.records.stream.StreamMode;
import io.barnabas.replica.link.LeaderConnector;
import io.barnabas.world.World;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** Fetches records from leaders, over the listener that nodes use among each other. Thread-safe. */
public final class PeerFetch implements LeaderConnector {
  /**
   * The limits of a fetch.
   *
   * @param minBytes a response with this many bytes is sent at once (replica.fetch.min.bytes)
   * @param maxBytes the limit for all records in a response (replica.fetch.response.max.bytes); the
   *     first batch may be longer
   * @param partitionMaxBytes the limit for the records of one partition (replica.fetch.max.bytes)
   */
  public record Bounds(int minBytes, int maxBytes, int partitionMaxBytes) {
    /** Kafka's default limits for a follower's fetch. */
    public static final Bounds DEFAULTS = new Bounds(1, 10 << 20, 1 << 20);
  }

  /**
   * The lowest feature level at which a follower opens several connections to one leader. Leaders
   * of earlier releases keep one session per follower, so several fetchers would evict each
   * other's.
   */
  private static final int FIRST_RELEASE_WITH_SEVERAL_FETCHERS = 2;

  /**
   * The most fetchers per leader that a node uses unless num.replica.fetchers asks for more. One
   * fetcher copies several hundred megabytes a second.
   */
  private static final int MAX_DEFAULT_FETCHERS = 4;

  private final World world;
  private final int nodeId;
  private final Supplier<ClusterImage> images;
  private final String peerListener;
  private final Bounds bounds;
  private final ToIntFunction<ClusterImage> leastLines;
  private final Supplier<StreamMode> streamMode;
  private final Map<Integer, Set<LeaderConnection>> openByLeader = new ConcurrentHashMap<>();

  /**
   * Creates the connector, without opening a connection.
   *
   * @param images returns the newest metadata image without blocking
   * @param leastLines gives the value of num.replica.fetchers in an image
   */
  public PeerFetch(
      World world,
      int nodeId,
      Supplier<ClusterImage> images,
      String peerListener,
      Bounds bounds,
      ToIntFunction<ClusterImage> leastLines,
      Supplier<StreamMode> streamMode) {
    this.world = world;
    this.nodeId = nodeId;
    this.images = images;
    this.peerListener = peerListener;
    this.bounds = bounds;
    this.leastLines = leastLines;
    this.streamMode = streamMode;
  }

  @Override
  public FetchConnection connectionTo(int leader) {
    Set<LeaderConnection> open =
        openByLeader.computeIfAbsent(leader, _ -> ConcurrentHashMap.newKeySet());
    Supplier<Optional<InetSocketAddress>> address = () -> address(leader);
    var streams =
        new StreamPolicy(
            world, nodeId, leader, images, address, streamMode, bounds, this::mostFetchers);
    return new LeaderConnection(
        world, "barnabas-follow-" + leader, nodeId, address, bounds, open, streams);
  }

  /** Returns how many fetchers this node has if it follows every other broker. */
  private int mostFetchers() {
    return Math.max(1, images.get().brokers().size() - 1) * connectionsPerLeader();
  }

  /**
   * Returns the number of fetch connections to each leader: at least num.replica.fetchers, and up
   * to four if the fetchers for all leaders then use no more than half of the processors.
   */
  @Override
  public int connectionsPerLeader() {
    ClusterImage image = images.get();
    if (Features.release(image) < FIRST_RELEASE_WITH_SEVERAL_FETCHERS) {
      return 1;
    }
    int leaders = Math.max(1, image.brokers().size() - 1);
    int unasked = Math.min(world.threads().processors() / 2 / leaders, MAX_DEFAULT_FETCHERS);
    return Math.clamp(
        Math.max(leastLines.applyAsInt(image), unasked), 1, FetchLimits.MAX_SESSIONS_PER_FOLLOWER);
  }

  private Optional<InetSocketAddress> address(int leader) {
    return images
        .get()
        .broker(leader)
        .flatMap(broker -> ControllerEndpoints.address(broker.endpoints(), peerListener));
  }
}
