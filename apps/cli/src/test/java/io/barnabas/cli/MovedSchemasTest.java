package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.reports.json.Json;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands on a {@code _schemas} of another registry, with contexts, aliases and rules. */
@Tag("slow")
class MovedSchemasTest {
  private static final String USES_ID = ",'references':[{'name':'Id','subject':'id','version':1}]";

  @TempDir private static Path directory;
  private static ServedNode node;
  private static Terminal terminal;

  @BeforeAll
  static void start() throws Exception {
    node = withRegistry("data");
    terminal = node.terminal();
    String visit = "{'type':'record','name':'Visit','fields':[{'name':'user','type':'Id'}]}";
    List<String> records =
        List.of(
            "{'keytype':'ASSOC','magic':0}|{}",
            version("id", 1, 1, "{'type':'enum','name':'Id','symbols':['HERE']}", ""),
            version("broken", 1, 9, "'Missing'", ""),
            version("prices-value", 1, 2, "'long'", ""),
            version(":.eu:id", 1, 1, "{'type':'enum','name':'Id','symbols':['EU']}", ""),
            version(":.eu:visits-value", 1, 2, visit, USES_ID),
            version(":.eu:both-value", 1, 3, "'int'", ""),
            version(":.us:both-value", 1, 3, "'boolean'", ""),
            version(":.us:both-value", 2, 4, "'string'", ""),
            version("cards-value", 1, 5, "'string'", rule("CONDITION", "short")),
            version("cards-value", 2, 6, "'string'", rule("TRANSFORM", "hide")),
            "{'keytype':'CONFIG','subject':'cards-value','magic':0}|{'compatibilityLevel':'FULL'}",
            "{'keytype':'CONFIG','subject':'old','magic':0}|{'alias':'cards-value'}");
    terminal.output("topics create _schemas --partitions 1 --config cleanup.policy=compact");
    terminal.output("produce _schemas -k | " + file(String.join("\n", records)));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static ServedNode withRegistry(String name) throws Exception {
    return ServedNode.start(
        directory.resolve(name),
        Map.of("schema.registry.listener", "http://127.0.0.1:" + FreePorts.one()));
  }

  private static String version(String subject, int version, int id, String schema, String more) {
    String names = "'subject':'%s','version':%s".formatted(subject, version);
    return "{'keytype':'SCHEMA',%s,'magic':1}|{%s,'id':%s,'schema':%s%s}"
        .formatted(names, names, id, Json.of(schema.replace('\'', '"')), more);
  }

  private static String rule(String kind, String name) {
    return ",'ruleSet':{'domainRules':[{'name':'%s','kind':'%s','mode':'WRITE','type':'CEL'}]}"
        .formatted(name, kind);
  }

  /** Single quotes become double ones. */
  private static Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("file"), text.replace('\'', '"'));
  }

  @Test
  void aRecordIsReadWithTheSchemaAndTheReferencesOfItsContext() throws Exception {
    terminal.output("produce visits --encode " + file("{'user':'EU'}"));
    assertThat(terminal.output("consume visits --decode")).isEqualTo("{\"user\":\"EU\"}\n");
    assertThat(terminal.output("schemas get --id 2")).isEqualTo("\"long\"\n");
    assertThat(terminal.output("schemas get --id 2 --context eu")).contains("Visit");
    assertThat(terminal.output("schemas describe visits-value"))
        .contains("visits-value stands for :.eu:visits-value.", "Id=:.eu:id:1");
    assertThat(terminal.output("schemas list")).contains("prices-value", ":.us:both-value");
    // A registration under this name would begin a subject of the default context.
    assertThat(terminal.output("schemas check visits-value --type avro " + file("'int'")))
        .contains("nothing was compared");
  }

  @Test
  void anIdOfTwoContextsNeedsTheContextAndHoldsUpNoOtherId() throws Exception {
    terminal.output("topics create both --partitions 1");
    terminal.output(
        "produce both --value-subject :.us:both-value --value-version 1 " + file("true"));
    terminal.output("produce both --value-subject :.us:both-value " + file("'next'"));
    Terminal.Result unnamed = terminal.run("consume both --decode");
    assertThat(unnamed.errors()).contains(".eu, .us", "Name the context");
    assertThat(unnamed.output()).endsWith("\n\"next\"\n");
    assertThat(terminal.output("consume both --decode --context .us"))
        .isEqualTo("true\n\"next\"\n");
    assertThat(node.get("/api/v1/topics/both/records/export?valueFormat=schema&context=.us"))
        .contains("\"valueJson\":true");
    assertThat(terminal.errors(2, "consume both --context .us")).contains("--decode");
    assertThat(terminal.errors(2, "consume both --decode --context a:b")).contains(".eu");
  }

  @Test
  void aRuleThatWouldChangeTheRecordStopsItsEncoding() throws Exception {
    String produce = "produce cards --encode " + file("'4111'");
    assertThat(terminal.errors(1, produce)).contains("'hide'", "--ignore-rules");
    terminal.output(produce + " --value-version 1");
    terminal.output(produce + " --ignore-rules");
    assertThat(terminal.output("consume cards --decode").lines()).hasSize(2);
  }

  @Test
  void anAliasShowsItsTargetWithTheRules() throws Exception {
    assertThat(terminal.output("schemas describe old"))
        .contains("old stands for cards-value.", "level FULL", "rules");
    assertThat(terminal.output("schemas diff old"))
        .containsPattern("\n- +\"name\": \"short\"")
        .containsPattern("\n\\+ +\"name\": \"hide\"");
    assertThat(terminal.output("schemas get old --json")).contains("\"ruleSet\":{\"domainRules\"");
    assertThat(terminal.output("schemas check old " + file("'string'"))).contains("level is FULL");
  }

  @Test
  void anUnsupportedRecordIsNamedBeforeThePromotionAndUntilItIsDiscarded() throws Exception {
    try (ServedNode target = withRegistry("target")) {
      Terminal copy = target.terminal();
      copy.output("mirror create old --topics _schemas --from " + node.address());
      copy.await(0, "cluster status", "does not fully serve 1 record", "schemas unsupported");
      copy.await(3, "explain cluster --json", "SCHEMAS_UNSUPPORTED");
      String named = "Offset 0 of _schemas is skipped.";
      copy.await(3, "schemas unsupported", named, "ASSOC");
      String broken = "Version 1 of broken, with the ID 9, cannot be parsed.";
      copy.await(3, "schemas unsupported", broken);
      assertThat(target.get("/api/v1/subjects/unsupported")).contains("ASSOC");
      assertThat(copy.errors(0, "mirror promote old")).contains(named, broken);
      assertThat(copy.errors(1, "schemas unsupported --discard 0")).contains("read-only");

      copy.output("mirror promote old --execute");
      assertThat(copy.output("schemas unsupported --discard 0")).startsWith("Deleted");
      assertThat(copy.errors(1, "schemas unsupported --discard 0")).contains("offset 0");
      copy.output("schemas delete broken");
      copy.output("schemas delete broken --permanent");
      assertThat(copy.output("schemas unsupported")).contains("serves all records");
      assertThat(copy.output("cluster status")).doesNotContain("_schemas");
    }
  }
}
