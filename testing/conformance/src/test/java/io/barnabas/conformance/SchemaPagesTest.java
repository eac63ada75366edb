package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.schemas.SchemaText;
import io.barnabas.reports.json.Json;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pages for schemas and for decoded records, in a real browser. */
@Tag("soak")
class SchemaPagesTest {
  private static final String ROWS = "[aria-label=Records] tbody tr";
  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final String ORDER =
      """
      {"type":"record","name":"Order","doc":"%s","fields":[{"name":"id","type":"long"},
      {"name":"placed","type":{"type":"long","logicalType":"timestamp-millis"}}%s]}\
      """;

  @TempDir Path directory = Path.of("target");

  @Test
  void showsVersionsAndTriesOneAndEncodesRecords() throws Exception {
    String address = "127.0.0.1:" + FreePorts.one();
    Map<String, String> settings =
        Map.of(
            "listeners",
            "PLAINTEXT://" + address,
            "schema.registry.listener",
            "http://127.0.0.1:" + FreePorts.one());
    try (Browser browser = Browser.start();
        ConsoleNode node = ConsoleNode.begin(directory, settings)) {
      String url = node.awaitUrl();
      register(address, "orders-value", ORDER.formatted(MARKUP, ""));
      register(
          address,
          "orders-value",
          ORDER.formatted(MARKUP, ",{\"name\":\"note\",\"type\":\"string\",\"default\":\"\"}"));
      register(address, "a/" + MARKUP, "\"string\"");
      subjects(browser, url);
      records(browser, url);
      ofAnotherRegistry(browser, url);
      assertThat(browser.texts("main img")).isEmpty();
      assertThat(browser.errors()).singleElement().asString().contains("status of 400");
    }
  }

  static void register(String address, String subject, String schema) {
    Properties config = new Properties();
    config.put("bootstrap.servers", address);
    try (Reports reports = new Reports(config)) {
      var _ =
          new io.barnabas.admin.schemas.Subjects(reports)
              .register(subject, new SchemaText(schema, Optional.empty(), List.of()), false);
    }
  }

  private static void subjects(Browser browser, String url) throws Exception {
    browser.open(url + "#/schemas");
    browser.awaitText("[aria-label=Subjects]", "orders-value Avro 2 2");
    shoot(browser, "schemas");
    browser.click("a/" + MARKUP);
    browser.awaitText("There is no earlier version.");
    browser.open(url + "#/schemas/orders-value");
    browser.awaitText("ins", "\"name\": \"note\"");
    assertThat(browser.texts(".schema").getFirst()).contains(MARKUP);
    shoot(browser, "subject");
    browser.click("Try a new version");
    browser.fill("Schema", ORDER.formatted("", ",{\"name\":\"email\",\"type\":\"string\"}"));
    browser.click("Versions");
    browser.click("Try a new version");
    browser.click("Check");
    browser.awaitText(".notice", "Order.email");
    browser.awaitText("del", "\"name\": \"note\"");
    shoot(browser, "trial");
    browser.fill("Schema", ORDER.formatted("", ""));
    browser.click("Check");
    browser.awaitText(".notice", "Compatible at the level BACKWARD");
  }

  private static void records(Browser browser, String url) throws Exception {
    ConsoleClient client = ConsoleClient.of(url);
    client.post("/topics", "{'topic':'orders'}").ok();
    client.post("/topics/orders/records", "{'record':{'key':'old','valueBase64':'AAAAAAH/'}}").ok();
    browser.open(url + "#/topics/orders/records");
    browser.awaitText(ROWS, "not decoded 00 00 00 00 01 ff");
    browser.click("Produce");
    browser.fill("Key", "9007199254740993");
    browser.choose("Key encoding", "Long");
    browser.choose("Value encoding", "JSON by schema");
    browser.fill("Value", "{\"id\":1}");
    browser.click("Produce");
    browser.awaitText("dialog", "placed is missing");
    shoot(browser, "produce");
    browser.fill("Value", "{\"id\":9007199254740993,\"placed\":\"2026-11-21T13:00:00Z\"}");
    browser.click("Produce");
    browser.awaitText(
        ROWS, "{\"id\":9007199254740993,\"placed\":\"2026-11-21T13:00:00Z\",\"note\":\"\"}");
    browser.click("Details");
    browser.awaitText(".record pre", "\"id\": 9007199254740993");
    browser.click("Long");
    browser.await(
        "the key is a number", () -> browser.texts(".record pre").contains("9007199254740993"));
    shoot(browser, "decoded");

    browser.choose("Keys", "Long");
    browser.awaitText(ROWS + " .key", "9007199254740993");
    browser.fill("JSON field", "id=9007199254740992");
    browser.click("Search");
    browser.awaitText("No record matches.");
    browser.awaitText(".notice", "Only the bytes of 1 record were searched");
    browser.fill("JSON field", "id=9007199254740993");
    browser.click("Search");
    browser.awaitText(".progress", "1 match.");
  }

  private static void ofAnotherRegistry(Browser browser, String url) throws Exception {
    ConsoleClient client = ConsoleClient.of(url);
    Map<String, String> records =
        Map.of(
            "{'keytype':'ASSOC','magic':0}",
            "{}",
            "{'keytype':'SCHEMA','subject':':.eu:cards','version':1,'magic':1}",
            "{'id':1,'schema':'[]','ruleSet':{'domainRules':[{'name':'hide'}]}}");
    for (var each : records.entrySet()) {
      String body =
          "{'record':{'key':%s,'value':%s}}"
              .formatted(
                  Json.of(each.getKey().replace('\'', '"')),
                  Json.of(each.getValue().replace('\'', '"')));
      client.post("/topics/_schemas/records", body).ok();
    }
    browser.open(url + "#/schemas");
    browser.awaitText(".notice", "does not fully serve 1 record");
    shoot(browser, "unsupported");
    browser.click(":.eu:cards");
    browser.awaitText("Metadata and rules");
    browser.awaitText(".schema", "\"name\": \"hide\"");
    shoot(browser, "contract");
  }

  /** As {@link ConsoleScreenshots} does, if it is asked for. */
  private static void shoot(Browser browser, String name) throws IOException {
    String pictures = System.getProperty("screenshots", "");
    if (!pictures.isEmpty()) {
      browser.screenshot(Files.createDirectories(Path.of(pictures)).resolve(name + ".png"));
    }
  }
}
