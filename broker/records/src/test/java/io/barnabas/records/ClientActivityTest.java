package io.barnabas.records;

import static io.barnabas.api.simulated.Wire.at;
import static io.barnabas.api.simulated.Wire.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.api.simulated.Wire;
import io.barnabas.net.clients.ClientTable;
import io.barnabas.net.clients.TrackedClient;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.PartitionFetch;
import io.barnabas.reports.clients.Refusal;
import io.barnabas.reports.clients.RequestTimes;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;

/** What the handlers of Produce and Fetch note in the table of clients. */
class ClientActivityTest {
  private final SimulatedWorld world =
      new SimulatedWorld(
          1,
          SimulationOptions.defaults()
              .withDiskDelays(DelayRange.ofMicros(0, 10), DelayRange.ofMicros(200_000, 210_000)));
  private final ClientTable table = new ClientTable(world.clock(), 1 << 20);

  private void run(DataNode.Body body) {
    assertThat(world.run(() -> RecordsNode.with(world, 10, body))).isEqualTo(RunEnd.FINISHED);
  }

  private TrackedClient send(DataNode node, int version, ApiMessage request) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    FakeCall call = new FakeCall(version);
    TrackedClient row =
        table
            .newConnectionTracker()
            .recordRequest(call.client(), "app", api, world.clock().nanoTime());
    call.noteIn(row);
    node.handler(api).handle(request, call);
    var _ = call.await(ApiMessage.class);
    return row;
  }

  private ClientReport report() {
    return table.clients(_ -> true, true).getFirst();
  }

  @Test
  void withoutFollowersAllOfAWaitIsForTheDisk() {
    run(node -> {
      Uuid id = node.topic("t", 1, Map.of());
      send(node, DataNode.PRODUCE, Wire.produce(id, 0, batch("x")).setAcks((short) -1))
          .recordResponse(ApiKeys.PRODUCE, 0, 200_000_000, 0, 0);
      RequestTimes times = report().produceTimes().orElseThrow();
      assertThat(times.diskMs()).isGreaterThan(199);
      assertThat(times.replicasMs()).isLessThan(1);
    });
  }

  @Test
  void aFullDiskIsNamedWithoutItsFiles() {
    run(node -> {
      Uuid id = node.topic("t", 1, Map.of());
      node.append(id, 0, "first");
      world.disk().resize(1);
      world.threads().sleep(TimeUnit.SECONDS.toNanos(2));
      send(node, DataNode.PRODUCE, Wire.produce(id, 0, batch("x")));
      Refusal refusal = report().refusals().getFirst();
      assertThat(refusal.error()).isEqualTo("KAFKA_STORAGE_ERROR");
      assertThat(refusal.topic()).contains("t");
      assertThat(refusal.message()).contains(Refusal.DISK_FULL);
      world.disk().resize(1L << 40);
    });
  }

  @Test
  void eachPartitionHasItsLastFetchOffset() {
    run(node -> {
      Uuid id = node.topic("t", 3, Map.of());
      node.append(id, 0, "a", "b");
      node.append(id, 2, "c");
      send(node, DataNode.FETCH, Wire.fetch(id, at(0, 1), at(2, 1)));
      assertThat(report().fetched().getFirst().partitions())
          .extracting(PartitionFetch::partition, PartitionFetch::offset, PartitionFetch::wasAtEnd)
          .containsExactly(Tuple.tuple(0, 1L, false), Tuple.tuple(2, 1L, true));
      assertThat(report().rates().bytesOutPerSecond()).isPositive();
    });
  }
}
