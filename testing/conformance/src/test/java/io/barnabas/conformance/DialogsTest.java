package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.security.Users;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.openqa.selenium.Keys;

/** The console's dialogs in a real browser, while a second user changes the cluster. */
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class DialogsTest {
  private static final String ROWS = "[aria-label=Records] tbody tr";

  /** Holds the page's deletions back until the test calls {@code release}. */
  private static final String HOLD_DELETIONS =
      """
      const send = window.fetch;
      const released = new Promise((resume) => (window.release = resume));
      window.fetch = async (url, request) => {
        if (request.method === 'DELETE') await released;
        return send(url, request);
      };
      return 1;
      """;

  private final String console = "http://127.0.0.1:" + FreePorts.one();
  private Browser browser;
  private SecuredNode node;
  private Admin other;
  private Producer<String, String> producer;

  @BeforeAll
  void start() throws Exception {
    browser = Browser.start();
    node =
        SecuredNode.start(
            List.of(),
            Map.of(
                "http.listener",
                console,
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-256",
                "listener.name.plaintext.scram-sha-256.sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required;",
                "share.coordinator.state.topic.num.partitions",
                "1"));
    Map<String, Object> login = node.login(SecuredNode.SUPER_USER);
    other = Admin.create(login);
    producer = new KafkaProducer<>(login, new StringSerializer(), new StringSerializer());
    browser.resize(1280, 800);
    browser.open(console + "/");
    signIn(SecuredNode.SUPER_USER);
  }

  @AfterAll
  void stop() {
    try (var _ = browser;
        var _ = node;
        var _ = other;
        var _ = producer) {
      // Closes those that have started.
    }
  }

  @AfterEach
  void onlyRequestsWereRefused() {
    assertThat(browser.errors()).allMatch(it -> it.matches(".*status of (400|404|422).*"));
  }

  private void signIn(String user) throws Exception {
    browser.fill("User", user);
    browser.fill("Password", SecuredNode.PASSWORD);
    browser.click("Sign in");
    browser.awaitText(".sidebar", user);
  }

  private void open(String route) {
    browser.open(console + "/#/" + route);
  }

  private void create(String topic, int records) throws Exception {
    other.createTopics(List.of(new NewTopic(topic, 2, (short) 1))).all().get();
    write(topic, records);
  }

  private void write(String topic, int records) {
    for (int i = 0; i < records; i++) {
      var _ = producer.send(new ProducerRecord<>(topic, i % 2, "k" + i, "{\"n\":" + i + "}"));
    }
    producer.flush();
  }

  private void set(String topic, String setting, String value) {
    ResourceSettings.ofTopic(topic).alter(other, Map.of(setting, value), List.of());
  }

  private void commit(String group, String topic, long offset) throws Exception {
    var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset));
    other.alterConsumerGroupOffsets(group, offsets).all().get();
  }

  private void confirmDeletion(String topic) throws Exception {
    browser.fill("Type %s to confirm".formatted(topic), topic);
    browser.click("Delete permanently");
  }

  @Test
  void aSettingsDialogOutlivesItsRowAndShowsTheNewEffectAfterARefusal() throws Exception {
    create("table", 4);
    set("table", "cleanup.policy", "compact");
    open("topics/table/settings?q=retention.");
    browser.click("Edit retention.ms");
    browser.fill("Value", "1h");
    browser.click("Show the effect");
    browser.awaitText("dialog", "keeps at least the records");
    set("table", "cleanup.policy", "delete");
    browser.click("Apply");
    browser.awaitText("dialog [role=alert]", "Nothing was done");
    browser.awaitText("dialog .effect", "Records older than 1 h are deleted");
    browser.fits("settings-refused");

    set("table", "retention.ms", "2d");
    browser.awaitText("tbody tr:first-child", "retention.ms 172800000");
    browser.click("Apply");
    browser.awaitText("dialog .effect", "Now 172800000");
    browser.click("Apply");
    browser.awaitText("Changed retention.ms of table.");
  }

  @Test
  void aRunningDeletionCannotBeCancelledAndLeavesAnotherPageAlone() throws Exception {
    create("scratch", 0);
    open("topics/scratch");
    browser.click("Delete topic");
    browser.awaitText("dialog", "Records 0");
    write("scratch", 1_000);
    commit("newcomer", "scratch", 1);
    browser.script(HOLD_DELETIONS);
    confirmDeletion("scratch");
    browser.awaitText("dialog [aria-disabled]", "Cancel");
    browser.press(Keys.ESCAPE, Keys.ESCAPE, Keys.ESCAPE);
    browser.script("location.hash = '#/events'; return 1");
    browser.awaitText("h1", "Events");
    browser.script("release(); return 1");
    browser.awaitText("dialog[open] [role=alert]", "The group newcomer reads it.");
    browser.awaitText("dialog .effect", "Producers are writing to it");
    browser.fits("deletion-refused");

    write("scratch", 10);
    confirmDeletion("scratch");
    browser.awaitText("Deleted scratch.");
    assertThat(browser.url()).endsWith("#/events");

    open("topics/scratch/groups");
    browser.awaitText("Not found");
    assertThat(browser.text()).doesNotContain("No group reads", "Delete topic");
  }

  @Test
  void aSecondEnterDoesNotConfirmAPreview() throws Exception {
    create("billed", 10);
    commit("billing", "billed", 4);
    open("groups/billing");
    browser.click("Reset offsets");
    browser.click("Show the effect");
    browser.awaitText("dialog", "reads up to 4 records again");
    assertThat(browser.focused()).isNotEqualTo("Reset offsets");
    browser.press(Keys.ENTER);
    browser.click("Cancel");
    assertThat(
            other
                .listConsumerGroupOffsets("billing")
                .partitionsToOffsetAndMetadata()
                .get()
                .values())
        .extracting(OffsetAndMetadata::offset)
        .containsExactly(4L);
  }

  @Test
  void anExportHasWhatThePageShowsAndSaysHowMany() throws Exception {
    create("orders", 2_400);
    open("topics/orders/records?order=live");
    browser.script("HTMLAnchorElement.prototype.click = () => {}; return 1");
    browser.awaitText(".progress", "Scanned");
    write("orders", 3);
    browser.await("all have arrived", () -> browser.texts(ROWS).size() == 3);
    browser.fill("Key", "k7");
    browser.click("Export");
    browser.awaitText("dialog", "edited the form without searching");
    browser.fits("export");
    browser.click("Save file");
    browser.awaitText("dialog", "Saved 3 records as orders.jsonl.");
    browser.click("Done");
    browser.click("Export");
    browser.choose("Records", "All records");
    browser.click("Save file");
    browser.awaitText("dialog", "Saved 2,403 records");

    open("topics/orders/records?order=oldest&from=1,150&partition=0");
    browser.awaitText(ROWS + ":first-child", "0 1,150");
    open("topics/orders/records?from=2027-02-30");
    browser.awaitText("[role=alert]", "2027-02-30");
    open("topics/orders/records");
    browser.fill("JSON field", "n = \"7\"");
    browser.click("Search");
    browser.awaitText("Did you mean n=7?");
    browser.fits("filter-hint");
    browser.click("n=7");
    browser.awaitText(".progress", "1 match.");
  }

  @Test
  void aProducerWhoseWritesAreRefusedIsOnTheClustersPageAndAmongTheClients() throws Exception {
    create("narrow", 0);
    set("narrow", "max.message.bytes", "10");
    Map<String, Object> settings = new HashMap<>(node.login(SecuredNode.SUPER_USER));
    settings.put("client.id", "membership-service");
    try (Producer<String, String> refused =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      open("");
      browser.await(
          "the clients have a problem",
          () -> {
            var _ = refused.send(new ProducerRecord<>("narrow", "too large"));
            refused.flush();
            String clients = String.join(" ", browser.texts(".findings + .findings"));
            return clients.contains("MESSAGE_TOO_LARGE") && !clients.contains("No problems");
          });
      browser.fits("refused-writes");
    }
    open("clients");
    browser.awaitText("tbody", "membership-service");
  }

  @Test
  void aWarningAboutANewTopicStaysUntilItIsClosed() throws Exception {
    open("topics");
    browser.click("Create topic");
    browser.fill("Name", "brief");
    browser.fill("Settings", "retention.ms=1");
    browser.click("Create");
    browser.awaitText("dialog .warn", "retention.ms");
    browser.fits("creation-warning");
    browser.click("Done");
    browser.click("Add partitions");
    browser.awaitText("dialog", "The topic has 1 partition now.");
  }

  @Test
  void aQueueShowsItsStoredDeadLettersAndItsProgressIsNotDeletedUnknowingly() throws Exception {
    PlantedDeadLetters queue = PlantedDeadLetters.create(other, "jobs", Map.of());
    producer.send(queue.letter(0, "a copy")).get();
    open("groups/jobs");
    browser.awaitText(".stats", "Dead letters 1");
    browser.awaitText("1 dead letter is waiting for a redrive");
    browser.fits("queue");
    browser.click("Redrive");
    browser.click("Show the effect");
    browser.click("Send back");
    browser.awaitText(".stats", "Dead letters 0");

    open("groups/jobs.redrive");
    browser.click("Delete group");
    browser.awaitText("dialog", "holds the progress of the redrives of jobs");
    browser.fits("progress-deletion");
  }

  @Test
  void namesThatLookAlikeDifferAndALostSessionIsExplained() throws Exception {
    for (String name : List.of("carol", "carol ", "car\u200bol")) {
      var password = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
      var user = new UserScramCredentialUpsertion(name, password, SecuredNode.PASSWORD);
      other.alterUserScramCredentials(List.of(user)).all().get();
    }
    open("users?q=CAR");
    browser.awaitText("tbody", "carol␣");
    assertThat(browser.texts("tbody .name"))
        .containsExactlyInAnyOrder("carol", "carol␣", "carU+200Bol");
    browser.fits("users");

    browser.click("Sign out");
    browser.awaitText("h1", "Sign in");
    assertThat(browser.text()).doesNotContain("has ended");
    signIn("carol");
    var _ = Users.delete(other, "carol");
    browser.awaitText("The session of carol has ended.");
    browser.fits("session-ended");
    signIn(SecuredNode.SUPER_USER);
  }
}
