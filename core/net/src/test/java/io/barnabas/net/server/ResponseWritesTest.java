package io.barnabas.net.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.Admission;
import io.barnabas.net.Client;
import io.barnabas.net.StoredRecords;
import io.barnabas.net.memory.SlabPool;
import io.barnabas.world.Connection;
import io.barnabas.world.DiskFile;
import io.barnabas.world.FileRegion;
import io.barnabas.world.ForwardingConnection;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many file reads and socket writes a response with records takes. */
class ResponseWritesTest {
  private static final short VERSION = 11;

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final ByteBuffer sent = ByteBuffer.allocate(2 << 20);

  private Connection socket(boolean isZeroCopy) {
    return new ForwardingConnection(new ScriptedConnection()) {
      @Override
      public void write(ByteBuffer... sources) {
        List.of(sources).forEach(sent::put);
      }

      @Override
      public void write(DiskFile file, long position, long count) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) count);
        file.read(bytes, position);
        sent.put(bytes.flip());
      }

      @Override
      public boolean supportsZeroCopy() {
        return isZeroCopy;
      }
    };
  }

  /** The rows without memory for requests show a pool whose optional buffers are all taken. */
  @ParameterizedTest
  @CsvSource({
    "1, 1000, true, 16, 1, 1",
    "50, 1000, true, 16, 50, 1",
    "50, 16000, true, 16, 50, 4",
    "1, 1000000, false, 16, 4, 4",
    "50, 1000, true, 0, 50, 4",
    "1, 100000, false, 0, 7, 7"
  })
  void recordsAreGathered(
      int partitions, int bytes, boolean isZeroCopy, int requestMiB, int reads, int writes) {
    SlabPool pool = new SlabPool(requestMiB << 20);
    ByteBuffer stored = ByteBuffer.allocate(partitions * bytes);
    RunEnd end =
        world.run(() -> {
          while (stored.hasRemaining()) {
            stored.putInt(world.randomness().nextInt(Integer.MAX_VALUE));
          }
          DiskFile file = world.disk().openForAppend(Path.of("/file"));
          file.append(stored.flip());
          ResponseWriter writer = new ResponseWriter(socket(isZeroCopy), pool);
          writer.write(call(), response(file, partitions, bytes));
          writer.flush();
          assertThat(List.of(world.disk().reads(), writer.writeCount()))
              .containsExactly((long) reads, (long) writes);
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    var response = new FetchResponseData(new ByteBufferAccessor(sent.flip().position(8)), VERSION);
    assertThat(response.responses().getFirst().partitions())
        .hasSize(partitions)
        .allSatisfy(each ->
            assertThat(((MemoryRecords) each.records()).buffer())
                .isEqualTo(stored.slice(each.partitionIndex() * bytes, bytes)));
    assertThat(pool.usedBytes()).isZero();
    pool.close();
  }

  @SuppressWarnings("NullAway") // Writing a response uses only the session's counters.
  private PendingCall call() {
    ScriptedConnection unused = new ScriptedConnection();
    Client client = new Client(1, "PLAINTEXT", unused.localAddress(), unused.remoteAddress());
    Session session =
        new Session(client, null, null, null, Admission.UNLIMITED, new RequestCounters(world));
    return new PendingCall(session, ApiKeys.FETCH, VERSION, 1, "test", 0);
  }

  private static FetchResponseData response(DiskFile file, int partitions, int bytes) {
    FetchableTopicResponse topic = new FetchableTopicResponse().setTopic("t");
    for (int i = 0; i < partitions; i++) {
      List<FileRegion> regions = List.of(new FileRegion(file, (long) i * bytes, bytes));
      topic
          .partitions()
          .add(
              new PartitionData()
                  .setPartitionIndex(i)
                  .setRecords(new StoredRecords(regions, bytes, () -> {})));
    }
    return new FetchResponseData().setResponses(List.of(topic));
  }
}
