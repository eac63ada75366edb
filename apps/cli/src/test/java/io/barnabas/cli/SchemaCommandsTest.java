package io.barnabas.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.client.Reports;
import io.barnabas.console.ConsoleSettings;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.server.Node;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.fixtures.Certificates;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Schemas and readable records, on a node with a registry and on another cluster's node that names
 * this one as an outside registry. The user ann may only read the topic allowed.
 */
@Tag("slow")
class SchemaCommandsTest {
  private static final String ORDER =
      "{'type':'record','name':'Order','fields':[{'name':'id','type':'long'}%s]}";
  private static final String NOTE = ",{'name':'note','type':['null','string'],'default':null}";

  @TempDir private static Path directory;
  private static Cluster own;
  private static Cluster other;
  private static String url;

  /** Names the outside registry and its certificate, but no credentials. */
  private static Map<String, String> trusting;

  private record Cluster(Node node, Terminal root, Terminal ann) {
    static Cluster start(String name, Map<String, String> more) throws Exception {
      Node node = Node.start(RealWorld.create(), settings(name, more));
      assertThat(node.awaitReady()).isTrue();
      Path login =
          file(
              "ann.properties",
              """
              security.protocol=SASL_PLAINTEXT
              sasl.mechanism=SCRAM-SHA-256
              sasl.username=ann
              sasl.password=secret
              """);
      Terminal root = new Terminal("-b 127.0.0.1:" + node.addresses().getFirst().getPort());
      root.output("acls create --user ann --topic allowed read");
      int port = node.addresses().getLast().getPort();
      return new Cluster(
          node, root, new Terminal("-b 127.0.0.1:%s --client-config %s".formatted(port, login)));
    }

    void send(ProducerRecord<byte[], byte[]> record) throws Exception {
      send("test", record);
    }

    void send(String clientId, ProducerRecord<byte[], byte[]> record) throws Exception {
      Map<String, Object> settings =
          Map.of(
              "client.id",
              clientId,
              "bootstrap.servers",
              "127.0.0.1:" + node.addresses().getFirst().getPort());
      try (var producer =
          new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
        producer.send(record).get();
      }
    }
  }

  private static NodeSettings settings(String name, Map<String, String> more) throws Exception {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("listeners", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0");
    settings.put("log.dirs", directory.resolve(name).toString());
    settings.put("offsets.topic.num.partitions", "1");
    settings.put("group.initial.rebalance.delay.ms", "0");
    settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-256");
    settings.put("initial.scram.users", "root=secret;ann=secret");
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:root;User:ANONYMOUS");
    return ConsoleSettings.CATALOG.parse(settings);
  }

  @BeforeAll
  static void start() throws Exception {
    url = "https://127.0.0.1:" + FreePorts.one();
    Map<String, String> keys = new Certificates(directory).showing("node");
    keys.put("schema.registry.listener", url);
    own = Cluster.start("own", keys);
    trusting =
        new HashMap<>(
            Map.of(
                "schema.registry.url", "http://127.0.0.1:%s,%s/".formatted(FreePorts.one(), url)));
    for (String name : List.of("location", "type", "password")) {
      trusting.put("schema.registry.ssl.truststore." + name, keys.get("ssl.keystore." + name));
    }
    Map<String, String> signedIn = new HashMap<>(trusting);
    signedIn.put("schema.registry.basic.auth.user.info", "root:secret");
    other = Cluster.start("other", signedIn);
  }

  @AfterAll
  static void stop() {
    other.node().close();
    own.node().close();
  }

  /** Single quotes become double ones. */
  private static Path file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text.replace('\'', '"'));
  }

  /** Returns the schema's ID. */
  private static String register(String subject, String name, String text) throws IOException {
    return own.root()
        .output("schemas register %s %s".formatted(subject, file(name, text)))
        .replaceAll("(?s).* ID ([0-9]+).*", "$1");
  }

  @Test
  void theRegistrysTopicLosesSchemasOnlyAfterItsProtectionIsEnded() throws Exception {
    String setting = "schema.registry.protection.enable=false";
    Cluster cluster =
        Cluster.start(
            "protected", Map.of("schema.registry.listener", "http://127.0.0.1:" + FreePorts.one()));
    try {
      Terminal root = cluster.root();
      String register = "schemas register a " + file("int.avsc", "'int'");
      root.output(register);
      for (String command :
          List.of(
              "topics delete _schemas --force",
              "topics add-partitions _schemas 2",
              "topics config set _schemas cleanup.policy=compact,delete",
              "topics config unset _schemas cleanup.policy",
              "topics config set _schemas flush.messages=1000",
              "topics config unset _schemas unclean.leader.election.enable",
              "topics config set _schemas unclean.leader.election.enable=true")) {
        assertThat(root.errors(1, command)).contains("The schema registry uses _schemas", setting);
      }
      assertThat(root.errors(1, "topics trim _schemas --before end --execute"))
          .containsIgnoringCase("policy");
      root.output("topics config set _schemas segment.ms=60000");
      assertThat(root.output("schemas list")).contains("AVRO");

      root.output("topics config set _schemas " + setting);
      root.output("topics delete _schemas --force");
      assertThat(root.output(register)).contains("ID 2");
      assertThat(root.errors(1, "topics delete _schemas --force")).contains(setting);
    } finally {
      cluster.node().close();
    }
  }

  @Test
  void explainNamesEachClientThatSendsNoSchemaIdUpToTen() throws Exception {
    own.root().output("topics create untyped --config value.schema.validation=count");
    for (int i = 0; i < 12; i++) {
      own.send("app-" + i, new ProducerRecord<>("untyped", new byte[] {1}));
    }
    String explained = own.root().run("explain topic untyped").output();
    assertThat(explained)
        .contains("11 other clients", "'app-11' (User:ANONYMOUS at 127.0.0.1)", "2 more clients");
    assertThat(explained.lines().filter(line -> line.contains("User:ANONYMOUS at"))).hasSize(10);
  }

  @Test
  void aSubjectEvolves() throws Exception {
    Terminal root = own.root();
    String id = register("a/b+c", "1.avsc", ORDER.formatted(""));
    Path bad = file("bad.json", ORDER.formatted(",{'name':'note','type':'string'}"));
    for (Cluster cluster : List.of(own, other)) {
      Terminal.Result check = cluster.root().run("schemas check a/b+c " + bad);
      assertThat(check.exitCode()).as("%s", check).isOne();
      assertThat(check.output())
          .contains(
              "not compatible with a/b+c, whose level is BACKWARD",
              "Order.note",
              "Give the field a default");
    }
    assertThat(root.output("schemas check typo --type avro " + bad))
        .contains("nothing was compared");
    assertThat(root.errors(1, "schemas register a/b+c " + bad)).contains("Order.note");
    Path good =
        Files.writeString(
            directory.resolve("2.avsc"),
            ORDER.formatted(NOTE).replace('\'', '"'),
            StandardCharsets.UTF_16);
    assertThat(root.output("schemas check a/b+c --json " + good))
        .startsWith("{\"compatible\":true");
    assertThat(root.output("schemas register a/b+c " + good)).contains("version 2 of a/b+c");
    assertThat(root.output("schemas register a/b+c " + good)).contains("version 2 of a/b+c");
    assertThat(other.root().output("schemas diff a/b+c"))
        .contains("From version 1 to 2:", "+       \"name\": \"note\",")
        .doesNotContain("\n-");
    assertThat(other.root().output("schemas list --contains B+C"))
        .containsPattern("a/b\\+c +AVRO +2 ");
    assertThat(root.output("schemas compatibility a/b+c --set full"))
        .isEqualTo("The level of a/b+c is FULL.\n");
    assertThat(root.errors(1, "schemas delete a/b+c --version 1 --permanent"))
        .contains("without --permanent first");
    assertThat(root.output("schemas delete a/b+c --version 1"))
        .isEqualTo("Deleted version 1 of a/b+c.\n");
    assertThat(root.errors(2, "schemas delete a/b+c --version -1")).contains("from 1");
    assertThat(root.output("schemas describe a/b+c")).contains("level FULL").hasLineCount(3);
    assertThat(root.output("schemas get --id " + id)).startsWith("{\n  \"type\": \"record\",");
    assertThat(other.root().errors(1, "schemas delete a/b+c")).contains("only reads the registry");
    assertThat(other.root().errors(1, "schemas get missing")).contains("'missing' not found");
  }

  @ParameterizedTest
  @EnumSource(SchemaType.class)
  void recordsAreEncodedDecodedAndSearched(SchemaType type) throws Exception {
    String topic = "of-" + type;
    List<String> texts =
        switch (type) {
          case AVRO ->
              List.of(
                  ORDER.formatted(""),
                  "Order",
                  "{'type':'record','name':'Sale','fields':[{'name':'order','type':'Order'}]}");
          case PROTOBUF ->
              List.of(
                  "syntax = 'proto3'; message Order { int64 id = 1; }",
                  "order.proto",
                  "syntax = 'proto3'; import 'order.proto'; message Sale { Order order = 1; }");
          case JSON ->
              List.of(
                  "{'properties':{'id':{'type':'integer'}}}",
                  "order.json",
                  "{'properties':{'order':{'$ref':'order.json'}}}");
        };
    own.root()
        .output(
            "schemas register order-%s %s --type %s"
                .formatted(type, file("order", texts.get(0)), type));
    own.root()
        .output(
            "schemas register %s-value %s --type %s --reference %s=order-%s:1"
                .formatted(topic, file("sale", texts.get(2)), type, texts.get(1), type));

    Path lines =
        file(
            "lines",
            """
            -1|{'order':{'id':9007199254740992}}\r
            9223372036854775807|{'order':{'id':9007199254740993}}
            3|{'order':{'id':'x'}}
            """);
    String quote = type == SchemaType.PROTOBUF ? "\"" : "";
    String json = "{\"order\":{\"id\":" + quote + "9007199254740993" + quote + "}}";
    for (Terminal root : List.of(own.root(), other.root())) {
      assertThat(
              root.errors(
                  1, "produce %s %s -k | --encode --key-format long".formatted(topic, lines)))
          .contains(
              "Line 3 is refused. The value does not fit version 1 of " + topic + "-value",
              "order.id");
      assertThat(
              root.output(
                  "consume %s -d -k --key-format long --field order.id=9007199254740993"
                      .formatted(topic)))
          .isEqualTo("9223372036854775807\t" + json + "\n");
    }
    assertThat(
            own.root()
                .output(
                    "consume %s --json -d --key-format long --key 9223372036854775807"
                        .formatted(topic)))
        .contains("\"keyBase64\":\"f/////////8=\"")
        .endsWith(",\"keyJson\":9223372036854775807,\"valueJson\":" + json + "}\n");
  }

  @Test
  void aHeaderMayNameTheSchemaAndAnExportKeepsTheBytes() throws Exception {
    String id =
        register(
            "headed-value",
            "h.proto",
            "syntax = 'proto3'; message A {} message B { string s = 1; }");
    String guid = guidOf("headed-value");
    var record =
        new ProducerRecord<>("headed", "plain".getBytes(UTF_8), HexFormat.of().parseHex("0a0178"));
    record
        .headers()
        .add("__value_schema_id", HexFormat.of().parseHex("01" + guid.replace("-", "") + "0202"));
    own.send(record);
    Path line =
        file(
            "b",
            "{'value':'{\\'s\\':\\'y\\'}','headers':[{'name':'__value_schema_id','value':''}]}");
    own.root().output("produce headed --format json --value-message B " + line);
    own.send(
        new ProducerRecord<>(
            "headed",
            ByteBuffer.allocate(7)
                .put((byte) 0)
                .putInt(Integer.parseInt(id))
                .put((byte) 0)
                .put((byte) -1)
                .array()));
    own.send(new ProducerRecord<>("headed", HexFormat.of().parseHex("000000ffff00")));
    own.send(new ProducerRecord<>("headed", null));

    Terminal.Result read = own.root().run("consume headed --decode --keys");
    assertThat(read.output())
        .startsWith("plain\t{\"s\":\"x\"}\nnull\t{\"s\":\"y\"}\nnull\t\0\0\0")
        .endsWith("null\tnull\n");
    assertThat(read.errors().lines())
        .containsExactly(
            "Offset 2 of partition 0 stays bytes. The value names the schema "
                + id
                + ", but it is malformed, or was written with another schema.",
            "Offset 3 of partition 0 stays bytes. The value names the schema 65535. Schema 65535"
                + " not found.");

    String plain = own.root().output("consume headed --json");
    String decoded = own.root().output("consume headed --json --decode");
    assertThat(plain).doesNotContain("Json", "Problem");
    assertThat(decoded)
        .contains("\"valueJson\":{\"s\":\"x\"}", "\"valueProblem\":\"The value names");
    own.root()
        .output(
            "produce copy --format json "
                + Files.writeString(directory.resolve("export"), decoded));
    assertThat(own.root().output("consume copy --json")).isEqualTo(plain.replace("headed", "copy"));
  }

  private static String guidOf(String subject) {
    Properties config = new Properties();
    config.put("bootstrap.servers", "127.0.0.1:" + own.node().addresses().getFirst().getPort());
    try (Reports reports = new Reports(config)) {
      SchemaRequest request = new SchemaRequest("GET", "/subjects/" + subject + "/versions/1", "");
      String body =
          reports.askOne(reports.brokers().getFirst().id(), request).firstOrThrow().body();
      return body.replaceAll(".*\"guid\":\"([^\"]+)\".*", "$1");
    }
  }

  @Test
  void aUserSeesOnlyTheSchemasOfHerTopics() throws Exception {
    register("allowed-value", "a.avsc", "'string'");
    String hidden = register("hidden-value", "h.avsc", "'int'");
    for (Cluster cluster : List.of(own, other)) {
      cluster.root().output("produce allowed --encode " + file("a", "'seen'"));
      cluster.root().output("produce allowed --value-subject hidden-value " + file("a", "7"));
      Terminal ann = cluster.ann();
      Terminal.Result read = ann.run("consume allowed --decode");
      assertThat(read.output()).startsWith("\"seen\"\n\0");
      assertThat(read.errors()).contains("names the schema " + hidden, "needs an ACL");
      assertThat(ann.errors(1, "consume allowed --decode --contains 7"))
          .contains("may have missed");
      assertThat(ann.output("schemas list")).contains("allowed-value").doesNotContain("hidden");
      assertThat(ann.errors(1, "schemas get hidden-value"))
          .contains("DESCRIBE on the topic 'hidden'");
      assertThat(ann.errors(1, "schemas get :.:hidden-value")).contains("the topic 'hidden'");

      assertThat(ann.errors(1, "schemas get --id " + hidden)).contains("needs an ACL");
    }
    assertThat(own.ann().errors(1, "schemas register allowed-value " + file("a.avsc", "'bytes'")))
        .contains("WRITE");
    assertThat(
            other
                .ann()
                .errors(
                    1,
                    "schemas check allowed-value %s --reference a=hidden-value:1"
                        .formatted(file("a.avsc", "'int'"))))
        .contains("the topic 'hidden'");
  }

  @Test
  void anOutsideSchemaBringsItsReferences() throws Exception {
    register("shared", "s.avsc", "{'type':'enum','name':'Shared','symbols':['A']}");
    own.root()
        .output(
            "schemas register allowed-key --reference Shared=shared:1 "
                + file("k.avsc", "['null','Shared']"));
    Terminal ann = other.ann();
    assertThat(ann.errors(1, "schemas get shared --version 1")).contains("the topic 'shared'");
    ann.output("schemas get allowed-key");
    assertThat(ann.output("schemas get shared --version 1")).contains("symbols");
    assertThat(ann.errors(1, "schemas describe shared")).contains("the topic 'shared'");
  }

  @Test
  @Tag("soak")
  void aNodeWithoutAUsableRegistrySaysWhatToSet() throws Exception {
    Map<Map<String, String>, String> advice =
        Map.of(
            Map.of(),
            "This cluster has no schema registry. Set schema.registry.listener",
            Map.of("schema.registry.url", url),
            "TLS fails (see schema.registry.ssl.truststore.location)",
            trusting,
            "Check schema.registry.basic.auth.user.info");
    for (var each : advice.entrySet()) {
      Cluster cluster = Cluster.start("without-" + each.getKey().size(), each.getKey());
      try (var _ = cluster.node()) {
        cluster.send(new ProducerRecord<>("t", HexFormat.of().parseHex("000000000741")));
        Terminal.Result read = cluster.root().run("consume t --decode");
        assertThat(read.output()).isEqualTo("\0\0\0\0\7A\n");
        assertThat(read.errors()).contains("names the schema 7", each.getValue());
        if (each.getKey().equals(trusting)) {
          assertThat(cluster.root().errors(1, "consume t --decode -g g"))
              .contains("the group does not consume it");
          assertThat(cluster.root().output("consume t -g g")).endsWith("A\n");
        }
        assertThat(cluster.root().errors(1, "produce t --encode pom.xml"))
            .contains(each.getValue());
      }
    }
    assertThatThrownBy(
            () -> settings("x", Map.of("schema.registry.url", "http://a:secret@127.0.0.1")))
        .hasMessageContaining("Credentials go in")
        .hasMessageNotContaining("secret");
    assertThatThrownBy(() ->
            settings("x", Map.of("schema.registry.url", url, "schema.registry.listener", url)))
        .hasMessageContaining("Remove one of them");
  }

  @ParameterizedTest
  @CsvSource({
    "short,-2",
    "int,-2147483648",
    "float,0.1",
    "double,NaN",
    "uuid,00112233-4455-6677-8899-aabbccddeeff"
  })
  void numbersAndUuidsNeedNoRegistry(String format, String text) throws Exception {
    Terminal root = own.root();
    assertThat(
            root.errors(
                1,
                "produce %s %s --value-format %s"
                    .formatted(format, file("n", text + "\n1e999"), format)))
        .contains("Line 2", "it is no " + format);
    assertThat(root.output("consume %s --value-format %s".formatted(format, format)))
        .isEqualTo(text + "\n");
  }
}
