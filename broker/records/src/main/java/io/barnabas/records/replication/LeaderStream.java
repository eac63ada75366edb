package io.barnabas.records.replication;

import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.Peers;
import io.barnabas.records.fetch.RecordsDeclarations;
import io.barnabas.records.stream.Pacing;
import io.barnabas.records.stream.StreamResponses;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.replica.link.StreamConnection;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAllowance;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A follower's stream from one leader, which keeps Fetch requests waiting there. If the connection
 * is replaced, as when its SASL session expires, the leader refuses the next request, because only
 * the first one opens a stream.
 */
final class LeaderStream implements StreamConnection {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderStream.class);

  /** The most requests with which the round trip is measured before the stream opens. */
  private static final int PROBES = 16;

  /** An upper bound for the length of an entry in a response, without its records. */
  private static final int MAX_ENTRY_BYTES = 256;

  /**
   * The time limit of a single request, which is effectively unlimited. A request waits behind all
   * older ones, so the stream limits the time between two responses instead.
   */
  private static final int REQUEST_TIMEOUT_MS = 3_600_000;

  /** The two brokers with their broker epochs. A new registration of either ends the stream. */
  record Ends(
      int follower,
      long followerBrokerEpoch,
      int leader,
      long leaderBrokerEpoch,
      InetSocketAddress address) {}

  private final World world;
  private final Ends ends;
  private final int windowBytes;
  private final StreamPolicy policy;
  private final Peers peers;
  private final HeapAllowance heap;
  private final boolean hasWindow;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /**
   * A request that has failed or was refused. It ends the stream before its turn, because the last
   * request on a replaced connection is never answered.
   */
  private volatile @Nullable CompletableFuture<ApiMessage> unserved;

  // Only the stream's thread uses the following fields.
  private final StreamSubscriptions subscriptions;
  private final Deque<CompletableFuture<ApiMessage>> inFlight = new ArrayDeque<>();
  private Runnable onResponse = () -> {};
  private long takenResponses;
  private long lastResponseNanos;
  private int maxWaitMs = (int) TimeUnit.SECONDS.toMillis(1);

  /** Whether the leader must still be told that a response with entries is finished. */
  private boolean hasUnreportedEntries;

  /** Reserves the window in the heap, if it fits, until the stream is closed. */
  LeaderStream(World world, Ends ends, PeerFetch.Bounds bounds, StreamPolicy policy) {
    this.world = world;
    this.ends = ends;
    heap = world.heap().of(RecordsDeclarations.STREAM_WINDOWS);
    windowBytes = policy.windowBytes();
    this.policy = policy;
    subscriptions = new StreamSubscriptions(bounds);
    PeerLimits limits =
        new PeerLimits(
            Pacing.MAX_REQUESTS,
            windowBytes + (StreamResponses.MAX_ENTRIES + 1) * MAX_ENTRY_BYTES,
            LeaderConnection.CONNECT_TIMEOUT_MS,
            LeaderConnection.MAX_IDLE_MS,
            LeaderConnection.REPLY_TIMEOUT_MS);
    peers = new Peers(world, "barnabas-stream-" + ends.leader(), limits);
    hasWindow = heap.tryTake(windowBytes);
  }

  @Override
  public void open(Runnable onResponse) throws IOException {
    if (!hasWindow) {
      heap.recordRefusal();
      throw new IOException("the heap has no space for its window");
    }
    this.onResponse = onResponse;
    for (int i = 0; i < PROBES && !policy.isLeaderNear(); i++) {
      long beganNanos = world.clock().nanoTime();
      await(
          peers.send(
              ends.address(),
              ApiKeys.FETCH,
              LeaderConnection.VERSION,
              policy.newProbe(),
              LeaderConnection.REPLY_TIMEOUT_MS));
      policy.recordRoundTrip(world.clock().nanoTime() - beganNanos);
    }
    checkStillWanted();
    FetchRequestData first = newRequest(0);
    TaggedField.OPENS_STREAM.mark(first);
    send(first, LeaderConnection.REPLY_TIMEOUT_MS);
    send(newRequest(0), REQUEST_TIMEOUT_MS);
    takeOldestResponse();
    LOG.info(
        "Records from node {} are streamed. The round trip takes {} microseconds",
        ends.leader(),
        TimeUnit.NANOSECONDS.toMicros(policy.roundTripNanos()));
  }

  private void checkStillWanted() throws IOException {
    Optional<String> obstacle = policy.findObstacle();
    if (obstacle.isPresent()) {
      throw new IOException(obstacle.get());
    }
    if (policy.brokerEpoch(ends.leader()) != ends.leaderBrokerEpoch()
        || policy.brokerEpoch(ends.follower()) != ends.followerBrokerEpoch()) {
      throw new IOException("one of the two nodes has registered again");
    }
  }

  @Override
  public List<StreamedPartition> takeResponses() throws IOException {
    checkStillWanted();
    CompletableFuture<ApiMessage> ending = unserved;
    if (ending != null) {
      awaitServed(ending);
    }
    List<StreamedPartition> entries = new ArrayList<>();
    while (!inFlight.isEmpty() && inFlight.getFirst().isDone()) {
      FetchResponseData response = takeOldestResponse();
      hasUnreportedEntries |= !response.responses().isEmpty();
      entries.addAll(subscriptions.currentEntries(response));
    }
    long silentMs = TimeUnit.NANOSECONDS.toMillis(world.clock().nanoTime() - lastResponseNanos);
    if (silentMs > maxWaitMs + LeaderConnection.REPLY_TIMEOUT_MS) {
      throw new IOException("there was no response for %s ms".formatted(silentMs));
    }
    return entries;
  }

  private FetchResponseData takeOldestResponse() throws IOException {
    FetchResponseData response = awaitServed(inFlight.removeFirst());
    takenResponses++;
    lastResponseNanos = world.clock().nanoTime();
    return response;
  }

  /** Returns a request's response, and throws if the request has failed or was refused. */
  private static FetchResponseData awaitServed(CompletableFuture<ApiMessage> request)
      throws IOException {
    FetchResponseData response = (FetchResponseData) await(request);
    if (!TaggedField.STREAM.isIn(response)) {
      throw new IOException("the leader does not serve it");
    }
    return response;
  }

  private static ApiMessage await(CompletableFuture<ApiMessage> response) throws IOException {
    try {
      return response.join();
    } catch (CompletionException e) {
      throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
    }
  }

  @Override
  public void send(FetchSessionUpdate update, long flushNanos) {
    subscriptions.apply(update);
    maxWaitMs = update.maxWaitMs();
    // A request is replaced after one round trip, the running flush and the flush of its response.
    long spacingNanos = (policy.roundTripNanos() + 2 * flushNanos) / Pacing.RESPONSES_PER_CYCLE;
    boolean hasReport = hasUnreportedEntries || subscriptions.hasUnsentChanges();
    if (hasReport && inFlight.size() < Pacing.MAX_REQUESTS) {
      FetchRequestData report = newRequest(spacingNanos);
      subscriptions.moveChangesInto(report);
      send(report, REQUEST_TIMEOUT_MS);
      hasUnreportedEntries = false;
    }
    while (inFlight.size() < Pacing.REQUESTS) {
      send(newRequest(spacingNanos), REQUEST_TIMEOUT_MS);
    }
  }

  private FetchRequestData newRequest(long spacingNanos) {
    FetchRequestData request =
        new FetchRequestData()
            .setReplicaState(
                new ReplicaState()
                    .setReplicaId(ends.follower())
                    .setReplicaEpoch(ends.followerBrokerEpoch()))
            .setMaxWaitMs(maxWaitMs)
            .setMaxBytes(windowBytes);
    TaggedField.STREAM.mark(request);
    TaggedField.FINISHED_RESPONSES.putLong(request, takenResponses);
    TaggedField.SPACING.putLong(request, spacingNanos);
    return request;
  }

  private void send(FetchRequestData request, int timeoutMs) {
    CompletableFuture<ApiMessage> response =
        peers.send(ends.address(), ApiKeys.FETCH, LeaderConnection.VERSION, request, timeoutMs);
    inFlight.add(response);
    Runnable wake = onResponse;
    var _ =
        response.whenComplete((message, failure) -> {
          if (failure != null || !TaggedField.STREAM.isIn(message)) {
            unserved = response;
          }
          wake.run();
        });
  }

  @Override
  public void close() {
    peers.close();
    if (isClosed.compareAndSet(false, true) && hasWindow) {
      heap.add(-windowBytes);
    }
  }
}
