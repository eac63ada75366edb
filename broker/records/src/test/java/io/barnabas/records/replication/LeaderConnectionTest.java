package io.barnabas.records.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.records.stream.StreamMode;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.world.Connection;
import io.barnabas.world.Listener;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;
import org.junit.jupiter.api.Test;

class LeaderConnectionTest {
  private static final int PORT = 9092;
  private static final int MIB = 1 << 20;

  /** As long as a reply with a batch that only a raised socket.request.max.bytes allows. */
  private static final int LONG_MIB = 150;

  private static final FetchSessionUpdate ORDER =
      new FetchSessionUpdate(1, List.of(), List.of(), 500);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final Set<LeaderConnection> open = new HashSet<>();
  private final List<Integer> askedMiB = new ArrayList<>();

  @Test
  void aResponseMayBeAsLongAsTheLongestBatch() {
    RunEnd end =
        world.run(() -> {
          startLeader(1, LONG_MIB);
          LeaderConnection line = line();
          assertThat(line.fetch(ORDER)).isEmpty();
          line.close();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void theOpenConnectionsToALeaderShareTheResponseLimit() {
    RunEnd end =
        world.run(() -> {
          startLeader(3, 1);
          LeaderConnection first = line();
          assertThat(first.fetch(ORDER)).isEmpty();
          LeaderConnection second = line();
          assertThat(first.fetch(ORDER)).isEmpty();
          second.close();
          assertThat(first.fetch(ORDER)).isEmpty();
          first.close();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    assertThat(askedMiB).containsExactly(10, 5, 10);
  }

  private LeaderConnection line() {
    InetSocketAddress address = InetSocketAddress.createUnresolved("n2", PORT);
    Supplier<Optional<InetSocketAddress>> leader = () -> Optional.of(address);
    PeerFetch.Bounds bounds = PeerFetch.Bounds.DEFAULTS;
    var streams =
        new StreamPolicy(
            world,
            1,
            2,
            () -> ClusterImage.empty("c"),
            leader,
            () -> StreamMode.NEVER,
            bounds,
            () -> 1);
    return new LeaderConnection(world, "test", 1, leader, bounds, open, streams);
  }

  private void startLeader(int fetches, int replyMiB) throws IOException {
    SimulatedMachine leader = world.machine("n2");
    Listener listener = leader.network().listen(new InetSocketAddress(PORT));
    leader.threads().startVirtual("leader", () -> serve(listener, fetches, replyMiB));
  }

  private void serve(Listener listener, int fetches, int replyMiB) {
    try (Connection connection = listener.accept()) {
      sayVersions(connection, RequestHeader.parse(request(connection)));
      for (int i = 0; i < fetches; i++) {
        respond(connection, replyMiB);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Responds with an empty message and very many further bytes, which the parser ignores. */
  private void respond(Connection connection, int replyMiB) throws IOException {
    ByteBuffer frame = request(connection);
    RequestHeader header = RequestHeader.parse(frame);
    askedMiB.add(
        new FetchRequestData(new ByteBufferAccessor(frame), header.apiVersion()).maxBytes() / MIB);
    ByteBuffer reply = ByteBuffer.allocate(MIB).putInt(replyMiB * MIB - Integer.BYTES);
    short headVersion = ApiKeys.FETCH.responseHeaderVersion(header.apiVersion());
    ByteBufferAccessor out = new ByteBufferAccessor(reply);
    ObjectSerializationCache cache = new ObjectSerializationCache();
    ResponseHeader head = new ResponseHeader(header.correlationId(), headVersion);
    head.data().size(cache, headVersion);
    head.data().write(out, cache, headVersion);
    FetchResponseData nothing = new FetchResponseData();
    nothing.size(cache, header.apiVersion());
    nothing.write(out, cache, header.apiVersion());
    connection.write(reply.clear());
    for (int i = 1; i < replyMiB; i++) {
      connection.write(ByteBuffer.allocate(MIB));
    }
  }

  private static ByteBuffer request(Connection connection) throws IOException {
    ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
    fill(connection, length);
    ByteBuffer frame = ByteBuffer.allocate(length.getInt());
    fill(connection, frame);
    return frame;
  }

  private static void sayVersions(Connection connection, RequestHeader header) throws IOException {
    ApiVersionsResponseData versions = new ApiVersionsResponseData();
    versions
        .apiKeys()
        .add(
            new ApiVersion()
                .setApiKey(ApiKeys.FETCH.id)
                .setMaxVersion(ApiKeys.FETCH.latestVersion()));
    ObjectSerializationCache cache = new ObjectSerializationCache();
    int bytes = Integer.BYTES + versions.size(cache, header.apiVersion());
    ByteBuffer reply = ByteBuffer.allocate(Integer.BYTES + bytes);
    reply.putInt(bytes).putInt(header.correlationId());
    versions.write(new ByteBufferAccessor(reply), cache, header.apiVersion());
    connection.write(reply.flip());
  }

  private static void fill(Connection connection, ByteBuffer target) throws IOException {
    while (target.hasRemaining()) {
      if (connection.read(target) < 0) {
        throw new IOException("the follower has gone");
      }
    }
    target.flip();
  }
}
