package io.barnabas.clusters.schemas;

import static io.barnabas.clusters.schemas.Rest.record;
import static io.barnabas.clusters.schemas.Rest.schema;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.clusters.fixtures.ClusterVersion;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.schemas.topic.SchemasTopic;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Metadata, rules, and the configs that concern them. */
class DataContractsTest {
  private static final String REGISTER = "POST /subjects/a/versions";
  private static final String ENCRYPT = "{'domainRules':[{'name':'hide','type':'ENCRYPT'}]}";

  private static String major(int number) {
    return "'metadata':{'properties':{'major':'%s'}}".formatted(number);
  }

  @Test
  void aRegistrationReturnsTheRulesThatItsVersionHas() {
    Rest.run(rest -> {
      rest.register("a", record("x"), "'ruleSet':" + ENCRYPT);
      for (String text : List.of(record("x"), record("x", "y?"))) {
        assertThat(rest.ok(REGISTER, schema(text))).contains("'type':'ENCRYPT'", "'schema':");
      }
      assertThat(rest.refused(422, REGISTER, schema(record("x"), "'schemaTagsToAdd':[{}]")))
          .contains("schemaTagsToAdd");
    });
  }

  @Test
  void rulesThatNoClientCouldExecuteAreRefused() {
    Rest.run(rest -> {
      for (String rules :
          List.of(
              "{'domainRules':[{'name':'a'}]}",
              "{'domainRules':[{'name':'1a','type':'CEL'}]}",
              "{'domainRules':[{'name':'a','type':'CEL'},{'name':'a','type':'CEL'}]}",
              "{'domainRules':[{'name':'a','type':'CEL','mode':'READ','onFailure':'NONE,DLQ'}]}",
              "{'migrationRules':[{'name':'a','type':'CEL'}]}")) {
        rest.refused(42210, REGISTER, schema("'int'", "'ruleSet':" + rules));
        rest.refused(42210, "PUT /config", "{'defaultRuleSet':" + rules + "}");
      }
    });
  }

  @Test
  void rulesAndReferencesThatAnEarlierReleaseHasTakenPassInTheirSubject() {
    String rules = "'ruleSet':{'domainRules':[{'name':'check age','type':'CEL'}]}";
    String json = "'schemaType':'JSON','references':[{'name':'s','subject':'s','version':1}]";
    Rest.run(rest -> {
      rest.produceVersion("a", 1, 1, "'int'", false, rules);
      rest.produceVersion("s", 1, 2, "{'type':'string'}", false);
      rest.produceVersion("j", 1, 3, "{'$ref':'s'}", false, json);
      rest.takeOver();
      rest.register("a", "'long'", rules);
      rest.register("j", "{'$ref':'s','title':'J'}", json);

      rest.refused(42210, "POST /subjects/b/versions", schema("'int'", rules));
      rest.refused(42201, "POST /subjects/k/versions", schema("{'$ref':'s'}", json));
      rest.ok("PUT /config", "{'validateNewSchemas':false}");
      rest.register("b", "'int'", rules);
      rest.register("k", "{'$ref':'s'}", json);
    });
  }

  @Test
  void defaultsAndOverridesSurroundAVersionsOwnContract() {
    Rest.run(rest -> {
      rest.produceVersion("a", 1, 1, "'int'", false);
      rest.produce(
          "{'keytype':'CONFIG','subject':null,'magic':0}", "{'overrideRuleSet':" + ENCRYPT + "}");
      rest.takeOver();
      rest.ok(
          "PUT /config/a",
          "{'defaultMetadata':{'properties':{'owner':'ann','tier':'1'}},"
              + "'overrideMetadata':{'properties':{'region':'eu'}}}");
      assertThat(rest.ok("POST /subjects/a", schema("'int'"))).contains("'version':1,");
      for (int twice = 0; twice < 2; twice++) {
        assertThat(rest.ok(REGISTER, schema("'int'"))).contains("'version':2,", "ENCRYPT", "ann");
      }
      assertThat(rest.ok("POST /subjects/a", schema("'int'"))).contains("'version':2,");

      String own =
          schema(
              "'long'",
              "'metadata':{'properties':{'owner':'bob','region':'us'}}",
              "'ruleSet':{'domainRules':[{'name':'hide','type':'OFF'},{'name':'b','type':'CEL'}]}");
      for (int twice = 0; twice < 2; twice++) {
        assertThat(rest.ok(REGISTER, own))
            .contains("'version':3,", "{'owner':'bob','region':'eu','tier':'1'}")
            .containsSubsequence("CEL", "ENCRYPT")
            .doesNotContain("OFF");
      }
      assertThat(rest.ok("GET /config/a")).contains("ann").doesNotContain("ENCRYPT");
      assertThat(rest.ok("GET /config/a?defaultToGlobal=true")).contains("ann", "ENCRYPT");
      rest.ok("PUT /config/a", "{'defaultMetadata':null}");
      assertThat(rest.ok("GET /config/a")).contains("region").doesNotContain("ann");
    });
  }

  @Test
  void metadataIsComparedByMeaningChangedAloneAndLookedUp() {
    Rest.run(rest -> {
      rest.refused(42201, REGISTER, "{" + major(1) + "}");
      int first = rest.register("a", "{}", "'schemaType':'JSON'", major(1));
      String spelled = "'metadata':{'tags':{},'sensitive':null,'properties':{'major':1}}";
      assertThat(rest.register("a", "{}", "'schemaType':'JSON'", spelled)).isEqualTo(first);
      assertThat(rest.register("b", "{}", "'schemaType':'JSON'", spelled)).isEqualTo(first);
      assertThat(rest.ok(REGISTER, "{'metadata':{'properties':{'major':'2','owner':'ann'}}}"))
          .contains("'version':2,", "'schemaType':'JSON'");

      String lookUp = "GET /subjects/a/metadata?key=major&value=";
      assertThat(rest.ok(lookUp + "1")).contains("'version':1,");
      assertThat(rest.ok(lookUp + "2&key=owner&value=ann")).contains("'version':2,");
      rest.refused(40403, lookUp + "1&key=owner&value=ann");
      rest.refused(400, lookUp + "1&key=owner");
      rest.ok("DELETE /subjects/a/versions/1");
      rest.refused(40403, lookUp + "1");
      rest.ok(lookUp + "1&deleted=true");
    });
  }

  @Test
  void theVersionPropertyFollowsTheVersion() {
    String property = "'metadata':{'properties':{'confluent:version':'%s'}}";
    Rest.run(rest -> {
      rest.register("a", "'int'", property.formatted(1));
      for (int twice = 0; twice < 2; twice++) {
        assertThat(rest.ok(REGISTER, schema("'int'", property.formatted(2))))
            .contains("'version':2,");
      }
      assertThat(rest.ok("POST /subjects/a", schema("'int'", property.formatted(1))))
          .contains("'version':1,");
      assertThat(rest.ok(REGISTER, schema("'long'"))).contains(property.formatted(3));
    });
  }

  @Test
  void onlyVersionsOfOneGroupAreCompared() {
    Rest.run(rest -> {
      rest.ok("PUT /config/a", "{'compatibilityGroup':'major'}");
      rest.register("a", "'int'", major(1));
      rest.refused(409, REGISTER, schema("'string'"));
      assertThat(rest.ok("POST /compatibility/subjects/a/versions", schema("'string'")))
          .contains("false");
      rest.register("a", "'string'", major(2));
      rest.register("a", "'long'", major(1));
      assertThat(rest.refused(409, REGISTER, schema("'double'", major(2)))).contains("version 2");
    });
  }

  @Test
  void reservedFieldsStayUnusedAndReserved() {
    String reserved = "'metadata':{'properties':{'confluent:reserved':'%s'}}";
    Rest.run(rest -> {
      rest.register("b", record("x"), reserved.formatted("x"));
      rest.ok("PUT /config", "{'compatibility':'NONE','validateFields':true}");
      rest.register("a", record("x"), reserved.formatted("y, z"));
      assertThat(rest.refused(409, REGISTER, schema(record("z")))).contains("reserved field z");
      assertThat(rest.refused(409, REGISTER, schema(record("x"), reserved.formatted("z"))))
          .contains("reserved field y");
    });
  }

  @Test
  void anAliasStandsForItsTargetOnAnyBroker() {
    SimulatedCluster.run(
        1,
        3,
        Rest.ON,
        cluster -> {
          cluster.createTopic(
              Requests.topicOn(Rest.TOPIC, List.of(1), SchemasTopic.declaration().configs()));
          Rest rest = new Rest(cluster, 2);
          rest.register(":.eu:a%2Fb", "'int'");
          rest.ok("PUT /config/:.eu:copy", "{'alias':'a/b'}");
          rest.ok("PUT /config/:.eu:second", "{'alias':'copy'}");
          rest.ok("POST /contexts/eu/subjects/copy/versions?normalize=true", schema("'long'"));
          assertThat(rest.ok("GET /subjects")).isEqualTo("[':.eu:a/b']");
          assertThat(rest.ok("GET /subjects/:.eu:copy/versions")).isEqualTo("[1,2]");
          rest.refused(40401, "GET /subjects/:.eu:second/versions");
          rest.ok("PUT /config/:.eu:copy", "{'alias':''}");
          rest.refused(40401, "GET /subjects/:.eu:copy/versions");

          rest.register("r", record("x"));
          rest.register("a", "['R']", "'references':[{'name':'R','subject':'r','version':1}]");
          rest.refused(42206, "PUT /config/r", "{'alias':'a'}");
          rest.refused(42208, "PUT /config", "{'alias':'a'}");

          rest.register("hidden", record("y"));
          rest.ok("PUT /config/hidden", "{'alias':'r'}");
          String toAlias = "'references':[{'name':'R','subject':'hidden','version':1}]";
          assertThat(rest.refused(42201, "POST /subjects/b/versions", schema("['R']", toAlias)))
              .contains("alias");
        });
  }

  @Test
  void theGuidsOfConfluentAndOfEarlierReleasesAllResolve() {
    String metadata = "{'properties':{'owner':'ann'},'tags':{'x':['PII','A']}}";
    String contract = "'metadata':" + metadata + ",'ruleSet':" + ENCRYPT;
    Rest.run(rest -> {
      String ofConfluent = md5("'int'\1xAPIIownerann\1hideTRANSFORMWRITEREADENCRYPT");
      String earlier = md5("'int'" + metadata + ENCRYPT);
      String stored = "00000000-0000-0000-0000-000000000001";
      rest.produceVersion("a", 1, 1, "'int'", false, contract);
      rest.produceVersion("b", 1, 2, "'long'", false, contract, "'md5':'AAAAAAAAAAAAAAAAAAAAAQ=='");
      // An earlier release has rewritten this record with the GUID that it computed.
      String rewritten = md5("'bytes'{}");
      rest.produceVersion("c", 1, 3, "'bytes'", true, "'metadata':{},'guid':'" + rewritten + "'");
      rest.takeOver();
      assertThat(rest.asNewClient().ok("GET /schemas/ids/1")).contains(ofConfluent);
      assertThat(rest.asNewClient().ok("GET /schemas/ids/2")).contains(stored);
      assertThat(rest.register("d", "'int'", contract)).isEqualTo(1);
      assertThat(rest.asNewClient().ok("POST /subjects/e/versions", schema("'int'", major(1))))
          .contains(md5("'int'\1major1"));
      for (String guid : List.of(ofConfluent, earlier, stored, rewritten, md5("'bytes'\1"))) {
        rest.ok("GET /schemas/guids/" + guid);
      }
      rest.ok("DELETE /subjects/a/versions/1");
      assertThat(rest.records().reversed().get(1)).contains(contract).doesNotContain("guid");
    });
  }

  @Test
  void untilTheUpgradeIsFinalizedClientsGetTheGuidThatOlderNodesResolve() {
    Rest.run(rest -> {
      rest.produceVersion("a", 1, 1, "'int'", false, major(1));
      ClusterVersion.LEVEL_3.applyTo(rest.cluster());
      rest.takeOver();
      String earlier = md5("'int'{'properties':{'major':'1'}}");
      Rest client = rest.asNewClient();
      assertThat(client.ok("GET /schemas/ids/1")).contains(earlier);
      assertThat(client.ok("GET /subjects/a/versions/1")).contains(earlier);
      assertThat(client.ok("POST /subjects/b/versions", schema("'int'", major(1))))
          .contains(earlier);
      assertThat(rest.records().reversed().get(1)).contains(earlier);
      rest.ok("GET /schemas/guids/" + md5("'int'\1major1"));
    });
  }

  private static String md5(String text) throws NoSuchAlgorithmException {
    BigInteger hash =
        new BigInteger(MessageDigest.getInstance("MD5").digest(Rest.json(text).getBytes(UTF_8)));
    return new UUID(hash.shiftRight(Long.SIZE).longValue(), hash.longValue()).toString();
  }
}
