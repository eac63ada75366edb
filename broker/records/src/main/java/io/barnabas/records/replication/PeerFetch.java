package io.barnabas.records.replication;

import io.barnabas.control.ControllerEndpoints;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.link.LeaderConnector;
import io.barnabas.world.World;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Supplier;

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
    /** Kafka's defaults. */
    public static final Bounds DEFAULTS = new Bounds(1, 10 << 20, 1 << 20);
  }

  private final World world;
  private final int nodeId;
  private final Supplier<ClusterImage> images;
  private final String peerListener;
  private final Bounds bounds;

  /**
   * Opens no connection yet.
   *
   * @param images returns the newest image, without waiting
   */
  public PeerFetch(
      World world, int nodeId, Supplier<ClusterImage> images, String peerListener, Bounds bounds) {
    this.world = world;
    this.nodeId = nodeId;
    this.images = images;
    this.peerListener = peerListener;
    this.bounds = bounds;
  }

  @Override
  public Line line(int leader) {
    return new LeaderConnection(
        world, "barnabas-follow-" + leader, nodeId, () -> address(leader), bounds);
  }

  private Optional<InetSocketAddress> address(int leader) {
    return images
        .get()
        .broker(leader)
        .flatMap(broker -> ControllerEndpoints.address(broker.endpoints(), peerListener));
  }
}
