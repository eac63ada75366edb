package io.barnabas.conformance;

import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.barnabas.admin.changes.OffsetsChange;
import io.barnabas.admin.changes.OffsetsChange.Move;
import io.barnabas.admin.changes.SettingsChange;
import io.barnabas.admin.changes.TopicDeletion;
import io.barnabas.admin.clients.ClientView;
import io.barnabas.admin.clients.ClientsView;
import io.barnabas.admin.config.TopicSettingView;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.records.ScanPage;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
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

/** Changes of topics and offsets through the API, and the ACLs and quotas of its records. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class ChangesApiTest {
  private static final long LIMIT_MS = 120_000;

  private record Settings(List<TopicSettingView> settings) {}

  private SecuredNode node;
  private Admin admin;
  private RecordsApi api;

  @BeforeAll
  void start() throws Exception {
    String console = "http://127.0.0.1:" + FreePorts.one();
    node =
        SecuredNode.start(
            List.of("reader", "slow"),
            Map.of("http.listener", console, "log.retention.hours", "2400"));
    admin = Admin.create(node.login(SecuredNode.SUPER_USER));
    api = new RecordsApi(HttpClient.newHttpClient(), console, SecuredNode.SUPER_USER);
  }

  @AfterAll
  void stop() {
    try (var _ = node;
        var _ = admin) {
      api.http().shutdownNow();
    }
  }

  /** Creates a topic whose first partition has a record of 10 KB for each of the last ten days. */
  private void create(String topic) throws Exception {
    api.expect(200, "POST", "topics", Map.of("topic", topic, "partitions", 2));
    try (Producer<String, String> producer =
        new KafkaProducer<>(
            node.login(SecuredNode.SUPER_USER), new StringSerializer(), new StringSerializer())) {
      for (int days = 9; days >= 0; days--) {
        long timeMs = System.currentTimeMillis() - Duration.ofDays(days).toMillis();
        producer.send(new ProducerRecord<>(topic, 0, timeMs, "k", "v".repeat(10_000))).get();
      }
    }
  }

  private void recreate(String topic) throws Exception {
    admin.deleteTopics(List.of(topic)).all().get();
    create(topic);
  }

  private void commit(String group, String topic, long offset) throws Exception {
    var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset));
    admin.alterConsumerGroupOffsets(group, offsets).all().get();
  }

  private TopicSettingView setting(String topic, String name) throws Exception {
    return api.get("topics/" + topic + "/settings", Settings.class).settings().stream()
        .filter(each -> each.setting().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private SettingsChange preview(String topic, Map<String, String> set) throws Exception {
    String path = "topics/" + topic + "/settings/preview";
    return api.post(path, Map.of("set", set), SettingsChange.class);
  }

  private String confirm(int status, SettingsChange plan) throws Exception {
    String path = "topics/" + plan.topic() + "/settings";
    return api.expect(status, "POST", path, Map.of("id", plan.id(), "changes", plan.changes()));
  }

  @Test
  void createsAndGrowsATopic() throws Exception {
    Map<String, Object> topic = Map.of("topic", "new", "settings", Map.of("retention.ms", "7"));
    assertThat(api.expect(200, "POST", "topics", topic)).contains("retention.ms=7d");
    api.expect(409, "POST", "topics", topic);
    api.expect(400, "POST", "topics", Map.of("topic", "a b"));
    api.expect(200, "POST", "topics/new/partitions", Map.of("partitions", 3));
    api.expect(400, "POST", "topics/new/partitions", Map.of("partitions", 2));
    assertThat(api.get("topics/new/deletion", TopicDeletion.class).partitions()).isEqualTo(3);
    assertThat(setting("new", "retention.ms"))
        .extracting("value", "from", "inherited", "defaultValue")
        .containsExactly("7", "topic", "8640000000", "604800000");
    assertThat(setting("new", "segment.bytes").description()).contains("segment");
  }

  @Test
  void aChangeOfSettingsShowsItsLossesAndIsAppliedOnlyAsShown() throws Exception {
    create("kept");
    assertThat(preview("kept", Map.of("retention.ms", "-1")).losses()).isEmpty();
    assertThat(preview("kept", Map.of("retention.bytes", "50KiB")).losses())
        .singleElement()
        .asString()
        .containsPattern("down to 50.0 KiB.*now up to 48\\.. KiB of 98\\.. KiB");
    SettingsChange shorter = preview("kept", Map.of("retention.ms", "60h"));
    assertThat(shorter.losses()).singleElement().asString().endsWith("up to 7 of 10 records.");
    assertThat(setting("kept", "retention.ms").isOwn()).isFalse();
    confirm(200, shorter);
    assertThat(setting("kept", "retention.ms").value()).isEqualTo("216000000");
    assertThat(confirm(422, shorter)).contains("has changed meanwhile");

    SettingsChange compact = preview("kept", Map.of("cleanup.policy", "compact"));
    assertThat(compact.losses()).singleElement().asString().contains("newest record of each key");
    confirm(200, compact);
    assertThat(preview("kept", Map.of("retention.ms", "1h")).losses()).isEmpty();
    Map<String, Object> unset = Map.of("unset", List.of("cleanup.policy"));
    assertThat(api.post("topics/kept/settings/preview", unset, SettingsChange.class).losses())
        .singleElement()
        .asString()
        .startsWith("Records older than 2 d 12 h are deleted");
    api.expect(
        400, "POST", "topics/kept/settings/preview", Map.of("set", Map.of("retention.ms", "x")));

    recreate("kept");
    assertThat(confirm(422, compact)).contains("created again");
    assertThat(setting("kept", "cleanup.policy").value()).isEqualTo("delete");
  }

  @Test
  void aDeletionShowsWhatIsLostAndSparesARecreatedOrInternalTopic() throws Exception {
    create("doomed");
    commit("a/../<b>", "doomed", 3);
    TopicDeletion plan = api.get("topics/doomed/deletion", TopicDeletion.class);
    assertThat(plan.offsets()).isEqualTo(10);
    assertThat(plan.bytes().orElseThrow()).isBetween(100_000L, 110_000L);
    assertThat(plan.groups()).containsExactly("a/../<b>");
    recreate("doomed");
    assertThat(api.expect(422, "DELETE", "topics/doomed?id=" + plan.id(), ""))
        .contains("created again");
    api.expect(400, "DELETE", "topics/doomed", "");
    TopicDeletion again = api.get("topics/doomed/deletion", TopicDeletion.class);
    api.expect(200, "DELETE", "topics/doomed?id=" + again.id(), "");

    String internal = "__consumer_offsets";
    var id =
        admin.describeTopics(List.of(internal)).allTopicNames().get().values().iterator().next();
    assertThat(api.expect(422, "DELETE", "topics/" + internal + "?id=" + id.topicId(), ""))
        .contains("internal topic");
    assertThat(admin.listTopics().names().get()).doesNotContain("doomed");
  }

  private Map<String, Object> previewSettings(String topic, String name, String value)
      throws Exception {
    Map<String, Object> wanted = Map.of("set", Map.of(name, value));
    Map<String, Object> shown =
        new HashMap<>(
            JsonUtil.parseJson(
                api.expect(200, "POST", "topics/" + topic + "/settings/preview", wanted)));
    shown.keySet().retainAll(List.of("id", "changes", "state"));
    return shown;
  }

  private void write(String topic, int records) throws Exception {
    for (int i = 0; i < records; i++) {
      api.expect(
          200,
          "POST",
          "topics/" + topic + "/records",
          Map.of("record", Map.of("key", "k", "value", "v")));
    }
  }

  @Test
  void aChangeOfSettingsIsRefusedIfAnotherSettingHasMadeItDeleteRecords() throws Exception {
    create("table");
    confirm(200, preview("table", Map.of("cleanup.policy", "compact")));
    Map<String, Object> harmless = previewSettings("table", "retention.ms", "1h");
    confirm(200, preview("table", Map.of("cleanup.policy", "delete")));

    assertThat(api.expect(422, "POST", "topics/table/settings", harmless))
        .contains("Records older than 1 h are deleted");
    assertThat(setting("table", "retention.ms").isOwn()).isFalse();

    Map<String, Object> shown = previewSettings("table", "retention.ms", "30s");
    write("table", 2);
    api.expect(200, "POST", "topics/table/settings", shown);
    assertThat(setting("table", "retention.ms").value()).isEqualTo("30000");
  }

  /** Previews the deletion of a topic, and returns the path that confirms it. */
  private String previewDeletion(String topic) throws Exception {
    var shown = JsonUtil.parseJson(api.expect(200, "GET", "topics/" + topic + "/deletion", ""));
    return "topics/%s?id=%s&state=%s".formatted(topic, shown.get("id"), shown.get("state"));
  }

  @Test
  void aDeletionIsRefusedIfTheTopicHasComeIntoUseButNotIfItWasShownAsBusy() throws Exception {
    api.expect(200, "POST", "topics", Map.of("topic", "unused"));
    String empty = previewDeletion("unused");
    api.expect(200, "POST", "topics/unused/partitions", Map.of("partitions", 2));
    write("unused", 3);
    commit("newcomer", "unused", 0);
    assertThat(api.expect(422, "DELETE", empty, ""))
        .contains("up to 3 records", "2 partitions", "The group newcomer reads it.");

    String busy = previewDeletion("unused");
    write("unused", 3);
    api.expect(200, "DELETE", busy, "");
  }

  @Test
  void aResetToAnOffsetThatWasDeletedMeanwhileIsRefused() throws Exception {
    create("replayed");
    commit("replay", "replayed", 8);
    Map<String, Object> wanted = Map.of("group", "replay", "to", "beginning");
    OffsetsChange plan = api.post("offset-resets/preview", wanted, OffsetsChange.class);
    var first = Map.of(new TopicPartition("replayed", 0), RecordsToDelete.beforeOffset(2));
    admin.deleteRecords(first).all().get();
    assertThat(api.expect(422, "POST", "offset-resets", plan)).contains("no longer has offset 0");
  }

  @Test
  void aTopicIsCreatedWithoutDescribeConfigs() throws Exception {
    node.allow("reader", TOPIC, "mine", AclOperation.CREATE);
    assertThat(
            api.as("reader")
                .expect(200, "POST", "topics", Map.of("topic", "mine", "partitions", 2)))
        .contains("\"id\":null,\"partitions\":2,\"replicas\":null");
    assertThat(admin.listTopics().names().get()).contains("mine");
  }

  @Test
  void refusedWritesAreAWarningAboutTheClientsOfTheCluster() throws Exception {
    Map<String, String> tiny = Map.of("max.message.bytes", "10");
    api.expect(200, "POST", "topics", Map.of("topic", "narrow", "settings", tiny));
    Map<String, Object> settings = new HashMap<>(node.login(SecuredNode.SUPER_USER));
    settings.put("client.id", "membership-service");
    try (Producer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      Await.until(
          "the verdict on clients is bad",
          LIMIT_MS,
          () -> {
            assertThatThrownBy(producer.send(new ProducerRecord<>("narrow", "v"))::get)
                .hasCauseInstanceOf(RecordTooLargeException.class);
            return api.get("explain/cluster", Explanation.class).findings().stream()
                .anyMatch(it -> it.is(TopicCause.WRITES_REFUSED) && it.isProblem());
          });
    }
    List<ClientView> clients = api.get("clients", ClientsView.class).clients();
    assertThat(clients)
        .filteredOn(it -> it.key().clientId().equals("membership-service"))
        .extracting(ClientView::isOwn)
        .containsExactly(false);
    assertThat(clients)
        .filteredOn(it -> it.key().clientId().startsWith("barnabas-console@"))
        .extracting(ClientView::isOwn)
        .containsOnly(true);
  }

  private OffsetsChange previewReset(String key, Object value) throws Exception {
    Map<String, Object> wanted = Map.of("group", "billing", key, value);
    return api.post("offset-resets/preview", wanted, OffsetsChange.class);
  }

  @Test
  void aNameThatKafkasProtocolCannotCarryLeavesTheUsersClientsWorking() throws Exception {
    String name = "x".repeat(40_000);
    api.expect(413, "POST", "topics", Map.of("topic", name));
    api.expect(413, "POST", "offset-resets/preview", Map.of("group", name, "to", "end"));
    api.expect(200, "POST", "topics", Map.of("topic", "afterwards"));
    api.expect(413, "POST", "topics/afterwards/settings/preview", Map.of("set", Map.of(name, "")));
    api.expect(200, "POST", "topics/afterwards/records", Map.of("record", Map.of("value", name)));
  }

  @Test
  void aResetOfAGroupWithoutCommitsNamesNoOptionOfTheCommandLine() throws Exception {
    assertThat(
            api.expect(422, "POST", "offset-resets/preview", Map.of("group", "new", "to", "end")))
        .contains("has committed nothing: say which topics with the field 'topics'.")
        .doesNotContain("--");
  }

  @Test
  void aResetShowsSkippedAndRepeatedRecordsAndCommitsOnlyWhatItShowed() throws Exception {
    create("billed");
    commit("billing", "billed", 4);
    assertThat(previewReset("shiftBy", -3).partitions())
        .extracting(Move::then, Move::skipped, Move::repeated)
        .containsExactly(tuple(1L, 0L, 3L));
    OffsetsChange toEnd = previewReset("to", "end");
    assertThat(toEnd.partitions()).extracting(Move::skipped).containsExactly(6L, 0L);
    Map<String, Object> later = Map.of("record", Map.of("partition", 0, "value", "later"));
    api.expect(200, "POST", "topics/billed/records", later);
    api.expect(200, "POST", "offset-resets", toEnd);
    assertThat(
            admin
                .listConsumerGroupOffsets("billing")
                .partitionsToOffsetAndMetadata()
                .get()
                .values())
        .extracting(OffsetAndMetadata::offset)
        .containsExactlyInAnyOrder(10L, 0L);
    assertThat(api.expect(422, "POST", "offset-resets", toEnd)).contains("has changed meanwhile");

    OffsetsChange toBeginning = previewReset("to", "beginning");
    Map<String, Object> settings = new HashMap<>(node.login(SecuredNode.SUPER_USER));
    settings.putAll(Map.of("group.id", "billing", "enable.auto.commit", false));
    try (Consumer<String, String> member =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      member.subscribe(List.of("billed"));
      Await.until("it has joined", LIMIT_MS, () -> !member.poll(Duration.ofMillis(100)).isEmpty());
      assertThat(api.expect(422, "POST", "offset-resets", toBeginning)).contains("has members");
    }
    recreate("billed");
    assertThat(api.expect(422, "POST", "offset-resets", toBeginning)).contains("created again");
  }

  @Test
  void readOnTheTopicIsEnoughToSearchAndAllowsNoChange() throws Exception {
    create("open");
    create("closed");
    node.allow("reader", TOPIC, "open", AclOperation.READ);
    node.allow("reader", TOPIC, "closed", AclOperation.DESCRIBE);
    RecordsApi reader = api.as("reader");
    assertThat(reader.search("open", Map.of("committed", true)).scanned().records()).isPositive();
    assertThat(reader.expect(200, "GET", "topics/open/records/export", "").lines()).hasSize(10);
    assertThat(node.refusals("reader")).isEmpty();
    reader.expect(403, "POST", "topics/closed/records/search", Map.of());
    reader.expect(403, "GET", "topics/closed/records/export", "");
    reader.expect(403, "POST", "topics/open/records", Map.of("record", Map.of("value", "v")));
    reader.expect(403, "POST", "topics", Map.of("topic", "own"));
    reader.expect(403, "POST", "topics/open/partitions", Map.of("partitions", 3));
    TopicDeletion plan = reader.get("topics/open/deletion", TopicDeletion.class);
    assertThat(plan.bytes()).isEmpty();
    reader.expect(403, "DELETE", "topics/open?id=" + plan.id(), "");
  }

  @Test
  void aSearchSaysThatItsQuotaHoldsItUp() throws Exception {
    create("metered");
    node.allow("slow", TOPIC, "metered", AclOperation.READ);
    var user = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "slow"));
    var rate = List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 100.0));
    admin.alterClientQuotas(List.of(new ClientQuotaAlteration(user, rate))).all().get();
    RecordsApi slow = api.as("slow");
    ScanPage page = slow.search("metered", Map.of());
    while (page.stop() == ScanPage.Stop.SCAN_LIMIT) {
      page = slow.next("metered", Map.of(), page);
    }
    assertThat(page.stop()).isEqualTo(ScanPage.Stop.UNAVAILABLE);
    assertThat(page.warnings())
        .containsExactly("Partition 0 cannot be read now: your fetch quota is used up for now.");
    assertThat(page.scanned().records() + page.remainingOffsets()).isEqualTo(10);
  }

  @Test
  void aResetToAPlaceAlsoMovesThePartitionsWithoutACommit() throws Exception {
    create("halved");
    commit("halfway", "halved", 4);
    Map<String, Object> wanted = Map.of("group", "halfway", "to", "beginning");
    OffsetsChange plan = api.post("offset-resets/preview", wanted, OffsetsChange.class);
    assertThat(plan.partitions())
        .extracting(Move::partition, Move::committed)
        .containsExactly(tuple(0, OptionalLong.of(4)), tuple(1, OptionalLong.empty()));
    api.expect(200, "POST", "offset-resets", plan);
    assertThat(admin.listConsumerGroupOffsets("halfway").partitionsToOffsetAndMetadata().get())
        .hasSize(2);
  }

  @Test
  void aPreviewAndANewTopicWarnOfValuesThatStopWrites() throws Exception {
    Map<String, String> tiny = Map.of("max.message.bytes", "10");
    assertThat(api.expect(200, "POST", "topics", Map.of("topic", "tiny", "settings", tiny)))
        .contains("larger than 10 B");
    assertThat(preview("tiny", Map.of("max.message.bytes", "20")).warnings())
        .singleElement()
        .asString()
        .contains("larger than 20 B");
    assertThat(preview("tiny", Map.of("min.insync.replicas", "5")).warnings())
        .singleElement()
        .asString()
        .contains("only 1 replica");
    assertThat(preview("tiny", Map.of("segment.ms", "1d")).warnings()).isEmpty();
  }
}
