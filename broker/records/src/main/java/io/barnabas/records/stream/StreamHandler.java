package io.barnabas.records.stream;

import io.barnabas.api.Handler;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import io.barnabas.records.fetch.FetchLimits;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Passes the Fetch requests of replication streams to the stream of their connection, and all other
 * Fetch requests to the ordinary handler. A refused request gets a response without the stream's
 * tag, and ends its connection's stream. Thread-safe.
 */
public final class StreamHandler extends Handler<FetchRequestData> {
  private final World world;
  private final Replicas replicas;
  private final Supplier<ClusterImage> images;
  private final FetchLimits limits;
  private final Supplier<StreamMode> mode;
  private final Handler<FetchRequestData> fetches;
  private final Mutex lock = new Mutex();

  /** The streams by connection ID, oldest first. Guarded by the lock. */
  private final Map<Long, FollowerStream> streams = new LinkedHashMap<>();

  public StreamHandler(
      World world,
      Replicas replicas,
      Supplier<ClusterImage> images,
      FetchLimits limits,
      Supplier<StreamMode> mode,
      Handler<FetchRequestData> fetches) {
    super(fetches);
    this.world = world;
    this.replicas = replicas;
    this.images = images;
    this.limits = limits;
    this.mode = mode;
    this.fetches = fetches;
  }

  @Override
  public void handle(FetchRequestData request, Call call) {
    if (!TaggedField.STREAM.isIn(request)) {
      fetches.handle(request, call);
      return;
    }
    long connection = call.client().connectionId();
    ReplicaState follower = request.replicaState();
    boolean isNode =
        limits.servesNodes().test(call.client().listenerName())
            && call.access().allowsClusterAction();
    boolean isAllowed = isNode && isRegistered(follower) && mode.get() != StreamMode.NEVER;
    Optional<FollowerStream> stream =
        lock.locked(() -> Optional.ofNullable(streams.get(connection)));
    if (isAllowed && stream.isEmpty() && TaggedField.OPENS_STREAM.isIn(request)) {
      stream = Optional.of(open(connection, follower, request.maxBytes()));
    }
    if (isAllowed && stream.isPresent() && stream.get().follower().equals(follower)) {
      stream.get().handle(request, call);
    } else {
      stream.ifPresent(FollowerStream::end);
      Errors error = isNode ? Errors.NONE : Errors.CLUSTER_AUTHORIZATION_FAILED;
      call.respond(new FetchResponseData().setErrorCode(error.code()));
    }
  }

  private boolean isRegistered(ReplicaState follower) {
    return images
        .get()
        .broker(follower.replicaId())
        .filter(broker -> broker.epoch() == follower.replicaEpoch())
        .isPresent();
  }

  /** Starts a stream, and ends the follower's oldest one if it has too many. */
  private FollowerStream open(long connection, ReplicaState follower, int windowBytes) {
    FollowerStream opened = new FollowerStream(world, replicas, follower, windowBytes);
    List<FollowerStream> ofBroker =
        lock.locked(() -> {
          streams.put(connection, opened);
          return streams.values().stream()
              .filter(each -> each.follower().replicaId() == follower.replicaId())
              .toList();
        });
    int surplus = Math.max(0, ofBroker.size() - FetchLimits.MAX_SESSIONS_PER_FOLLOWER);
    ofBroker.subList(0, surplus).forEach(FollowerStream::end);
    opened.start(() -> lock.locked(() -> streams.remove(connection, opened)));
    return opened;
  }
}
