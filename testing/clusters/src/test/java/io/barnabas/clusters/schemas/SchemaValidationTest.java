package io.barnabas.clusters.schemas;

import static io.barnabas.clusters.schemas.Rest.schema;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.reports.schemas.SchemaStats;
import io.barnabas.schemas.state.JsonObject;
import io.barnabas.world.simulated.fixtures.Page;
import io.barnabas.world.simulated.seeds.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The check of produced records, on a broker that does not lead {@code _schemas}. */
class SchemaValidationTest {
  private static final String VALUES = "value.schema.validation";
  private static final byte[] TEXT = "plain text".getBytes(UTF_8);

  /** The topic orders is on node 2, and the registry's topic on node 1 alone. */
  private record Fixture(Rest rest, Uuid topic) {
    PartitionProduceResponse produce(Compression codec, SimpleRecord... records)
        throws IOException {
      try (TestClient client = rest.cluster().client(2)) {
        return Requests.produce(client, topic, 0, -1, MemoryRecords.withRecords(codec, records));
      }
    }

    Errors outcome(byte[] value) throws IOException {
      return Errors.forCode(produce(Compression.NONE, new SimpleRecord(value)).errorCode());
    }

    long counted(String action) {
      return rest.cluster()
          .world()
          .machine("n2")
          .counters()
          .count(SchemaStats.INVALID_RECORDS, action)
          .sum();
    }
  }

  private interface Body {
    void run(Fixture fixture) throws Exception;
  }

  private static void run(Map<String, String> configs, Body body) {
    SimulatedCluster.run(
        1,
        3,
        Rest.ON,
        cluster -> {
          cluster.createTopic(
              Requests.topicOn(Rest.TOPIC, List.of(1), Map.of("cleanup.policy", "compact")));
          body.run(
              new Fixture(
                  new Rest(cluster, 1),
                  cluster.createTopic(Requests.topicOn("orders", List.of(2), configs))));
        });
  }

  private static byte[] framed(int id) {
    return ByteBuffer.allocate(6).put((byte) 0).putInt(id).array();
  }

  @Test
  void anotherContextCountsOnlyWithoutADefaultSubjectOrThroughAnAlias() {
    run(
        Map.of(VALUES, "refuse"),
        fixture -> {
          Rest rest = fixture.rest();
          int eu = rest.register(":.eu:orders-value", "'int'");
          assertThat(fixture.outcome(framed(eu))).isEqualTo(Errors.NONE);
          int plain = rest.register("orders-value", "'long'");
          int us = rest.register(":.us:orders-value", "'string'");
          assertThat(fixture.outcome(framed(us))).isEqualTo(Errors.INVALID_RECORD);
          assertThat(fixture.outcome(framed(eu))).isEqualTo(Errors.INVALID_RECORD);
          rest.ok("PUT /config/orders-value", "{'alias':':.eu:orders-value'}");
          assertThat(fixture.outcome(framed(eu))).isEqualTo(Errors.NONE);
          assertThat(fixture.outcome(framed(plain))).isEqualTo(Errors.NONE);
          assertThat(fixture.outcome(framed(us))).isEqualTo(Errors.INVALID_RECORD);
        });
  }

  @Test
  void aNewSchemaPassesAtOnceAndAnOutageRefusesNothingForGood() {
    run(
        Map.of(VALUES, "refuse"),
        fixture -> {
          Rest rest = fixture.rest();
          int other = rest.register("other-value", "'long'");
          int id = rest.register("orders-value", "'int'");
          assertThat(fixture.outcome(framed(id))).isEqualTo(Errors.NONE);
          PartitionProduceResponse refusal =
              fixture.produce(
                  Compression.NONE, new SimpleRecord(framed(id)), new SimpleRecord(framed(other)));
          assertThat(refusal.errorCode()).isEqualTo(Errors.INVALID_RECORD.code());
          assertThat(refusal.errorMessage()).contains("ID " + other, "orders-value");
          assertThat(refusal.recordErrors()).map(each -> each.batchIndex()).containsExactly(1);

          Rest left = new Rest(rest.cluster(), 3);
          assertThat(left.ok("GET /subjects")).contains("orders-value");
          rest.cluster().crash(1);
          assertThat(fixture.outcome(framed(id))).isEqualTo(Errors.NONE);
          assertThat(fixture.outcome(TEXT)).isEqualTo(Errors.INVALID_RECORD);
          assertThat(fixture.outcome(framed(99)).exception())
              .isInstanceOf(RetriableException.class);
          assertThat(fixture.counted("refused")).isEqualTo(2);

          assertThat(left.register("orders-value", "'int'")).isEqualTo(id);
          left.ok("GET /schemas/ids/" + id);
          left.refused(50301, "GET /schemas/ids/99");
          left.refused(404, "GET /associations/resources/-/orders");
        });
  }

  @Test
  void countedRecordsAreStoredAndTheirClientIsNoted() {
    run(
        Map.of(VALUES, "count"),
        fixture -> {
          // Counting never waits for a broker to load the schemas.
          new Rest(fixture.rest().cluster(), 2).ok("GET /subjects");
          assertThat(fixture.outcome(framed(fixture.rest().register("orders-value", "'int'"))))
              .isEqualTo(Errors.NONE);
          assertThat(fixture.counted("counted")).isZero();
          assertThat(fixture.outcome(framed(99))).isEqualTo(Errors.NONE);
          assertThat(fixture.outcome(TEXT)).isEqualTo(Errors.NONE);
          assertThat(fixture.counted("counted")).isEqualTo(2);
        });
  }

  @Test
  void aBrokerWithoutARegistryLetsNothingPassUnchecked() {
    SimulatedCluster.run(
        1,
        1,
        cluster -> {
          Uuid topic =
              cluster.createTopic(Requests.topic("orders", 1, 1, Map.of(VALUES, "refuse")));
          try (TestClient client = cluster.client(1)) {
            var response =
                Requests.produce(
                    client,
                    topic,
                    0,
                    -1,
                    MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(framed(1))));
            assertThat(response.errorMessage()).contains("schema.registry.listener");
          }
        });
  }

  /** One of a record's two parts, with its header if it has one. */
  @SuppressWarnings("ArrayRecordComponent") // Parts are never compared.
  private record Part(byte @Nullable [] bytes, List<Header> headers, boolean isValid) {
    static Part draw(Random random, String name, int id, UUID guid) {
      byte[] noise = new byte[random.nextInt(30)];
      random.nextBytes(noise);
      byte[] ofGuid =
          ByteBuffer.allocate(17)
              .put((byte) 1)
              .putLong(guid.getMostSignificantBits())
              .putLong(guid.getLeastSignificantBits())
              .array();
      String header = "__" + name + "_schema_id";
      return switch (random.nextInt(16)) {
        case 0 -> new Part(null, List.of(), true);
        case 1 -> new Part(noise, List.of(), false);
        case 2 -> new Part(Arrays.copyOf(framed(id), random.nextInt(5)), List.of(), false);
        case 3 -> new Part(framed(3 - id), List.of(), false);
        case 4 -> new Part(noise, List.of(new RecordHeader(header, ofGuid)), true);
        case 5 ->
            new Part(
                framed(id),
                List.of(new RecordHeader(header, Arrays.copyOf(ofGuid, random.nextInt(17)))),
                false);
        case 6 ->
            new Part(
                framed(id), List.of(new RecordHeader(header.replace("id", "ID"), noise)), true);
        case 7 -> new Part(framed(id), List.of(new RecordHeader(header, null)), true);
        default -> new Part(framed(id), List.of(new RecordHeader("trace", null)), true);
      };
    }
  }

  @Test
  void exactlyTheInvalidRecordsOfRandomBatchesAreNamed() {
    run(
        Map.of(VALUES, "refuse", "key.schema.validation", "refuse"),
        fixture -> {
          UUID ofKey = guid(fixture.rest(), "orders-key", "'int'");
          UUID ofValue = guid(fixture.rest(), "orders-value", "'long'");
          for (long seed : Seeds.atLeast(150)) {
            Random random = new Random(seed);
            SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(4)];
            List<Integer> invalid = new ArrayList<>();
            for (int i = 0; i < records.length; i++) {
              Part key = Part.draw(random, "key", 1, ofKey);
              Part value = Part.draw(random, "value", 2, ofValue);
              Header[] headers =
                  Stream.concat(key.headers().stream(), value.headers().stream())
                      .toArray(Header[]::new);
              records[i] = new SimpleRecord(1, key.bytes(), value.bytes(), headers);
              if (!key.isValid() || !value.isValid()) {
                invalid.add(i);
              }
            }
            var response =
                fixture.produce(
                    random.nextBoolean() ? Compression.NONE : Compression.gzip().build(), records);
            assertThat(response.recordErrors())
                .as(Seeds.replayOptions(seed))
                .map(each -> each.batchIndex())
                .isEqualTo(invalid);
            assertThat(response.errorCode() == 0).isEqualTo(invalid.isEmpty());
          }
        });
  }

  /** Heads lie at the ends of the pieces in which a batch is unpacked, and at its own end. */
  @Test
  void oneInvalidRecordIsFoundAmongManyThatBeginAlike() {
    run(
        Map.of(VALUES, "refuse"),
        fixture -> {
          int id = fixture.rest().register("orders-value", "'int'");
          SimpleRecord[] records = new SimpleRecord[6_000];
          Arrays.setAll(records, i -> new SimpleRecord(1, Arrays.copyOf(framed(id), 5 + i % 4)));
          Header other = new RecordHeader("__value_schema_id", framed(id + 1));
          records[4_000] = new SimpleRecord(1, null, framed(id), new Header[] {other});
          records[5_999] = new SimpleRecord(1, Arrays.copyOf(framed(id + 1), 5));
          for (Compression codec : List.of(Compression.NONE, Compression.gzip().build())) {
            assertThat(fixture.produce(codec, records).recordErrors())
                .map(each -> each.batchIndex())
                .containsExactly(4_000, 5_999);
          }
        });
  }

  private static UUID guid(Rest rest, String subject, String text) throws IOException {
    Page response =
        rest.asNewClient().send("POST /subjects/" + subject + "/versions", schema(text));
    return UUID.fromString(JsonObject.parse(response.body()).string("guid").orElseThrow());
  }
}
