package io.barnabas.tiering.state;

import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.net.peers.PeerLimits;
import io.barnabas.reports.Query;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.tiering.s3.StoreSettings;
import io.barnabas.tiering.state.StoreVotes.Vote;
import io.barnabas.world.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds out whether this node's object store is that of the other brokers. Equal settings do not
 * show that, so the node writes an object with a new name, and asks them to read it. One thread
 * calls {@link #check}; the other methods are thread-safe.
 */
public final class SharedStore implements AutoCloseable {
  private static final short VERSION = 2;
  private static final int TIMEOUT_MS = 5_000;
  private static final int INTERVALS_AFTER_FAILURE = 5;

  /** Asks a broker whether its store has an object. */
  record StoreProbeQuery(String namespace, long probe) implements Query<Sighting> {
    String probeObjectKey() {
      return namespace + "/_meta/probe-" + HexFormat.of().toHexDigits(probe);
    }
  }

  record Sighting(boolean isFound) {}

  private record Refusal(String reason, boolean isCertain, long sinceNanos) {}

  private final TieringNode node;
  private final ObjectStore store;
  private final InternalClient.Brokers brokers;
  private final int nodeId;
  private volatile boolean isShared;
  private volatile Optional<Refusal> refusal = Optional.empty();

  // Used only by the checking thread.
  private final StoreVotes votes = new StoreVotes();
  private long probe;
  private boolean hasFailed;

  public SharedStore(TieringNode node, ObjectStore store) {
    this.node = node;
    this.store = store;
    brokers = node.client().toBrokers("barnabas-store-check-", PeerLimits.forControl());
    nodeId = node.live().atStart().nodeId();
    probe = node.world().randomness().nextLong();
  }

  /**
   * Returns whether this node is taken to share its object store with the other brokers, and so may
   * change it. False until the first check.
   */
  public boolean isShared() {
    return isShared;
  }

  /**
   * Returns whether this node may upload, which is false until the first check. Throws if a check
   * has found that the store is not shared, or could not confirm it.
   */
  public boolean allowsUploads() throws IOException {
    Optional<Refusal> found = refusal;
    if (found.isPresent()) {
      throw new IOException(found.get().reason());
    }
    return isShared;
  }

  /**
   * Returns a failure report if this node's store differs from the other brokers', so that this
   * shows even if it leads no tiered partition.
   */
  public Optional<TieredPartition> report() {
    long nowNanos = node.world().clock().nanoTime();
    return refusal
        .filter(Refusal::isCertain)
        .map(it ->
            new TieredPartition.Failure(
                TimeUnit.NANOSECONDS.toMillis(nowNanos - it.sinceNanos()), it.reason()))
        .map(failure -> TieredPartition.failing(RemoteSegmentsTopic.NAME, 0, failure));
  }

  /** The time until the next check. */
  public long pauseNanos() {
    return node.nanosOf(SegmentSettings.TASK_INTERVAL_MS)
        * (hasFailed ? INTERVALS_AFTER_FAILURE : 1);
  }

  /**
   * Writes a probe object and asks the brokers that have not confirmed the store since they started
   * whether they can read it. Throws if this node may not upload as a result.
   */
  public void check() throws IOException {
    ClusterImage image = node.image();
    Optional<String> namespace = Namespaces.of(image);
    if (namespace.isEmpty()) {
      return;
    }
    List<BrokerImage> others =
        image.brokers().values().stream().filter(it -> it.id() != nodeId).toList();
    List<BrokerImage> asked = votes.brokersToAsk(others);
    StoreProbeQuery query = new StoreProbeQuery(namespace.get(), probe);
    Optional<String> failure = asked.isEmpty() ? Optional.empty() : askAll(asked, query);
    hasFailed = !votes.brokersToAsk(others).isEmpty();
    updateVerdict(failure);
    if (allowsUploads() && !asked.isEmpty() && !hasFailed) {
      probe = node.world().randomness().nextLong();
      store.delete(query.probeObjectKey());
    }
  }

  private void updateVerdict(Optional<String> failure) {
    long sinceNanos = refusal.map(Refusal::sinceNanos).orElseGet(node.world().clock()::nanoTime);
    if (votes.isOutvoted()) {
      String reason =
          ("Node %s does not share its object store with node %s, so it writes nothing to"
                  + " %s. Give all nodes the same bucket and prefix, or one shared directory")
              .formatted(
                  nodeId, votes.dissenters().getFirst(), StoreSettings.describe(node.settings()));
      refusal = Optional.of(new Refusal(reason, true, sinceNanos));
    } else {
      refusal =
          failure.filter(_ -> !votes.isConfirmed()).map(it -> new Refusal(it, false, sinceNanos));
    }
    isShared = refusal.isEmpty();
  }

  /**
   * Writes the probe object, asks the given brokers to read it, and counts their responses. Returns
   * the reason if any response is missing.
   */
  private Optional<String> askAll(List<BrokerImage> asked, StoreProbeQuery query) {
    try {
      store.put(query.probeObjectKey(), ByteBuffer.allocate(1));
    } catch (IOException e) {
      return Optional.of(StoreFailures.reason(e));
    }
    List<CompletableFuture<Vote>> responses =
        asked.stream().map(it -> ask(it.id(), query)).toList();
    Optional<String> failure = Optional.empty();
    for (int i = 0; i < asked.size(); i++) {
      BrokerImage broker = asked.get(i);
      try {
        votes.count(broker, StoreFailures.await(responses.get(i)));
      } catch (IOException e) {
        failure =
            Optional.of(
                "Node %s has not confirmed that it shares the object store: %s"
                    .formatted(broker.id(), StoreFailures.reason(e)));
      }
    }
    return failure;
  }

  private CompletableFuture<Vote> ask(int broker, StoreProbeQuery query) {
    var request = OperationFields.toDescribeClusterRequest(query);
    return brokers
        .send(broker, ApiKeys.DESCRIBE_CLUSTER, VERSION, request, TIMEOUT_MS)
        .thenApply(reply -> vote((DescribeClusterResponseData) reply, query));
  }

  private static Vote vote(DescribeClusterResponseData response, StoreProbeQuery query) {
    Errors error = Errors.forCode(response.errorCode());
    if (error != Errors.NONE && error != Errors.UNSUPPORTED_VERSION) {
      throw error.exception(response.errorMessage());
    }
    return OperationFields.response(response, query)
        .map(sighting -> sighting.isFound() ? Vote.SAME : Vote.OTHER)
        .orElse(Vote.ABSTAINS);
  }

  /** Returns the handler of other nodes' requests to read their probe objects. */
  public Operation operation() {
    return Operation.async(
        StoreProbeQuery.class,
        OperationAcl.NODES,
        (query, _) -> {
          if (!Namespaces.isValid(query.namespace())) {
            throw new InvalidRequestException("The namespace is invalid.");
          }
          CompletableFuture<Void> started = new CompletableFuture<>();
          CompletableFuture<Sighting> sighting = started.thenApply(_ -> readProbe(query));
          node.world()
              .threads()
              .startPlatform("barnabas-tiering-probe", () -> started.complete(null));
          return sighting;
        });
  }

  private Sighting readProbe(StoreProbeQuery query) {
    try {
      var _ = store.get(query.probeObjectKey(), 1);
      return new Sighting(true);
    } catch (NoSuchFileException e) {
      return new Sighting(false);
    } catch (IOException e) {
      throw new KafkaStorageException(StoreFailures.reason(e), e);
    }
  }

  @Override
  public void close() {
    brokers.close();
  }
}
