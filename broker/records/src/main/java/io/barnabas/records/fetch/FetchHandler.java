package io.barnabas.records.fetch;

import io.barnabas.api.CurrentLeaders;
import io.barnabas.api.Handler;
import io.barnabas.api.fetch.DelayedWatermark;
import io.barnabas.api.fetch.FetchSource;
import io.barnabas.api.fetch.FetchWait;
import io.barnabas.api.fetch.WokenReads;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.net.Call;
import io.barnabas.replica.FollowerFetch;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.world.World;
import java.util.Collections;
import java.util.HashSet;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;

/**
 * Fetch, versions 4 to 18: reads record batches, and waits for them if the client allows that.
 *
 * <ul>
 *   <li>4: isolation level, last stable offset, aborted transactions
 *   <li>5: log start offset
 *   <li>6: KAFKA_STORAGE_ERROR may be returned
 *   <li>7: incremental fetch sessions (KIP-227)
 *   <li>9: the client may say which leader epoch it believes in, and is fenced
 *   <li>10: zstd batches may be returned
 *   <li>11: the client's rack, and the replica that the client should read from
 *   <li>12: compact encoding; the epoch of the client's last record, and where the logs diverge
 *   <li>13: topic ids instead of names
 *   <li>14: an error for followers of tiered partitions, which Barnabas does not use
 *   <li>15: a follower's id and epoch are in a tagged field
 *   <li>16: NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH come with the leader (KIP-951)
 *   <li>17: a follower says which directory it writes to
 *   <li>18: a follower says how far it knows records to be replicated
 * </ul>
 *
 * Only followers read beyond the high watermark. Their fetch offsets tell the leader how far they
 * are. A follower must use a listener for nodes and send its broker's registered epoch. Any other
 * client that claims to be a follower gets Kafka's response to an unknown replica. A consumer of
 * committed records reads up to the last stable offset, and gets a list of the aborted
 * transactions.
 *
 * <p>A consumer of version 11 or newer may read from any in-sync replica; if it tells its rack, the
 * leader sends it to one there (KIP-392), unless the node's settings say otherwise. A follower that
 * is not in the ISR, or has no leader, returns NOT_LEADER_OR_FOLLOWER. Kafka lets the consumer wait
 * there for records until its metadata expire.
 */
public final class FetchHandler extends Handler<FetchRequestData> {
  private static final int FIRST_FROM_FOLLOWERS = 11;

  private final World world;
  private final Replicas replicas;
  private final Supplier<ClusterImage> images;
  private final CurrentLeaders leaders;
  private final FetchSessions sessions;
  private final DelayedWatermark delayedWatermark;
  private final WokenReads consumersReads;

  /**
   * Runs the reads of woken follower fetches, separately from those of consumers so that
   * replication does not wait behind them.
   */
  private final WokenReads followersReads;

  private final LongAdder expiredOfConsumers;
  private final LongAdder expiredOfFollowers;

  private final int fetchMaxBytes;
  private final Predicate<String> servesNodes;
  private final boolean readsByRack;

  public FetchHandler(
      World world, Replicas replicas, Supplier<ClusterImage> images, FetchLimits limits) {
    super(ApiKeys.FETCH, 4, 18);
    this.world = world;
    this.replicas = replicas;
    fetchMaxBytes = limits.fetchMaxBytes();
    servesNodes = limits.servesNodes();
    readsByRack = limits.readsByRack();
    this.images = images;
    leaders = new CurrentLeaders(images, replicas::refusesClientsForHungDisk);
    sessions = new FetchSessions(world, limits.fetchSessionSlots());
    delayedWatermark = new DelayedWatermark(world.clock());
    consumersReads = new WokenReads(world);
    followersReads = new WokenReads(world);
    expiredOfConsumers = world.counters().count("expired-fetches", "consumer");
    expiredOfFollowers = world.counters().count("expired-fetches", "follower");
  }

  @Override
  public void handle(FetchRequestData request, Call call) {
    handle(request, call, Function.identity());
  }

  /**
   * Responds at once to a throttled consumer with offsets and errors but no records. Its fetch
   * session stays valid.
   */
  void handleWithoutRecords(FetchRequestData request, Call call) {
    handle(request.setMaxWaitMs(0), call, FetchReader::withoutRecords);
  }

  private void handle(
      FetchRequestData request, Call call, Function<FetchReader, FetchReader> limit) {
    byte isolation = request.isolationLevel();
    if (isolation < 0 || isolation >= IsolationLevel.values().length) {
      call.respond(FetchResponseBuilder.refusal(Errors.INVALID_REQUEST, 0));
      return;
    }
    switch (sessions.context(RequestedPartitions.of(request, call.version()))) {
      case FetchContext.Refused(Errors error) ->
          call.respond(FetchResponseBuilder.refusal(error, 0));
      case FetchContext.Full full ->
          fetch(
              request,
              call,
              full,
              reader -> new SessionlessFetch(limit.apply(reader), full.fetched()));
      case FetchContext.Incremental incremental ->
          fetch(
              request,
              call,
              incremental,
              reader ->
                  new SessionFetch(limit.apply(reader), incremental.session(), world.clock()));
    }
  }

  private void fetch(
      FetchRequestData request,
      Call call,
      FetchContext context,
      Function<FetchReader, FetchSource<FetchResult>> sources) {
    int replicaId = FetchRequest.replicaId(request);
    boolean follower = FetchRequest.isValidBrokerId(replicaId);
    boolean committedOnly =
        !follower && request.isolationLevel() == IsolationLevel.READ_COMMITTED.id();
    int mostBytes = follower ? Integer.MAX_VALUE : fetchMaxBytes;
    int maxBytes = Math.clamp(request.maxBytes(), 0, mostBytes);
    int minBytes = Math.min(request.minBytes(), maxBytes);
    FetchAuthorization acls = new FetchAuthorization(call::access, images, follower);
    FetchReader reader =
        follower
            ? FetchReader.forFollower(
                replicas, acls, maxBytes, replicaId, claimedBrokerEpoch(request, call))
            : FetchReader.forConsumer(replicas, acls, maxBytes, consumer(request, call));
    Consumer<FetchResult> responder =
        result -> {
          result.recordTraffic(replicas.traffic(), follower);
          if (!follower) {
            result.recordClientActivity(call.activity());
          }
          respond(
              call,
              context,
              committedOnly,
              result,
              follower ? verifiedFollowerId(request, call) : OptionalInt.empty());
        };
    FetchSource<FetchResult> source = sources.apply(reader);
    FetchResult result = source.readFirst();
    // Only consumers wait for new replicas. A follower retries, and its other partitions must not
    // be delayed.
    if (!follower
        && result.lacksReplicas()
        && result.awaitReplicas(
            replicas.lookup(call.client().hasConnection(), call::recordRemoteWait))) {
      result.close();
      result = source.readFirst();
    }
    if (request.maxWaitMs() <= 0 || result.isEnough(minBytes)) {
      responder.accept(result);
      return;
    }
    result.close();
    LongAdder expired = follower ? expiredOfFollowers : expiredOfConsumers;
    long deadlineNanos =
        world.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.maxWaitMs());
    FetchWait<FetchResult> wait =
        new FetchWait<>(
            world,
            follower ? followersReads : consumersReads,
            source,
            minBytes,
            delayedWatermark,
            last -> {
              if (world.clock().nanoTime() - deadlineNanos >= 0) {
                expired.increment();
              }
              responder.accept(last);
            },
            call::close);
    call.onDisconnect(wait::abandon);
    call.onDrain(wait::expire);
    wait.start(request.maxWaitMs(), result.hasNewerOffsetsForFollower());
  }

  private FetchReader.Consumer consumer(FetchRequestData request, Call call) {
    return new FetchReader.Consumer(
        request.isolationLevel() == IsolationLevel.READ_COMMITTED.id(),
        call.version() < FIRST_FROM_FOLLOWERS,
        readsByRack ? brokersInRack(request.rackId(), call.client().listenerName()) : Set.of());
  }

  /** The unfenced brokers in a rack that have the client's listener. */
  private Set<Integer> brokersInRack(String rack, String listener) {
    if (rack.isEmpty()) {
      return Set.of();
    }
    Set<Integer> found = new HashSet<>();
    for (MetadataRecord.BrokerImage broker : images.get().brokers().values()) {
      if (!broker.fenced()
          && broker.rack().filter(rack::equals).isPresent()
          && broker.endpoints().stream().anyMatch(each -> each.listener().equals(listener))) {
        found.add(broker.id());
      }
    }
    return Collections.unmodifiableSet(found);
  }

  /**
   * Returns the broker epoch with which a follower proves its identity, or NO_BROKER_EPOCH if the
   * request did not arrive at a listener for nodes.
   */
  private long claimedBrokerEpoch(FetchRequestData request, Call call) {
    return servesNodes.test(call.client().listenerName())
        ? request.replicaState().replicaEpoch()
        : FollowerFetch.NO_BROKER_EPOCH;
  }

  /** The follower's broker id; empty unless the request has that broker's registered epoch. */
  private OptionalInt verifiedFollowerId(FetchRequestData request, Call call) {
    int id = FetchRequest.replicaId(request);
    long proof = claimedBrokerEpoch(request, call);
    boolean proven =
        images
            .get()
            .broker(id)
            .filter(broker -> proof != FollowerFetch.NO_BROKER_EPOCH && broker.epoch() == proof)
            .isPresent();
    return proven ? OptionalInt.of(id) : OptionalInt.empty();
  }

  private void respond(
      Call call,
      FetchContext context,
      boolean committedOnly,
      FetchResult result,
      OptionalInt broker) {
    boolean isStreamedToOthers = broker.isPresent() && result.hasStreamedRecords();
    FetchResponseBuilder builder = new FetchResponseBuilder(call, leaders, committedOnly);
    FetchResponseData response =
        switch (context) {
          case FetchContext.Full full -> builder.full(full, result, sessions, broker);
          case FetchContext.Incremental incremental -> builder.incremental(incremental, result);
          case FetchContext.Refused(Errors error) -> FetchResponseBuilder.refusal(error, 0);
        };
    if (isStreamedToOthers) {
      TaggedField.STREAMED_TO_OTHERS.mark(response);
    }
    call.respondOnCurrentThread(response);
  }
}
