package io.barnabas.conformance;

import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.changes.QueueRedrive;
import io.barnabas.admin.queues.Redriver.Range;
import io.barnabas.conformance.ConsoleClient.Response;
import io.barnabas.reports.json.Json;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jose4j.json.JsonUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Trims, deletions of groups, redrives and a node's settings through the API, with ACLs. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class ConsoleOperationsTest {
  private SecuredNode node;
  private Admin admin;
  private Producer<String, String> producer;
  private ConsoleClient api;
  private ConsoleClient reader;

  @BeforeAll
  void start() throws Exception {
    String console = "http://127.0.0.1:" + FreePorts.one();
    node =
        SecuredNode.start(
            List.of("reader"),
            Map.of("http.listener", console, "share.coordinator.state.topic.num.partitions", "1"));
    admin = Admin.create(node.login(SecuredNode.SUPER_USER));
    Map<String, Object> settings = new HashMap<>(node.login(SecuredNode.SUPER_USER));
    settings.putAll(
        Map.of(
            "compression.type", "gzip", "max.request.size", 64 << 20, "buffer.memory", 64 << 20));
    producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    api = ConsoleClient.of(console + "/").as(SecuredNode.SUPER_USER, SecuredNode.PASSWORD);
    reader = api.as("reader", SecuredNode.PASSWORD);
    create("open", 1);
    commit("readers", "open", 0);
    node.allow("reader", TOPIC, "open", AclOperation.READ);
    node.allow("reader", GROUP, "readers", AclOperation.READ);
  }

  @AfterAll
  void stop() {
    try (var _ = node;
        var _ = admin;
        var _ = producer) {
      // Closes those that have started.
    }
  }

  private void create(String topic, int records) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, 2, (short) 1))).all().get();
    produce(topic, records);
  }

  private void produce(String topic, int records) throws Exception {
    for (int i = 0; i < records; i++) {
      producer.send(new ProducerRecord<>(topic, 0, "key", "record " + i)).get();
    }
  }

  private void commit(String group, String topic, long offset) throws Exception {
    var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset));
    admin.alterConsumerGroupOffsets(group, offsets).all().get();
  }

  private long offset(String topic, OffsetSpec spec) throws Exception {
    TopicPartition first = new TopicPartition(topic, 0);
    return admin.listOffsets(Map.of(first, spec)).partitionResult(first).get().offset();
  }

  /** Sends some keys of a preview's result. */
  private static Response confirm(
      ConsoleClient client, String path, Response preview, String... keys) throws Exception {
    Map<String, Object> body = new HashMap<>(JsonUtil.parseJson(preview.ok()));
    body.keySet().retainAll(List.of(keys));
    return client.send("POST", path, Json.of(body));
  }

  private static void isRefused(Response response, int status, String text) {
    assertThat(response.body()).contains(text);
    assertThat(response.status()).as(response.body()).isEqualTo(status);
  }

  /** A confirmation that no preview has returned. */
  private static String trimBefore(long offset, Object topicId) {
    return "{'id':'%s','partitions':[{'partition':0,'start':0,'then':%s,'end':1}]}"
        .formatted(topicId, offset);
  }

  @Test
  void aTrimDeletesOnlyWhatItShowed() throws Exception {
    create("long", 10);
    String path = "/topics/long/trim";
    assertThat(api.post(path + "/preview", "{'before':'4','partitions':0}").text("offsets"))
        .isEqualTo("4");
    isRefused(api.post(path + "/preview", "{'before':'11'}"), 422, "ends at offset 10");
    Response all = api.post(path + "/preview", "{'before':'end'}");
    assertThat(all.text("offsets")).isEqualTo("10");
    assertThat(offset("long", OffsetSpec.earliest())).isZero();

    produce("long", 1);
    Response some = api.post(path + "/preview", "{'before':'4'}");
    assertThat(confirm(api, path, some, "id", "partitions").text("offsets")).isEqualTo("4");
    assertThat(confirm(api, path, all, "id", "partitions").text("offsets")).isEqualTo("6");
    assertThat(confirm(api, path, all, "id", "partitions").text("offsets")).isEqualTo("0");
    isRefused(api.post(path, trimBefore(-1, all.text("id"))), 400, "of its preview");
    assertThat(offset("long", OffsetSpec.earliest())).isEqualTo(10);

    admin.deleteTopics(List.of("long")).all().get();
    create("long", 10);
    isRefused(confirm(api, path, all, "id", "partitions"), 422, "created again");
    assertThat(offset("long", OffsetSpec.earliest())).isZero();
  }

  @Test
  void internalAndCompactedTopicsAreNotTrimmed() throws Exception {
    String internal = "__consumer_offsets";
    String path = "/topics/" + internal + "/trim";
    isRefused(api.post(path + "/preview", "{'before':'end'}"), 422, "internal topic");
    var topic = admin.describeTopics(List.of(internal)).allTopicNames().get().get(internal);
    isRefused(
        api.post(path, trimBefore(1, Objects.requireNonNull(topic).topicId())),
        422,
        "internal topic");

    api.post("/topics", "{'topic':'table','settings':{'cleanup.policy':'compact'}}").ok();
    isRefused(api.post("/topics/table/trim/preview", "{'before':'end'}"), 422, "cleanup.policy");
  }

  private Response deleteGroup(ConsoleClient client, Response plan) throws Exception {
    return client.send(
        "DELETE", "/group?group=%s&state=%s".formatted(plan.text("group"), plan.text("state")), "");
  }

  @Test
  void aGroupIsDeletedOnlyAsItWasShown() throws Exception {
    create("read", 10);
    commit("doomed", "read", 4);
    Response first = api.get("/group/deletion?group=doomed");
    assertThat(first.ok()).contains("\"topics\":[\"read\"]", "\"partitions\":1", "\"lag\":\"6\"");
    commit("doomed", "read", 5);
    isRefused(deleteGroup(api, first), 422, "changed meanwhile");

    Response second = api.get("/group/deletion?group=doomed");
    Map<String, Object> settings = new HashMap<>(node.login(SecuredNode.SUPER_USER));
    settings.putAll(Map.of("group.id", "doomed", "enable.auto.commit", false));
    try (Consumer<String, String> member =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      member.subscribe(List.of("read"));
      Await.until("it has joined", 120_000, () -> !member.poll(Duration.ofMillis(100)).isEmpty());
      isRefused(api.get("/group/deletion?group=doomed"), 422, "has members");
      isRefused(deleteGroup(api, second), 422, "has members");
    }
    produce("read", 1);
    deleteGroup(api, second).ok();
    assertThat(admin.listGroups().all().get())
        .extracting(GroupListing::groupId)
        .doesNotContain("doomed");
    isRefused(deleteGroup(api, second), 404, "There is no group doomed.");
  }

  private static Response redrive(ConsoleClient client, Response plan) throws Exception {
    return confirm(client, "/redrives", plan, "group", "compacted", "topicId", "ranges");
  }

  @Test
  void aRedriveSendsOnlyWhatItShowedAndOnlyOnce() throws Exception {
    PlantedDeadLetters queue = PlantedDeadLetters.create(admin, "jobs", Map.of());
    produce("jobs", 1);
    for (var letter :
        List.of(queue.letter(0, null), queue.letter(7, null), queue.letter(8, "a copy"))) {
      producer.send(letter).get();
    }
    Response plan = api.post("/redrives/preview", "{'group':'jobs'}");
    assertThat(plan.ok())
        .contains("\"records\":\"2\"", "\"skipped\":\"1\"", "no longer has offset 7");
    assertThat(offset("jobs", OffsetSpec.latest())).isEqualTo(1);

    producer.send(queue.letter(9, "later")).get();
    assertThat(redrive(api, plan).ok()).contains("\"ranges\":[]", "\"records\":\"2\"");
    isRefused(redrive(api, plan), 422, "Another redrive");
    assertThat(values("jobs")).containsExactly("record 0", "record 0", "a copy");

    Response next = api.post("/redrives/preview", "{'group':'jobs'}");
    assertThat(next.ok()).contains("\"from\":\"3\",\"until\":\"4\"");
    isRefused(redrive(reader, next), 403, "AUTHORIZATION_FAILED");
    Response deletion = api.get("/group/deletion?group=jobs");
    assertThat(deletion.text("share")).isEqualTo("true");
    deleteGroup(api, deletion).ok();
  }

  private void hasWaitingDeadLetters(String group, int count) throws Exception {
    assertThat(api.get("/group?group=" + group).ok())
        .contains("\"waitingDeadLetters\":\"%s\"".formatted(count));
  }

  @Test
  void theStoredDeadLettersAreCountedAndDeletionsSayWhatDependsOnThem() throws Exception {
    // No leader has written these, so the leaders' counters are zero, as after a restart.
    PlantedDeadLetters queue = PlantedDeadLetters.create(admin, "mail", Map.of());
    for (String copy : List.of("a", "b", "c")) {
      producer.send(queue.letter(0, copy)).get();
    }
    hasWaitingDeadLetters("mail", 3);
    assertThat(api.get("/explain/group?group=mail").ok()).contains("3 dead letters are waiting");
    redrive(api, api.post("/redrives/preview", "{'group':'mail'}")).ok();
    hasWaitingDeadLetters("mail", 0);

    assertThat(api.get("/group/deletion?group=mail.redrive").text("warnings"))
        .contains("the next redrive sends all dead letters again");
    assertThat(api.get("/group/deletion?group=mail").text("warnings")).isEqualTo("[]");
    assertThat(api.get("/topics/" + queue.topic() + "/deletion").text("warnings"))
        .contains("This is a dead letter topic.");
  }

  @Test
  void aNewUserDoesNotReplaceOneThatWasCreatedMeanwhile() throws Exception {
    String state = api.get("/users/effect?user=Carol").text("state");
    String body = Json.of(Map.of("user", "Carol", "password", "secret", "state", state));
    api.send("PUT", "/users", body).ok();
    isRefused(api.send("PUT", "/users", body), 422, "The user Carol exists.");
    assertThat(api.get("/users?search=cAROL").text("total")).isEqualTo("1");
  }

  @Test
  void aChangeOfAclsIsRefusedIfItTakesAwayMoreThanItShowed() throws Exception {
    String deny =
        "{'create':[{'principal':'User:*','permission':'deny','operation':'write','host':'*',"
            + "'resourceType':'TOPIC','resourceName':'ledger','patternType':'LITERAL'}]";
    String state = api.post("/acls/effect", deny + "}").text("state");
    node.allow("reader", TOPIC, "ledger", AclOperation.WRITE);
    isRefused(api.post("/acls", deny + ",'state':'" + state + "'}"), 422, "User:reader would lose");

    String newer = api.post("/acls/effect", deny + "}").text("state");
    api.post("/acls", deny + ",'state':'" + newer + "'}").ok();
  }

  @Test
  void aDeadLetterThatCouldBeForgedIsSentOnlyToATrustedTopic() throws Exception {
    PlantedDeadLetters queue = PlantedDeadLetters.create(admin, "pay", Map.of());
    node.allow("reader", TOPIC, queue.topic(), AclOperation.WRITE);
    producer.send(queue.letter(0, "a copy")).get();
    assertThat(api.post("/redrives/preview", "{'group':'pay'}").ok())
        .contains("\"ranges\":[]", "could be forged");

    Response plan = api.post("/redrives/preview", "{'group':'pay','trusted':['pay']}");
    assertThat(plan.ok()).contains("\"from\":\"0\",\"until\":\"1\"");
    String confirmation =
        "{'group':'pay','trusted':['pay'],'topicId':'%s',".formatted(plan.text("topicId"))
            + "'ranges':[{'partition':0,'from':'0','until':'1'}]}";
    api.post("/redrives", confirmation).ok();
    assertThat(values("pay")).containsExactly("a copy");
  }

  @Test
  void aRedriveThatRunsOutOfTimeGoesOnInItsNextStep() throws Exception {
    PlantedDeadLetters queue = PlantedDeadLetters.create(admin, "many", Map.of());
    List<String> copies = List.of("a", "b", "c");
    for (String copy : copies) {
      producer.send(queue.letter(0, copy)).get();
    }
    Properties properties = new Properties();
    properties.putAll(node.login(SecuredNode.SUPER_USER));
    properties.put("request.timeout.ms", "5000");
    var hurried = new QueueRedrive.StepResources(admin, properties, 0, () -> true);
    assertThat(QueueRedrive.plan(hurried, "many", false, List.of()))
        .extracting(QueueRedrive::ranges, QueueRedrive::uncounted)
        .containsExactly(List.of(new Range(0, 0, 1)), 2L);

    var patient = new QueueRedrive.StepResources(admin, properties, 0, () -> false);
    QueueRedrive step = QueueRedrive.plan(patient, "many", false, List.of());
    for (int sent = 0; sent < copies.size(); sent++) {
      assertThat(step.ranges()).containsExactly(new Range(0, sent, copies.size()));
      step = QueueRedrive.confirm(hurried, "many", false, List.of(), step.topicId(), step.ranges());
    }
    assertThat(step.ranges()).isEmpty();
    assertThat(values("many")).isEqualTo(copies);
  }

  private List<Object> values(String topic) throws Exception {
    List<Object> values = new ArrayList<>();
    for (String line : api.get("/topics/" + topic + "/records/export").ok().lines().toList()) {
      values.add(Objects.requireNonNull(JsonUtil.parseJson(line).get("value")));
    }
    return values;
  }

  @Test
  void aRedriveStopsAtACompactedTopicAndAtARecordThatIsTooLargeForTheNode() throws Exception {
    PlantedDeadLetters queue =
        PlantedDeadLetters.create(admin, "states", Map.of("cleanup.policy", "compact"));
    for (String copy : List.of("small", "x".repeat(30 << 20), "behind it")) {
      producer.send(queue.letter(0, copy)).get();
    }
    assertThat(api.post("/redrives/preview", "{'group':'states'}").ok())
        .contains("\"ranges\":[]", "states is compacted")
        .doesNotContain("--compacted");
    Response plan = api.post("/redrives/preview", "{'group':'states','compacted':true}");
    assertThat(plan.ok()).contains("\"from\":\"0\",\"until\":\"1\"", "too large for a node's heap");
    redrive(api, plan).ok();
    assertThat(offset("states", OffsetSpec.latest())).isEqualTo(1);
  }

  @Test
  void aNodeShowsItsSettingsWithoutSecrets() throws Exception {
    assertThat(api.get("/nodes/1/settings").ok())
        .contains(
            "{\"setting\":\"offsets.topic.num.partitions\",\"value\":\"1\",\"from\":\"file\"}",
            "(hidden)")
        .doesNotContain(SecuredNode.PASSWORD);
    isRefused(api.get("/nodes/7/settings"), 422, "no broker 7");
  }

  @Test
  void aReaderSeesThePreviewsButChangesNothing() throws Exception {
    Response trim = reader.post("/topics/open/trim/preview", "{'before':'end'}");
    isRefused(
        confirm(reader, "/topics/open/trim", trim, "id", "partitions"), 403, "Delete on the topic");
    isRefused(
        deleteGroup(reader, reader.get("/group/deletion?group=readers")),
        403,
        "Delete on the group");
    assertThat(offset("open", OffsetSpec.earliest())).isZero();

    for (String own : List.of("topic=open", "group=readers")) {
      assertThat(reader.get("/operations?" + own).text("operations")).isEqualTo("[READ, DESCRIBE]");
      assertThat(api.get("/operations?" + own).text("operations")).contains("DELETE");
    }
    for (String other : List.of("", "topic=closed", "group=closed")) {
      assertThat(reader.get("/operations?" + other).text("operations")).isEqualTo("[]");
    }
    assertThat(api.get("/operations?topic=missing").text("operations")).isEqualTo("[]");
  }

  @ParameterizedTest
  @CsvSource({
    "/group?group=billing, Describe on the group",
    "/topics/open/settings, DescribeConfigs on the topic",
    "/nodes/1/settings, DescribeConfigs on the cluster",
    "/acls, Describe on the cluster",
    "/users, Describe on the cluster",
    "/quotas, DescribeConfigs on the cluster",
    "/explain/cluster, Describe on the cluster"
  })
  void aDenialNamesTheMissingOperation(String path, String operation) throws Exception {
    Response response = reader.get(path);
    isRefused(response, 403, operation);
    assertThat(response.body())
        .contains("_AUTHORIZATION_FAILED")
        .doesNotContain("CoordinatorKey", "--");
  }
}
