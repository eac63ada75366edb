package io.barnabas.clusters.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.reports.json.Json;
import io.barnabas.schemas.state.JsonObject;
import io.barnabas.world.simulated.fixtures.Page;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** A client of one node's registry. JSON is written with single quotes. */
record Rest(SimulatedCluster cluster, int node, List<String> headers) {
  static final String TOPIC = "_schemas";
  static final int PORT = 8081;
  static final Map<String, String> ON =
      Map.of("schema.registry.listener", "http://:" + PORT, "offsets.topic.num.partitions", "1");

  interface Body {
    void run(Rest rest) throws Exception;
  }

  Rest(SimulatedCluster cluster, int node) {
    this(cluster, node, List.of("Host: n" + node));
  }

  /** Runs a test against a cluster of one node. */
  static void run(Body body) {
    SimulatedCluster.run(1, 1, ON, cluster -> body.run(new Rest(cluster, 1)));
  }

  static Map<String, String> on(Map<String, String> more) {
    Map<String, String> all = new HashMap<>(ON);
    all.putAll(more);
    return all;
  }

  Rest with(String header) {
    return new Rest(cluster, node, Stream.concat(headers.stream(), Stream.of(header)).toList());
  }

  Rest asNewClient() {
    return with("Confluent-Accept-Unknown-Properties: true");
  }

  static String json(String singleQuoted) {
    return singleQuoted.replace('\'', '"');
  }

  /** The body for a schema, with further fields such as {@code 'id':7}. */
  static String schema(String text, String... more) {
    return Stream.concat(Stream.of("'schema':" + Json.of(json(text))), Stream.of(more))
        .collect(Collectors.joining(",", "{", "}"));
  }

  /** An Avro record with these fields of the type int. A name that ends in ? has a default. */
  static String record(String... fields) {
    return Stream.of(fields)
        .map(each ->
            "{'name':'%s','type':'int'%s}"
                .formatted(each.replace("?", ""), each.endsWith("?") ? ",'default':0" : ""))
        .collect(Collectors.joining(",", "{'type':'record','name':'R','fields':[", "]}"));
  }

  /** The line is the method and the path. */
  Page send(String line, String body) throws IOException {
    String request = Page.request(line, json(body), headers.toArray(String[]::new));
    String response =
        Page.exchange(
            cluster.world(),
            InetSocketAddress.createUnresolved(SimulatedCluster.machine(node), PORT),
            request);
    if (response.isEmpty()) {
      throw new EOFException("the node has closed the connection");
    }
    return Page.parse(response);
  }

  /** The body of a response that must be 200, with single quotes. */
  String ok(String line, String body) throws IOException {
    Page page = send(line, body);
    assertThat(page.status()).as("%s: %s", line, page.body()).isEqualTo(200);
    return page.body().replace("\\\"", "'").replace('"', '\'');
  }

  String ok(String line) throws IOException {
    return ok(line, "");
  }

  /** The message of a response that must be this error. */
  String refused(int code, String line, String body) throws IOException {
    Page page = send(line, body);
    assertThat(page.body()).as(line).startsWith("{\"error_code\":" + code + ",");
    assertThat(page.status()).isEqualTo(code < 1_000 ? code : code / 100);
    JsonObject error = JsonObject.parse(page.body());
    assertThat(error.fields()).containsOnlyKeys("error_code", "message");
    return error.string("message").orElseThrow();
  }

  String refused(int code, String line) throws IOException {
    return refused(code, line, "");
  }

  /** Returns the ID. */
  int register(String subject, String text, String... more) throws IOException {
    String response = ok("POST /subjects/" + subject + "/versions", schema(text, more));
    return Integer.parseInt(response.replaceFirst("^\\{'id':([0-9]+).*", "$1"));
  }

  void level(String subject, String level) throws IOException {
    ok("PUT /config/" + subject, "{'compatibility':'" + level + "'}");
  }

  /**
   * Writes as another registry does, and creates the topic if need be. An empty value is a
   * tombstone.
   */
  void produce(String key, String value) throws IOException {
    if (cluster.newest().topicByName(TOPIC).isEmpty()) {
      cluster.createTopic(Requests.topic(TOPIC, 1, 1, Map.of("cleanup.policy", "compact")));
    }
    SimpleRecord record =
        new SimpleRecord(
            cluster.world().clock().wallTimeMillis(),
            json(key).getBytes(UTF_8),
            value.isEmpty() ? null : json(value).getBytes(UTF_8));
    try (TestClient client = cluster.client(leader())) {
      assertThat(
              Requests.produce(
                      client, topicId(), 0, -1, MemoryRecords.withRecords(Compression.NONE, record))
                  .errorCode())
          .isZero();
    }
  }

  void produceVersion(
      String subject, int version, int id, String text, boolean isDeleted, String... more)
      throws IOException {
    String fields =
        "'subject':'%s','version':%s,'id':%s,'deleted':%s"
            .formatted(subject, version, id, isDeleted);
    produce(
        "{'keytype':'SCHEMA','subject':'%s','version':%s,'magic':1}".formatted(subject, version),
        schema(text, Stream.concat(Stream.of(fields), Stream.of(more)).toArray(String[]::new)));
  }

  void produceConfig(String subject, String value) throws IOException {
    produce("{'keytype':'CONFIG','subject':'%s','magic':0}".formatted(subject), value);
  }

  /** Returns the response. */
  String takeOver() throws IOException {
    return ok("PUT /mode?force=true", "{'mode':'READWRITE'}");
  }

  /** The topic's records as "key value", with single quotes. */
  List<String> records() throws IOException {
    List<String> all = new ArrayList<>();
    try (TestClient client = cluster.client(leader())) {
      long offset = 0;
      FetchResponseData.PartitionData fetched;
      do {
        fetched = Requests.fetch(client, topicId(), 0, offset, 0);
        assertThat(fetched.errorCode()).isZero();
        for (var batch : ((MemoryRecords) fetched.records()).batches()) {
          batch.forEach(each ->
              all.add(
                  (Utils.utf8(each.key())
                          + " "
                          + (each.hasValue() ? Utils.utf8(each.value()) : null))
                      .replace('"', '\'')));
          offset = batch.nextOffset();
        }
      } while (offset < fetched.highWatermark());
    }
    return all;
  }

  int leader() {
    return MirroredPair.partition(cluster, TOPIC).leader();
  }

  private Uuid topicId() {
    return cluster.newest().topicByName(TOPIC).orElseThrow().id();
  }

  static void configure(SimulatedCluster cluster, String topic, String name, String value) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    MirroredPair.apply(
        cluster, new MetadataRecord.ConfigChanged(resource, name, Optional.of(value)));
  }
}
