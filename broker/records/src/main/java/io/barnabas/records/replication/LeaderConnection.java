package io.barnabas.records.replication;

import io.barnabas.net.peers.PeerLimits;
import io.barnabas.net.peers.PeerLine;
import io.barnabas.replica.link.LeaderConnector;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import io.barnabas.replica.link.StreamConnection;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.world.Clock;
import io.barnabas.world.World;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** The connection to one leader, with its fetch session. */
final class LeaderConnection implements LeaderConnector.FetchConnection {
  static final short VERSION = 18;

  /**
   * The size limit of a fetch response, which is effectively unlimited. A leader always returns the
   * first batch whole, and a follower that refused an oversized batch could never continue.
   */
  private static final int MAX_REPLY_BYTES = Integer.MAX_VALUE - Integer.BYTES;

  static final int CONNECT_TIMEOUT_MS = 2_000;
  static final long MAX_IDLE_MS = 60_000;

  /**
   * The network timeout of a fetch, in addition to its maximum wait. It can be long, because the
   * cluster metadata shows when the leader is gone.
   */
  static final int REPLY_TIMEOUT_MS = 30_000;

  private static final PeerLimits LIMITS =
      new PeerLimits(1, MAX_REPLY_BYTES, CONNECT_TIMEOUT_MS, MAX_IDLE_MS, REPLY_TIMEOUT_MS);

  private final Supplier<Optional<InetSocketAddress>> endpoint;
  private final PeerLine line;
  private final WantedPartitions wanted = new WantedPartitions();
  private final FollowerSession session;
  private final StreamPolicy streams;
  private final Clock clock;

  /**
   * The open connections to this leader. They share the limit for a response, because their buffers
   * are outside the budgets for requests.
   */
  private final Set<LeaderConnection> open;

  /** Whether the last response had records that the leader streams to another follower. */
  private boolean isStreamedToOthers;

  LeaderConnection(
      World world,
      String purpose,
      int nodeId,
      Supplier<Optional<InetSocketAddress>> endpoint,
      PeerFetch.Bounds bounds,
      Set<LeaderConnection> open,
      StreamPolicy streams) {
    this.streams = streams;
    clock = world.clock();
    this.endpoint = endpoint;
    line = new PeerLine(world, purpose, LIMITS);
    session = new FollowerSession(nodeId, bounds, wanted);
    this.open = open;
    open.add(this);
  }

  @Override
  public List<FetchedPartition> fetch(FetchSessionUpdate order) throws IOException {
    wanted.applyUpdate(order);
    boolean responded = false;
    try {
      InetSocketAddress to = address();
      FetchRequestData request =
          session.request(order, streams.fetchBounds(Math.max(1, open.size()), isStreamedToOthers));
      FetchResponseData response =
          (FetchResponseData)
              line.sendAndReceive(to, ApiKeys.FETCH, VERSION, request, order.maxWaitMs());
      List<FetchedPartition> fetched = handleResponse(response);
      isStreamedToOthers = TaggedField.STREAMED_TO_OTHERS.isIn(response);
      responded = true;
      return fetched;
    } finally {
      if (!responded) {
        // The leader may have advanced the session without this node, or may lack partitions of it.
        session.resetSession();
      }
    }
  }

  @Override
  public void keepOpen() throws IOException {
    if (!streams.hasRoundTrip()) {
      var _ =
          line.sendAndReceive(
              address(), ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsRequestData(), 0);
      return;
    }
    long beganNanos = clock.nanoTime();
    var _ = line.sendAndReceive(address(), ApiKeys.FETCH, VERSION, streams.newProbe(), 0);
    streams.recordRoundTrip(clock.nanoTime() - beganNanos);
  }

  @Override
  public Optional<StreamConnection> newStream(long brokerEpoch) {
    return streams.newStream(brokerEpoch);
  }

  private InetSocketAddress address() throws IOException {
    return endpoint.get().orElseThrow(() -> new IOException("its address is not known"));
  }

  private List<FetchedPartition> handleResponse(FetchResponseData response) throws IOException {
    Errors error = Errors.forCode(response.errorCode());
    return switch (error) {
      case NONE -> session.handleResponse(response);
      case FETCH_SESSION_ID_NOT_FOUND,
          INVALID_FETCH_SESSION_EPOCH,
          FETCH_SESSION_TOPIC_ID_ERROR -> {
        // The next request names all partitions again.
        session.resetSession();
        yield List.of();
      }
      default -> throw new IOException("it responded with " + error);
    };
  }

  @Override
  public void reset() {
    line.abortRequest();
  }

  @Override
  public void close() {
    open.remove(this);
    line.close();
  }
}
