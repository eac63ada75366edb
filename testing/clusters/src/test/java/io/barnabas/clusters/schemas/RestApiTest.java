package io.barnabas.clusters.schemas;

import static io.barnabas.clusters.schemas.Rest.record;
import static io.barnabas.clusters.schemas.Rest.schema;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.schemas.state.SchemaDeclarations;
import io.barnabas.schemas.topic.SchemasTopic;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules of the REST API, on one node. */
class RestApiTest {
  private static final String REGISTER = "POST /subjects/a/versions";

  /** Whether a level takes the fields after the versions (a, b) and (a?, b?). */
  private record Case(String level, String fields, boolean fits) {}

  private static final List<Case> CASES =
      List.of(
          new Case("NONE", "c", true),
          new Case("BACKWARD", "a c", false),
          new Case("BACKWARD", "a c?", true),
          new Case("FORWARD", "c", true),
          new Case("FORWARD_TRANSITIVE", "c", false),
          new Case("FORWARD_TRANSITIVE", "a b c", true),
          new Case("FULL", "c?", true),
          new Case("FULL", "c", false),
          new Case("FULL_TRANSITIVE", "c?", false),
          new Case("FULL_TRANSITIVE", "a b c?", true));

  @Test
  void aTrialAndARegistrationApplyTheSameLevel() {
    Rest.run(rest -> {
      for (Case each : CASES) {
        String subject = "s" + CASES.indexOf(each);
        rest.register(subject, record("a", "b"));
        rest.register(subject, record("a?", "b?"));
        rest.level(subject, each.level());
        String path = "/subjects/" + subject + "/versions";
        String body = schema(record(each.fields().split(" ", -1)));
        assertThat(rest.ok("POST /compatibility" + path, body))
            .as("%s", each)
            .isEqualTo("{'is_compatible':" + each.fits() + "}");
        assertThat(rest.send("POST " + path, body).status()).isEqualTo(each.fits() ? 200 : 409);
      }
    });
  }

  @Test
  void aRefusalNamesTheFieldTheRuleAndTheRemedy() {
    Rest.run(rest -> {
      rest.register("a", record("x"));
      assertThat(rest.refused(409, REGISTER, schema(record("x", "price"))))
          .contains(
              "BACKWARD", "version 1", "price", "READER_FIELD_MISSING_DEFAULT_VALUE", "default");
      assertThat(rest.refused(422, REGISTER, "{'schema':1}")).contains("schema must be a string");
      assertThat(rest.refused(42201, REGISTER, schema("'int'", "'schemaType':'XML'")))
          .contains("schemaType");
      assertThat(rest.refused(422, "PUT /config", "{'aliasForDeks':'b'}")).contains("aliasForDeks");
      assertThat(
              rest.ok("POST /compatibility/subjects/a/versions?verbose=true", schema("'nothing'")))
          .startsWith("{'is_compatible':false,'messages':['")
          .contains("nothing");
      rest.refused(42201, "POST /compatibility/subjects/a/versions", schema("'nothing'"));
      rest.refused(42201, REGISTER, schema("{'type':'nothing'}"));
      rest.refused(40403, "POST /subjects/a", schema("{'type':'nothing'}"));
      String ofAvro = "'references':[{'name':'R','subject':'a','version':1}]";
      assertThat(
              rest.refused(
                  42201, "POST /subjects/j/versions", schema("{}", "'schemaType':'JSON'", ofAvro)))
          .contains("AVRO");
      rest.refused(40409, "GET /mode/unknown");
      assertThat(rest.ok("GET /subjects?limit=0")).isEqualTo("[]");
      rest.refused(42203, "PUT /config", "{'compatibilityLevel':'FULL'}");
      rest.refused(42203, "PUT /config", "{'compatibility':'SIDEWAYS'}");
      rest.refused(42208, "PUT /config//", "{'compatibility':'NONE'}");
      rest.refused(413, REGISTER, " ".repeat(3 << 20));
      rest.with("Content-Type: text/plain").refused(415, REGISTER, schema("'int'"));
      Rest byName = new Rest(rest.cluster(), 1, List.of("Host: registry.example.org"));
      byName.ok("GET /subjects");
      byName.with("Accept-Language: en").refused(421, "GET /subjects");
      rest.with("Origin: http://example.org").refused(40301, "DELETE /subjects/a");
    });
  }

  @Test
  void deletionTakesTwoStepsAndSparesWhatIsReferenced() {
    Rest.run(rest -> {
      rest.register("r", record("x"));
      rest.level("r", "NONE");
      int id =
          rest.register(
              "a%2Fb+c", "['null','R']", "'references':[{'name':'R','subject':'r','version':1}]");
      assertThat(rest.ok("GET /subjects/r/versions/1/referencedby")).isEqualTo("[" + id + "]");
      assertThat(rest.refused(42206, "DELETE /subjects/r")).contains("a/b+c");
      rest.refused(40405, "DELETE /subjects/a%2Fb+c?permanent=true");
      rest.ok("DELETE /subjects/a%2Fb+c");
      rest.refused(40404, "DELETE /subjects/a%2Fb+c");
      assertThat(rest.ok("GET /schemas/ids/" + id)).contains("'name':'R'");

      rest.refused(40407, "DELETE /subjects/r/versions/1?permanent=true");
      rest.ok("DELETE /subjects/r/versions/1");
      rest.refused(40406, "DELETE /subjects/r/versions/1");
      rest.refused(42206, "DELETE /subjects/r/versions/1?permanent=true");
      rest.refused(
          42201,
          REGISTER,
          schema("['R']", "'references':[{'name':'R','subject':'r','version':1}]"));
      assertThat(rest.ok("GET /subjects?deleted=true&offset=1&limit=1")).isEqualTo("['r']");
    });
  }

  @Test
  void aSubjectKeepsItsLevelUntilItIsDeletedPermanently() {
    Rest.run(rest -> {
      for (String deletion : List.of("DELETE /subjects/a", "DELETE /subjects/a/versions/1")) {
        rest.register("a", "'int'");
        rest.level("a", "FULL_TRANSITIVE");
        rest.ok(deletion);
        assertThat(rest.ok("GET /config/a")).contains("FULL_TRANSITIVE");
        rest.ok(deletion + "?permanent=true");
        rest.refused(40408, "GET /config/a");
      }
    });
  }

  @Test
  void aGeneratedClassFindsTheVersionWhoseReferencesItInlines() {
    String inlined = "['null'," + record("x") + "]";
    Rest.run(rest -> {
      rest.register("r", record("x"));
      int id =
          rest.register(
              "a", "['null','R']", "'references':[{'name':'R','subject':'r','version':1}]");
      assertThat(rest.ok("POST /subjects/a", schema(inlined))).contains("'version':1,");
      assertThat(rest.register("a", inlined)).isEqualTo(id);
      rest.refused(40403, "POST /subjects/a", schema("['null'," + record("y") + "]"));
      assertThat(rest.ok("GET /schemas/ids/" + id + "/schema?format=resolved")).isEqualTo(inlined);
    });
  }

  @Test
  void anInvalidNameNeedsTheSwitchUnlessTheSubjectHasIt() {
    String named = "{'type':'enum','name':'E','namespace':'%s','symbols':[%s]}";
    Rest.run(rest -> {
      rest.produceVersion("a", 1, 1, named.formatted("shop-db", "'A'"), false);
      rest.takeOver();
      rest.register("a", named.formatted("shop-db", "'A','B'"));
      String other = schema(named.formatted("my-server", "'A'"));
      rest.refused(42201, "POST /subjects/b/versions", other);
      rest.ok("PUT /config/b", "{'validateNewSchemas':false}");
      rest.ok("POST /subjects/b/versions", other);
    });
  }

  @Test
  void toolsCanIdentifyTheRegistryAndResetItsMode() {
    Rest.run(rest -> {
      assertThat(rest.ok("GET /v1/metadata/id"))
          .contains("'kafka-cluster':'" + rest.cluster().newest().clusterId() + "'");
      assertThat(rest.ok("GET /v1/metadata/version")).contains("'version':", "'commitId':");
      rest.ok("PUT /mode", "{'mode':'READONLY'}");
      assertThat(rest.ok("DELETE /mode")).isEqualTo("{'mode':'READONLY'}");
      assertThat(rest.ok("DELETE /mode")).isEqualTo("{'mode':'READWRITE'}");
    });
  }

  @Test
  void anImportKeepsIdsAndVersionsButChangesNone() {
    Rest.run(rest -> {
      rest.register("b", "'int'");
      rest.refused(42205, REGISTER, schema("'long'", "'id':50"));
      rest.refused(42205, "PUT /mode", "{'mode':'IMPORT'}");
      rest.ok("PUT /mode?force=true", "{'mode':'IMPORT'}");
      rest.refused(42205, REGISTER, schema("'long'"));
      for (int twice = 0; twice < 2; twice++) {
        assertThat(rest.register("a", "'long'", "'id':50,'version':4")).isEqualTo(50);
        assertThat(rest.register("a", "'string'", "'id':40,'version':2")).isEqualTo(40);
      }
      assertThat(rest.refused(42205, REGISTER, schema("'bytes'", "'id':1")))
          .contains("never changes");
      rest.refused(42205, REGISTER, schema("'bytes'", "'id':2147483647"));
      rest.refused(42205, REGISTER, schema("'bytes'", "'id':60,'version':4"));
      assertThat(rest.ok("GET /subjects/a/versions")).isEqualTo("[2,4]");

      rest.ok("PUT /mode", "{'mode':'READONLY'}");
      rest.refused(42205, "DELETE /subjects/a");
      assertThat(rest.register("a", "'long'")).isEqualTo(50);
      rest.ok("PUT /mode/c", "{'mode':'READWRITE'}");
      assertThat(rest.register("c", "'bytes'")).isEqualTo(51);
    });
  }

  @Test
  void aGuidIsTheMd5OfItsSchema() {
    Rest.run(rest -> {
      String guid = "ef524ea1-b91e-7317-3d93-8ade36c1db32";
      assertThat(rest.asNewClient().ok(REGISTER, schema("'int'")))
          .isEqualTo("{'id':1,'version':1,'guid':'" + guid + "'}");
      assertThat(rest.ok("GET /schemas/guids/" + guid)).isEqualTo("{'schema':''int''}");
      rest.refused(40403, "GET /schemas/guids/none");
    });
  }

  @Test
  void aSchemaOfTheLargestSizeIsForwardedToTheLeader() {
    String quotes =
        "{\"type\":\"fixed\",\"name\":\"F\",\"size\":1,\"doc\":\"%s\"}"
            .formatted("\\\"".repeat(100_000));
    SimulatedCluster.run(
        1,
        3,
        Rest.ON,
        cluster -> {
          cluster.createTopic(
              Requests.topicOn(Rest.TOPIC, List.of(1), SchemasTopic.declaration().configs()));
          assertThat(new Rest(cluster, 2).register("a", quotes)).isEqualTo(1);
          assertThat(new Rest(cluster, 3).send("GET /schemas/ids/1/schema", "").body())
              .hasSameSizeAs(quotes);
        });
  }

  @Test
  void recordsHaveConfluentsKeys() {
    Rest.run(rest -> {
      rest.register("a", "'int'");
      rest.ok("PUT /config", "{'compatibility':'FULL'}");
      rest.ok("PUT /mode/a", "{'mode':'READWRITE'}");
      rest.ok("DELETE /subjects/a");
      rest.ok("DELETE /subjects/a?permanent=true");
      String key = "{'keytype':'SCHEMA','subject':'a','version':1,'magic':1} ";
      assertThat(rest.records())
          .filteredOn(each -> !each.startsWith("{'keytype':'NOOP','magic':0} "))
          .map(each -> each.replaceFirst("'guid':'[^']*',", ""))
          .containsExactly(
              key + "{'subject':'a','version':1,'id':1,'schema':'\\'int\\'','deleted':false}",
              "{'keytype':'CONFIG','subject':null,'magic':0} {'compatibilityLevel':'FULL'}",
              "{'keytype':'MODE','subject':'a','magic':0} {'subject':'a','mode':'READWRITE'}",
              "{'keytype':'DELETE_SUBJECT','subject':'a','magic':0}"
                  + " {'subject':'a','version':1}",
              key + "null",
              "{'keytype':'MODE','subject':'a','magic':0} null");
    });
  }

  @Test
  void aFullHeapRefusesNewSchemasUntilOthersAreDeleted() {
    String large = "{'type':'fixed','name':'F','size':1,'doc':'%s'}";
    Rest.run(rest -> {
      rest.cluster().kill(1);
      rest.cluster()
          .world()
          .machine("n1")
          .resizeHeap(Heaps.bytesFor(SchemaDeclarations.STORED_SCHEMAS, 300_000));
      rest.cluster().startAll();
      rest.register("a", large.formatted("a".repeat(100_000)));
      rest.register("b", large.formatted("b".repeat(100_000)));
      String third = schema(large.formatted("c".repeat(100_000)));
      assertThat(rest.refused(42205, "POST /subjects/c/versions", third)).contains("heap");
      rest.ok("DELETE /subjects/a");
      rest.ok("DELETE /subjects/a?permanent=true");
      rest.ok("POST /subjects/c/versions", third);
    });
  }
}
