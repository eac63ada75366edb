package io.barnabas.clusters.simulation.tiering;

import static io.barnabas.clusters.simulation.tiering.TieringCluster.BACKUP_MS;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.PARTITION;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.script;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.LeaderRequests;
import io.barnabas.metadata.settings.SchemasProtection;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.reports.schemas.SchemaResponse;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.reports.tiering.RestoreReport.Outcome;
import io.barnabas.tiering.format.ChecksumFrame;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.world.simulated.SimulatedBucket;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The schemas of a cluster that is restored from its bucket. */
@Tag("slow")
class RestoredSchemasTest {
  private static final Map<String, String> REGISTRY =
      Map.of("schema.registry.listener", "http://:8081");

  private static final int HEADER_BYTES = 5;

  private record Registered(int id) {}

  private static SchemaResponse send(
      TieringCluster cluster, String method, String path, String body) {
    SchemaRequest request = new SchemaRequest(method, path, body);
    return cluster.awaitResult(
        "the registry responds",
        () ->
            cluster
                .client()
                .ask(
                    OperationFields.toDescribeClusterRequest(request),
                    DescribeClusterResponseData.class)
                .flatMap(carrier -> OperationFields.response(carrier, request))
                .filter(response -> response.status() != 503));
  }

  /** Offers an Avro record with one text field, under a subject of the field's name. */
  private static SchemaResponse offer(TieringCluster cluster, String field) {
    String schema =
        "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"%s\",\"type\":\"string\"}]}"
            .formatted(field);
    return send(
        cluster, "POST", "/subjects/" + field + "/versions", Json.of(Map.of("schema", schema)));
  }

  private static int register(TieringCluster cluster, String field) {
    SchemaResponse response = offer(cluster, field);
    assertThat(response.status()).as(response.body()).isEqualTo(200);
    return Json.read(response.body(), Registered.class).id();
  }

  /** Writes a record as Confluent's serializer does: a zero, the schema's ID, and Avro. */
  private static void produce(TieringCluster cluster, int id, String text) {
    ByteBuffer value = ByteBuffer.allocate(HEADER_BYTES + 1 + text.length());
    value.put((byte) 0).putInt(id).put((byte) (2 * text.length())).put(text.getBytes(UTF_8));
    var record = new SimpleRecord(cluster.world().clock().wallTimeMillis(), value.array());
    cluster.awaitResult(
        "the record is acknowledged",
        () ->
            LeaderRequests.produce(
                cluster,
                cluster.client().raw(),
                PARTITION,
                MemoryRecords.withRecords(Compression.NONE, record)));
  }

  /** Each record's text, after the schema that the cluster's registry has for its ID. */
  private static List<String> decode(TieringCluster cluster) {
    List<String> decoded = new ArrayList<>();
    for (String value : cluster.client().readAll().values().values()) {
      int id = ByteBuffer.wrap(value.getBytes(UTF_8)).getInt(1);
      SchemaResponse schema = send(cluster, "GET", "/schemas/ids/" + id + "/schema", "");
      assertThat(schema.status()).as("the schema %s", id).isEqualTo(200);
      decoded.add(schema.body() + " " + value.substring(HEADER_BYTES + 1));
    }
    return decoded;
  }

  /** Returns the cluster's namespace once it has backed up two schemas and their records. */
  private static String fill(TieringCluster cluster) {
    cluster.create(List.of(1), Map.of());
    produce(cluster, register(cluster, "city"), "Oslo");
    produce(cluster, register(cluster, "river"), "Nile");
    cluster.awaitUploaded();
    cluster.sleep(2 * BACKUP_MS);
    return Namespaces.of(cluster.nodes().newest()).orElseThrow();
  }

  private static void refuseBackupsOfSchemas(TieringCluster cluster) {
    cluster.bucket().refuse((method, key) -> method.equals("put") && key.contains("/schemas-"));
  }

  private static void destroy(TieringCluster cluster) {
    cluster.destroy();
    cluster.bucket().refuse(SimulatedBucket.Requests.NONE);
  }

  @Test
  void aClusterWithSchemasTieredTopicsAndGroupsComesBackAndItsRecordsDecodeAsBefore() {
    script(
        3,
        REGISTRY,
        old -> {
          String source = fill(old);
          register(old, "gone");
          assertThat(send(old, "DELETE", "/subjects/gone", "").status()).isEqualTo(200);
          send(old, "PUT", "/config/city", "{\"compatibility\":\"FULL\"}");
          TieringRestoreTest.commit(old, "readers", 1);
          int leader = old.leader(SchemasProtection.TOPIC, 0).orElseThrow();
          old.nodes().crash(leader, CrashMode.LOSE_UNFLUSHED, 1_000);
          produce(old, register(old, "peak"), "Fuji");
          old.awaitUploaded();
          old.sleep(5 * BACKUP_MS);
          List<String> before = decode(old);
          destroy(old);

          TieringCluster cluster = old.startOther(3, REGISTRY);
          Outcome outcome = cluster.client().restore(source, true);

          assertThat(outcome.notes()).isEmpty();
          assertThat(decode(cluster)).hasSize(3).isEqualTo(before);
          assertThat(TieringRestoreTest.committed(cluster, "readers")).isEqualTo(1);
          assertThat(send(cluster, "GET", "/subjects", "").body())
              .isEqualTo("[\"city\",\"peak\",\"river\"]");
          assertThat(send(cluster, "GET", "/config/city", "").body()).contains("FULL");
          assertThat(cluster.assigned(new TopicPartition(SchemasProtection.TOPIC, 0))).hasSize(3);
          assertThat(register(cluster, "river")).isEqualTo(2);
          assertThat(register(cluster, "lake")).isGreaterThan(4);
        });
  }

  @Test
  void idsThatNoBackupHasAreNotGivenOutAgainAfterOneRestoreOrTwo() {
    script(
        1,
        REGISTRY,
        old -> {
          String first = fill(old);
          refuseBackupsOfSchemas(old);
          int lostFirst = register(old, "late");
          destroy(old);
          TieringCluster second = old.startOther(1, REGISTRY);
          assertThat(second.client().restore(first, true).notes()).isEmpty();
          second.sleep(2 * BACKUP_MS);
          refuseBackupsOfSchemas(second);
          int lostSecond = register(second, "later");
          String next = Namespaces.of(second.nodes().newest()).orElseThrow();
          destroy(second);

          TieringCluster third =
              new TieringCluster(
                  old, 1, TieringCluster.merged(REGISTRY, Map.of("log.dirs", "/empty")));
          third.runAll();
          assertThat(third.client().restore(next, true).notes()).isEmpty();

          assertThat(lostSecond).isGreaterThan(lostFirst);
          assertThat(register(third, "latest")).isGreaterThan(lostSecond);
          assertThat(decode(third)).hasSize(2);
        });
  }

  @Test
  void theRegistryIsReadOnlyDuringARestoreThatAnotherControllerFinishes() {
    script(
        1,
        REGISTRY,
        old -> {
          String source = fill(old);
          List<String> before = decode(old);
          destroy(old);
          TieringCluster cluster = old.startOther(3, REGISTRY);
          String partition = source + "/" + old.objects().getFirst().split("/", 3)[1];
          old.bucket().hold((_, key) -> key.startsWith(partition));
          cluster.client().beginRestore(source, false);
          cluster.await(
              "the schemas are back",
              () -> send(cluster, "GET", "/schemas/ids/2", "").status() == 200);

          assertThat(offer(cluster, "early").body()).contains("read-only");
          int controller = cluster.nodes().quorum().leader().orElseThrow();
          cluster.nodes().crash(controller, CrashMode.LOSE_UNFLUSHED, 500);
          old.bucket().hold(SimulatedBucket.Requests.NONE);

          assertThat(cluster.client().awaitRestore().isIncomplete()).isFalse();
          assertThat(decode(cluster)).isEqualTo(before);
          assertThat(register(cluster, "early")).isGreaterThan(10_000);
        });
  }

  @Test
  void aMissingBackupOfSchemasIsReportedAndTheirIdsStayUnused() {
    script(
        1,
        REGISTRY,
        old -> {
          String source = fill(old);
          destroy(old);
          old.bucket().objects().keySet().removeIf(key -> key.contains("/schemas-"));
          TieringCluster cluster = old.startOther(1, REGISTRY);

          Outcome outcome = cluster.client().restore(source, true);

          assertThat(outcome.isIncomplete()).isTrue();
          assertThat(outcome.notes()).anyMatch(it -> it.startsWith("The schemas are NOT restored"));
          assertThat(register(cluster, "new")).isGreaterThan(2);
        });
  }

  /** Takes the statement on schemas out of a backup of the metadata. Level 3 wrote none. */
  private static byte[] asOfEarlierRelease(String key, byte[] stored) {
    byte[] backup = Arrays.copyOfRange(stored, 1, stored.length - Integer.BYTES);
    byte[] changed =
        new String(backup, StandardCharsets.ISO_8859_1)
            .replace("backup.has.schemas", "backup.unknown.key")
            .getBytes(StandardCharsets.ISO_8859_1);
    return Utils.toArray(ChecksumFrame.write(key, changed.length, out -> out.put(changed)));
  }

  @Test
  void theSchemasOfASourceThatWentBackToAnEarlierReleaseAreReportedAsOutdated() {
    script(
        1,
        REGISTRY,
        old -> {
          String source = fill(old);
          destroy(old);
          old.bucket()
              .objects()
              .replaceAll(
                  (key, it) -> key.contains("/metadata/") ? asOfEarlierRelease(key, it) : it);
          TieringCluster cluster = old.startOther(1, REGISTRY);

          Outcome outcome = cluster.client().restore(source, true);

          assertThat(decode(cluster)).hasSize(2);
          assertThat(outcome.notes()).singleElement().asString().contains("may be missing");
        });
  }

  @Test
  void aClusterWithSchemasOfItsOwnIsNotEmpty() {
    script(
        1,
        REGISTRY,
        old -> {
          String source = fill(old);
          TieringCluster cluster = old.startOther(1, REGISTRY);
          register(cluster, "own");

          assertThat(cluster.client().restore(source, false).refusal())
              .contains("A restore needs an empty cluster, and this one has the topic _schemas.");
        });
  }

  /** The first limit refuses all records as too old, and the second one their joined batch. */
  @ParameterizedTest
  @CsvSource({"log.message.timestamp.before.max.ms, 1000", "message.max.bytes, 2500"})
  void schemasComeBackIntoAClusterWhoseLimitsRefuseTheBackupsBatch(String setting, String limit) {
    script(
        1,
        Map.of(),
        old -> {
          old.create(List.of(1), Map.of());
          old.client()
              .create(SchemasProtection.TOPIC, List.of(1), Map.of("cleanup.policy", "compact"));
          TopicPartition schemas = new TopicPartition(SchemasProtection.TOPIC, 0);
          Random random = new Random(1);
          for (int i = 0; i < 5; i++) {
            byte[] incompressible = new byte[1_000];
            random.nextBytes(incompressible);
            var record = new SimpleRecord(1, ("key" + i).getBytes(UTF_8), incompressible);
            MemoryRecords batch = MemoryRecords.withRecords(Compression.NONE, record);
            old.awaitResult(
                "a record is written",
                () -> LeaderRequests.produce(old, old.client().raw(), schemas, batch));
          }
          old.sleep(3 * BACKUP_MS);
          String source = Namespaces.of(old.nodes().newest()).orElseThrow();
          destroy(old);
          TieringCluster cluster = old.startOther(1, Map.of(setting, limit));

          Outcome outcome = cluster.client().restore(source, true);

          assertThat(outcome.notes()).isEmpty();
          assertThat(cluster.logEnd(schemas)).hasValue(5);
        });
  }

  @Test
  void theTopicOfAnOutsideRegistryComesBackToo() {
    script(
        1,
        Map.of(),
        old -> {
          old.create(List.of(1), Map.of());
          old.client()
              .create(SchemasProtection.TOPIC, List.of(1), Map.of("cleanup.policy", "compact"));
          TopicPartition schemas = new TopicPartition(SchemasProtection.TOPIC, 0);
          // More than one batch of the backup holds.
          for (int i = 0; i < 4; i++) {
            var record = new SimpleRecord(1, ("key" + i).getBytes(UTF_8), new byte[100_000]);
            MemoryRecords batch = MemoryRecords.withRecords(Compression.gzip().build(), record);
            old.awaitResult(
                "a record is written",
                () -> LeaderRequests.produce(old, old.client().raw(), schemas, batch));
          }
          old.sleep(3 * BACKUP_MS);
          String source = Namespaces.of(old.nodes().newest()).orElseThrow();
          destroy(old);
          TieringCluster cluster = old.startOther(1, Map.of());

          Outcome outcome = cluster.client().restore(source, true);

          assertThat(cluster.logEnd(schemas)).hasValue(4);
          assertThat(outcome.notes()).isEmpty();
          assertThat(outcome.emptyTopics()).isEmpty();
        });
  }
}
