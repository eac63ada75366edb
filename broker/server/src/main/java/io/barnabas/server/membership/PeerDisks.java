package io.barnabas.server.membership;

import io.barnabas.control.membership.NodeIdentity;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.net.peers.Peers;
import io.barnabas.reports.node.DiskLatencyQuery;
import io.barnabas.reports.node.DiskLatencyReport;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.world.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Asks the brokers that could take over this broker's partitions for their disk latencies. It asks
 * them directly, because the controller may be blocked on the same hung disk. Not thread-safe, and
 * never blocks.
 */
final class PeerDisks {
  /**
   * The most brokers that are asked. This sample is enough to tell whether the local disk is slower
   * than others.
   */
  private static final int MAX_PEERS = 8;

  private static final short VERSION = 0;
  private static final int TIMEOUT_MS = 5_000;

  /**
   * The latest query for one broker's disk latency.
   *
   * @param latencyNanos completes with the latency, or empty if the query has failed
   * @param earlierNanos the result of the previous query during the same stall
   */
  private record Asked(
      long atNanos, CompletableFuture<OptionalLong> latencyNanos, OptionalLong earlierNanos) {
    /**
     * Returns the broker's latency as far as it is known. While the query is unanswered, this is
     * the previous result or the time waited so far, whichever is longer.
     */
    OptionalLong latencyAt(long nowNanos) {
      return latencyNanos.getNow(
          earlierNanos.stream().map(nanos -> Math.max(nanos, nowNanos - atNanos)).findAny());
    }
  }

  private final Clock clock;
  private final NodeIdentity self;
  private final Supplier<ClusterImage> images;
  private final Peers connections;
  private final Map<Integer, Asked> asked = new HashMap<>();
  private List<Integer> peers = List.of();
  private long peersVersion = -1;

  PeerDisks(Clock clock, NodeIdentity self, Supplier<ClusterImage> images, Peers connections) {
    this.clock = clock;
    this.self = self;
    this.images = images;
    this.connections = connections;
  }

  /**
   * Returns the known disk latency of each sampled broker, and sends a new query to those that have
   * responded.
   *
   * @param sinceNanos the time at which this broker's disk stalled; older results are discarded
   */
  List<OptionalLong> latenciesNanos(long sinceNanos) {
    ClusterImage image = images.get();
    if (image.version() != peersVersion) {
      peersVersion = image.version();
      peers = brokersSharingPartitions(image);
    }
    asked.keySet().retainAll(peers);
    asked.values().removeIf(each -> each.atNanos() - sinceNanos < 0);
    return peers.stream().map(peer -> latencyNanos(image, peer)).toList();
  }

  private List<Integer> brokersSharingPartitions(ClusterImage image) {
    return image.topics().values().stream()
        .flatMap(topic -> topic.partitions().values().stream())
        .filter(partition -> partition.replicas().contains(self.id()))
        .flatMap(partition -> partition.isr().stream())
        .distinct()
        .filter(id -> id != self.id() && image.broker(id).filter(BrokerImage::isActive).isPresent())
        .limit(MAX_PEERS)
        .toList();
  }

  private OptionalLong latencyNanos(ClusterImage image, int peer) {
    long now = clock.nanoTime();
    Asked last = asked.get(peer);
    boolean isDue = last == null || last.latencyNanos().isDone();
    OptionalLong known = last == null ? OptionalLong.empty() : last.latencyAt(now);
    if (isDue) {
      asked.put(peer, new Asked(now, ask(image, peer), known));
    }
    return known;
  }

  private CompletableFuture<OptionalLong> ask(ClusterImage image, int peer) {
    var request = OperationFields.toDescribeClusterRequest(new DiskLatencyQuery());
    return self.brokerAddress(image, peer)
        .map(address ->
            connections
                .send(address, ApiKeys.DESCRIBE_CLUSTER, VERSION, request, TIMEOUT_MS)
                .thenApply(response -> latencyNanos((DescribeClusterResponseData) response))
                .exceptionally(_ -> OptionalLong.empty()))
        .orElseGet(() -> CompletableFuture.completedFuture(OptionalLong.empty()));
  }

  /**
   * Extracts the disk latency from a broker's response. An earlier release does not know the query
   * and counts as fast, so that a hung disk still causes a failover.
   */
  private static OptionalLong latencyNanos(DescribeClusterResponseData response) {
    Errors error = Errors.forCode(response.errorCode());
    if (error != Errors.NONE && error != Errors.UNSUPPORTED_VERSION) {
      return OptionalLong.empty();
    }
    long slowestMs =
        OperationFields.response(response, new DiskLatencyQuery())
            .map(DiskLatencyReport::slowestMs)
            .orElse(0L);
    return OptionalLong.of(TimeUnit.MILLISECONDS.toNanos(slowestMs));
  }
}
