package io.barnabas.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.Handler;
import io.barnabas.api.pipeline.QuotaInterceptor;
import io.barnabas.api.quotas.Quota;
import io.barnabas.api.quotas.QuotaKind;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.api.simulated.Wire;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.net.Access;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.world.World;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** How clients are slowed down. */
class MeteredClientsTest {
  private static final double RATE = 1000;

  private static MetadataRecord quota(String key) {
    return new MetadataRecord.QuotaChanged(
        new ClientQuotaEntity(Map.of("user", "ANONYMOUS")), key, Optional.of(RATE));
  }

  private static void run(DataNode.Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() -> RecordsNode.with(world, 10, body));
  }

  @Test
  void producersKeepTheirRate() {
    run(node -> {
      Uuid topic = node.topic("t", 1, Map.of());
      node.apply(List.of(quota("producer_byte_rate")));
      ApiHandler<ApiMessage> produce = node.handler(ApiKeys.PRODUCE);
      String value = "x".repeat(500);
      long begin = node.world.clock().nanoTime();
      long bytes = 0;
      while (node.world.clock().nanoTime() - begin < TimeUnit.SECONDS.toNanos(60)) {
        FakeCall call = new FakeCall(DataNode.PRODUCE);
        MemoryRecords records = Wire.batch(value);
        bytes += records.sizeInBytes();
        produce.handle(Wire.produce(topic, 0, records), call);
        ProduceResponseData response = call.await(ProduceResponseData.class);
        assertThat(Wire.only(response).errorCode()).isZero();
        assertThat(response.throttleTimeMs())
            .isEqualTo((int) TimeUnit.NANOSECONDS.toMillis(call.heldNanos()));
        node.world.threads().sleep(call.heldNanos());
      }
      assertThat(bytes / RATE).isBetween(60.0, 62.0);
    });
  }

  @Test
  void consumersGetASecondsWorthAtATime() {
    run(node -> {
      Uuid topic = node.topic("t", 1, Map.of());
      for (int i = 0; i < 20; i++) {
        node.append(topic, 0, "x".repeat(200));
      }
      node.apply(List.of(quota("consumer_byte_rate")));
      ApiHandler<ApiMessage> fetch = node.handler(ApiKeys.FETCH);
      FetchRequestData request = Wire.fetch(topic, Wire.at(0, 0));
      FakeCall first = new FakeCall(DataNode.FETCH);
      fetch.handle(request.duplicate(), first);
      FetchResponseData response = first.await(FetchResponseData.class);
      assertThat(Wire.only(response).records().sizeInBytes()).isBetween(500, 1000);
      assertThat(first.heldNanos()).isZero();
      FakeCall second = new FakeCall(DataNode.FETCH);
      fetch.handle(request.duplicate(), second);
      assertThat(second.await(FetchResponseData.class).throttleTimeMs()).isBetween(500, 1000);
      assertThat(second.heldNanos()).isPositive();
    });
  }

  @Test
  void aChangedQuotaCountsForTheNextRequest() {
    run(node -> {
      Quotas quotas = new Quotas(node.world.clock(), node::image);
      FakeCall call = new FakeCall(DataNode.PRODUCE);
      node.apply(List.of(quota("producer_byte_rate")));
      assertThat(quotas.find(QuotaKind.PRODUCE, call).map(Quota::perSecond)).contains(RATE);
      ClientQuotaEntity nearer =
          new ClientQuotaEntity(Map.of("user", "ANONYMOUS", "client-id", call.clientId()));
      node.apply(
          List.of(new MetadataRecord.QuotaChanged(nearer, "producer_byte_rate", Optional.of(7.0))));
      assertThat(quotas.find(QuotaKind.PRODUCE, call).map(Quota::perSecond)).contains(7.0);
    });
  }

  /** A handler that works for a while. */
  private static QuotaInterceptor<MetadataRequestData> slow(World world, Quotas quotas, int ms) {
    return new QuotaInterceptor<>(
        world.clock(),
        quotas,
        new Handler<>(ApiKeys.METADATA, 0, 13) {
          @Override
          public void handle(MetadataRequestData request, Call call) {
            world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(ms));
            call.respond(new MetadataResponseData());
          }
        });
  }

  @Test
  void aWaitForOtherNodesIsNoWork() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    ClientQuotaEntity client = new ClientQuotaEntity(Map.of("client-id", "test"));
    ClusterImage image =
        ClusterImage.empty("cluster")
            .apply(
                List.of(
                    new MetadataRecord.QuotaChanged(
                        client, "request_percentage", Optional.of(10.0))));
    Handler<OffsetFetchRequestData> waiting =
        new Handler<>(ApiKeys.OFFSET_FETCH, 1, 10) {
          @Override
          public void handle(OffsetFetchRequestData request, Call call) {
            world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
            call.recordRemoteWait(TimeUnit.SECONDS.toNanos(1));
            call.respond(new OffsetFetchResponseData());
          }
        };
    world.run(() -> {
      QuotaInterceptor<OffsetFetchRequestData> handler =
          new QuotaInterceptor<>(world.clock(), new Quotas(world.clock(), () -> image), waiting);
      for (int i = 0; i < 20; i++) {
        FakeCall call = new FakeCall(9);
        handler.handle(new OffsetFetchRequestData(), call);
        assertThat(call.await(OffsetFetchResponseData.class).throttleTimeMs()).isZero();
      }
    });
  }

  /** With a tenth of a thread, work of 50 ms takes half a second. */
  @Test
  void clientsKeepTheirShareOfTheThreads() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    ClusterImage image =
        ClusterImage.empty("cluster")
            .apply(
                List.of(
                    new MetadataRecord.QuotaChanged(
                        new ClientQuotaEntity(Map.of("client-id", "test")),
                        "request_percentage",
                        Optional.of(10.0))));
    world.run(() -> {
      Quotas quotas = new Quotas(world.clock(), () -> image);
      QuotaInterceptor<MetadataRequestData> handler = slow(world, quotas, 50);
      long begin = world.clock().nanoTime();
      int requests = 0;
      while (world.clock().nanoTime() - begin < TimeUnit.SECONDS.toNanos(110)) {
        FakeCall call = new FakeCall(13);
        handler.handle(new MetadataRequestData(), call);
        assertThat(call.await(MetadataResponseData.class).throttleTimeMs())
            .isEqualTo((int) TimeUnit.NANOSECONDS.toMillis(call.heldNanos()))
            .isLessThanOrEqualTo(1000);
        world.threads().sleep(call.heldNanos());
        requests++;
      }
      // 110 s, and what a quiet client may take at once, which is as much as in 10 s.
      assertThat(requests * 0.5).isBetween(119.0, 122.0);
      FakeCall ofAnother = new FakeCall(13, "another");
      handler.handle(new MetadataRequestData(), ofAnother);
      assertThat(ofAnother.heldNanos()).isZero();
      assertThat(quotas.usages())
          .singleElement()
          .satisfies(usage -> {
            assertThat(usage.clientId()).isEqualTo("test");
            assertThat(usage.perSecond()).isBetween(9.0, 11.0);
            assertThat(usage.averagePauseMs()).isBetween(400.0, 500.0);
          });
    });
  }

  @Test
  void onlyNodesSkipTheirShareWithAReplicaId() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    ClientQuotaEntity client = new ClientQuotaEntity(Map.of("client-id", "test"));
    ClusterImage image =
        ClusterImage.empty("cluster")
            .apply(
                List.of(
                    new MetadataRecord.QuotaChanged(
                        client, "request_percentage", Optional.of(1.0))));
    Handler<ListOffsetsRequestData> working =
        new Handler<>(ApiKeys.LIST_OFFSETS, 1, 10) {
          @Override
          public void handle(ListOffsetsRequestData request, Call call) {
            world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
            call.respond(new ListOffsetsResponseData());
          }
        };
    Access ofClient = (operation, _, _) -> operation == AclOperation.DESCRIBE;
    world.run(() -> {
      QuotaInterceptor<ListOffsetsRequestData> handler =
          new QuotaInterceptor<>(world.clock(), new Quotas(world.clock(), () -> image), working);
      List<Boolean> paused = new ArrayList<>();
      for (Access access : List.of(ofClient, ofClient, Access.UNLIMITED)) {
        FakeCall call = new FakeCall(9, "test", access);
        handler.handle(new ListOffsetsRequestData().setReplicaId(-2), call);
        paused.add(call.heldNanos() > 0);
      }
      assertThat(paused).containsExactly(false, true, false);
    });
  }

  private static ClusterImage withQuotaForEachClientId() {
    Map<String, @Nullable String> anyClient = new HashMap<>();
    anyClient.put("client-id", null);
    return ClusterImage.empty("cluster")
        .apply(
            List.of(
                new MetadataRecord.QuotaChanged(
                    new ClientQuotaEntity(anyClient), "producer_byte_rate", Optional.of(RATE))));
  }

  @Test
  void manyClientIdsShareWhatIsLeft() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    ClusterImage image = withQuotaForEachClientId();
    world.run(() -> {
      Quotas quotas = new Quotas(world.clock(), () -> image);
      long paused = 0;
      for (int i = 0; i < 10_010; i++) {
        FakeCall call = new FakeCall(DataNode.PRODUCE, "client" + i);
        Quota quota = quotas.find(QuotaKind.PRODUCE, call).orElseThrow();
        paused += quota.take(900) > 0 ? 1 : 0;
      }
      assertThat(paused).isEqualTo(9);
    });
  }

  @Test
  void bucketsKeepOnlyTheStartOfLongClientIds() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    ClusterImage image = withQuotaForEachClientId();
    world.run(() -> {
      Quotas quotas = new Quotas(world.clock(), () -> image);
      for (int i = 100; i < 200; i++) {
        FakeCall call = new FakeCall(DataNode.PRODUCE, i + "c".repeat(Short.MAX_VALUE - 3));
        assertThat(quotas.find(QuotaKind.PRODUCE, call).orElseThrow().take(900)).isZero();
      }
      assertThat(quotas.usages())
          .hasSize(100)
          .allSatisfy(usage -> assertThat(usage.clientId()).hasSize(200));
    });
  }
}
