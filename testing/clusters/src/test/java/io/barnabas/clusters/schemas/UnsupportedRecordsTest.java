package io.barnabas.clusters.schemas;

import static io.barnabas.clusters.schemas.Rest.record;
import static io.barnabas.clusters.schemas.Rest.schema;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Records of another registry that are not served in full. */
class UnsupportedRecordsTest {
  private static final String NONE = "{'count':0,'records':[]}";

  @Test
  void aSecondSchemaWithAnIdIsSkippedAndNeverBecomesTheFirst() {
    Rest.run(rest -> {
      rest.produceVersion("prices", 1, 7, record("cents"), false);
      rest.produceVersion("visits", 1, 7, record("user"), false);
      String spelled = "{'name':'R', 'type':'record','fields':[{'type':'int','name':'cents'}]}";
      rest.produceVersion("costs", 1, 7, spelled, false);
      assertThat(rest.ok("GET /subjects")).isEqualTo("['costs','prices']");
      assertThat(rest.takeOver()).contains("'count':1,", "'offset':1,", "visits", "ID 7");
      assertThat(rest.register("visits", record("user"))).isEqualTo(8);
      assertThat(rest.ok("GET /subjects/visits/versions")).isEqualTo("[2]");

      assertThat(rest.refused(42205, "DELETE /subjects/prices/versions/1"))
          .contains("DELETE /unsupported/1");
      rest.ok("DELETE /unsupported/1");
      rest.refused(40403, "DELETE /unsupported/1");
      assertThat(rest.ok("GET /unsupported")).isEqualTo(NONE);
      rest.ok("DELETE /subjects/prices/versions/1");
    });
  }

  @Test
  void aScanNamesTheSchemasThatCannotBeParsedInParts() {
    String large = "{'type':'fixed','name':'F','size':1,'doc':'%s'}";
    Rest.run(rest -> {
      rest.produceVersion(":.eu:a", 1, 1, "'nothing'", false);
      rest.produceVersion("b", 1, 2, large.formatted("b".repeat(600_000)), false);
      rest.produceVersion("c", 1, 3, large.formatted("c".repeat(600_000)), false);
      String dangling = "'references':[{'name':'R','subject':'gone','version':1}]";
      rest.produceVersion("d", 1, 4, "['R']", false, dangling);
      rest.produceVersion("", 1, 5, "'int'", false);
      assertThat(rest.ok("GET /unsupported/schemas"))
          .startsWith("{'schemas':[{'id':1,'subject':':.eu:a','version':1,")
          .endsWith("}],'next':4}");
      assertThat(rest.ok("GET /unsupported/schemas?from=4"))
          .startsWith("{'schemas':[{'id':4,")
          .contains("gone")
          .endsWith("}],'next':null}");
      assertThat(rest.ok("GET /unsupported")).contains("only by its ID");
    });
  }

  @Test
  void encryptionIsNamedBecauseItsKeysAreInTheOtherRegistry() {
    String rules = "'ruleSet':{'%s':[{'name':'hide','type':'%s'}]}";
    String ofFields = rules.formatted("domainRules", "ENCRYPT");
    Rest.run(rest -> {
      rest.produceVersion("a", 1, 1, "'int'", false, ofFields);
      rest.produceVersion(
          "b", 1, 2, "'int'", false, rules.formatted("encodingRules", "ENCRYPT_PAYLOAD"));
      rest.produceVersion("c", 1, 3, "'int'", false, rules.formatted("domainRules", "CEL"));
      rest.produce("{'type':'KEK','tenant':'default','name':'k'}", "{'kmsType':'local'}");
      assertThat(rest.takeOver())
          .contains("'count':3,")
          .containsSubsequence("/dek-registry", "/dek-registry", "KEK");

      for (int offset : List.of(0, 1, 3)) {
        rest.ok("DELETE /unsupported/" + offset);
      }
      assertThat(rest.ok("POST /subjects/a/versions", schema("'long'"))).contains("ENCRYPT");
      rest.ok("DELETE /subjects/a/versions/1");
      assertThat(rest.ok("GET /unsupported")).isEqualTo(NONE);
    });
  }

  @Test
  void eachKindIsNamedBeforeTheTakeOverAndHasARemedy() {
    Rest.run(rest -> {
      rest.produce("{'keytype':'ASSOC','magic':0}", "{}");
      rest.produce("no JSON", "at all");
      rest.produceVersion("xml", 1, 20, "<a/>", false, "'schemaType':'XML'");
      rest.produceVersion("later", 1, 1, "'int'", false, "'colour':'red','offset':3,'ts':4");
      rest.produceVersion(
          "hidden", 1, 2, "'int'", false, "'metadata':{'properties':{'__enc__':'true'}}");
      rest.produceConfig("a", "{'subject':'a','compatibilityPolicy':'LENIENT','normalize':true}");
      rest.produce("{'keytype':'MODE','subject':'b','magic':0}", "{'mode':'FORWARD'}");
      rest.produceVersion("kept", 1, 3, "'long'", false);
      rest.produce("{'subject':'kept','keytype':'SCHEMA','version':1}", "{");
      rest.produce("{'keytype':'GONE'}", "{}");
      rest.produce("{'keytype':'GONE'}", "");
      assertThat(rest.ok("GET /unsupported"))
          .startsWith("{'count':8,")
          .containsSubsequence(
              "associations",
              "no JSON",
              "schemaType",
              "[colour]",
              "encrypted",
              "config's compatibilityPolicy.",
              "FORWARD",
              "kept");

      rest.refused(42205, "DELETE /unsupported/0");
      rest.takeOver();
      rest.ok("PUT /mode/c", "{'mode':'IMPORT'}");
      rest.refused(42205, "POST /subjects/c/versions", schema("'bytes'", "'id':20"));
      assertThat(rest.refused(42205, "DELETE /unsupported/5")).contains("PUT /config");
      rest.ok("PUT /config/a", "{'compatibilityPolicy':null}");
      rest.ok("PUT /mode/b", "{'mode':'READWRITE'}");
      for (int offset : List.of(0, 1, 2, 3, 4, 8)) {
        rest.ok("DELETE /unsupported/" + offset);
      }
      rest.cluster().kill(1);
      rest.cluster().startAll();
      assertThat(rest.ok("GET /unsupported")).isEqualTo(NONE);
      assertThat(rest.ok("GET /subjects")).isEqualTo("['hidden','kept','later']");
      assertThat(rest.register("d", "'bytes'")).isEqualTo(21);
    });
  }
}
