package io.barnabas.clusters.schemas;

import static io.barnabas.clusters.schemas.Rest.record;
import static io.barnabas.clusters.schemas.Rest.schema;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.clusters.fixtures.ClusterVersion;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.schemas.topic.SchemasTopic;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Contexts, each of which has its own subjects, IDs, config and mode. */
class ContextsTest {
  private static final String USES_R = "'references':[{'name':'R','subject':'r','version':1}]";

  @Test
  void anIdIsLookedUpInItsOwnContextAndNeverGivenOutAgain() {
    Rest.run(rest -> {
      rest.produceVersion("prices", 1, 1, "'int'", false);
      rest.produceVersion(":.eu:visits", 1, 1, "'long'", false);
      rest.produceVersion(":.eu:carts", 1, 2, "'bytes'", false);
      rest.produceVersion(":.us:carts", 1, 2, "'float'", false);
      assertThat(rest.ok("GET /schemas/ids/1/schema")).isEqualTo("'int'");
      assertThat(rest.ok("GET /schemas/ids/1/schema?subject=other")).isEqualTo("'int'");
      for (String subject : List.of(":.eu:visits", ":.eu:", "visits")) {
        assertThat(rest.ok("GET /schemas/ids/1/schema?subject=" + subject)).isEqualTo("'long'");
      }
      assertThat(rest.ok("GET /contexts/.us/schemas/ids/2/versions"))
          .isEqualTo("[{'subject':':.us:carts','version':1}]");
      assertThat(rest.asNewClient().ok("GET /schemas/ids/1?subject=visits"))
          .startsWith("{'subject':':.eu:visits','version':1,");
      rest.refused(40403, "GET /schemas/ids/2");
      rest.refused(40403, "GET /schemas/ids/1?subject=:.us:");
      assertThat(rest.refused(42208, "GET /schemas/ids/2?subject=carts")).contains(".eu, .us");

      assertThat(rest.takeOver()).isEqualTo("{'mode':'READWRITE'}");
      assertThat(rest.register("stock", "'bytes'")).isEqualTo(3);
      assertThat(rest.register(":.eu:stock", "'bytes'")).isEqualTo(2);
      rest.ok("PUT /contexts/asia/mode", "{'mode':'IMPORT'}");
      assertThat(rest.register(":.asia:stock", "'double'", "'id':3")).isEqualTo(3);
      assertThat(rest.ok("GET /schemas/ids/3/schema")).isEqualTo("'bytes'");
    });
  }

  @Test
  void aContextsIdIsNotTakenForTheDefaultOnesByALaggingBroker() {
    SimulatedCluster.run(
        1,
        3,
        Rest.ON,
        cluster -> {
          cluster.createTopic(
              Requests.topicOn(Rest.TOPIC, List.of(1), SchemasTopic.declaration().configs()));
          Rest rest = new Rest(cluster, 2);
          rest.register("prices", "'int'");
          rest.produceVersion(":.eu:visits", 1, 1, "'long'", false);
          assertThat(rest.ok("GET /schemas/ids/1/schema?subject=visits")).isEqualTo("'long'");
        });
  }

  @Test
  void pathsAndPrefixesNameContexts() {
    Rest.run(rest -> {
      rest.register("orders", "'int'");
      rest.ok("POST /contexts/eu/subjects/orders/versions", schema("'string'"));
      rest.register(":.eu.north:other", "'int'");
      assertThat(rest.ok("GET /contexts")).isEqualTo("['.','.eu','.eu.north']");
      assertThat(rest.ok("GET /subjects")).isEqualTo("['orders',':.eu.north:other',':.eu:orders']");
      assertThat(rest.ok("GET /subjects?subjectPrefix=:*:or"))
          .isEqualTo("['orders',':.eu:orders']");
      assertThat(rest.ok("GET /subjects?subjectPrefix=")).isEqualTo("['orders']");
      assertThat(rest.ok("GET /contexts/./subjects")).isEqualTo("['orders']");
      assertThat(rest.ok("GET /contexts/:.eu:/subjects")).isEqualTo("[':.eu:orders']");
      assertThat(rest.ok("GET /subjects/:.:orders/versions/1/schema")).isEqualTo("'int'");
      assertThat(rest.ok("GET /subjects/other/versions/1")).contains(":.eu.north:other");
      rest.refused(40401, "DELETE /subjects/other");
      rest.refused(42208, "POST /subjects/:.eu:/versions", schema("'int'"));
      rest.refused(42208, "POST /subjects/:.__GLOBAL:a/versions", schema("'int'"));
      rest.refused(400, "GET /contexts/a:b/subjects");

      rest.ok("DELETE /contexts/eu/subjects/orders");
      rest.refused(42211, "DELETE /contexts/eu");
      rest.ok("DELETE /subjects/:.eu:orders?permanent=true");
      rest.ok("DELETE /contexts/eu");
      rest.refused(40401, "DELETE /contexts/eu");
      assertThat(rest.ok("GET /contexts")).isEqualTo("['.','.eu.north']");
      assertThat(rest.records())
          .contains(
              "{'keytype':'CONTEXT','tenant':'default','context':'.eu','magic':0}"
                  + " {'tenant':'default','context':'.eu'}");
    });
  }

  @Test
  void aReferenceIsInTheContextOfItsSchema() {
    Rest.run(rest -> {
      rest.register("r", record("x"));
      rest.refused(42201, "POST /subjects/:.eu:a/versions", schema("['R']", USES_R));
      rest.register(":.eu:r", record("y"));
      rest.register("a", "['R']", USES_R);
      int id = rest.register(":.eu:a", "['R']", USES_R);
      assertThat(rest.ok("GET /subjects/:.eu:r/versions/1/referencedby")).isEqualTo("[" + id + "]");
      rest.refused(42206, "DELETE /subjects/:.eu:r");

      String version = rest.asNewClient().ok("GET /subjects/:.eu:a/versions/1");
      String guid = version.replaceFirst(".*'guid':'([^']*)'.*", "$1");
      assertThat(rest.asNewClient().ok("GET /schemas/guids/" + guid + "?format=resolved"))
          .contains("'subject':':.eu:a'", record("y"));
      assertThat(rest.ok("GET /schemas/guids/" + guid + "/ids"))
          .isEqualTo("[{'context':'.eu','id':" + id + "}]");
    });
  }

  @Test
  void settingsComeFromTheSubjectItsContextOrTheGlobalContext() {
    Rest.run(rest -> {
      rest.produceVersion("a", 1, 1, record("x"), false);
      rest.produceConfig(":.__GLOBAL:", "{'compatibilityLevel':'FULL_TRANSITIVE'}");
      rest.takeOver();
      rest.refused(409, "POST /subjects/a/versions", schema(record()));
      rest.ok("PUT /config", "{'compatibility':'NONE'}");
      rest.register("a", record());
      assertThat(rest.ok("GET /config/:.eu:a?defaultToGlobal=true")).contains("FULL_TRANSITIVE");
      rest.refused(40408, "GET /contexts/eu/config");
      rest.level(":.eu:", "FORWARD");
      assertThat(rest.ok("GET /config/:.eu:a?defaultToGlobal=true")).contains("FORWARD");

      rest.ok("PUT /mode/:.__GLOBAL:", "{'mode':'READONLY'}");
      rest.refused(42205, "POST /subjects/:.eu:a/versions", schema("'int'"));
      rest.ok("PUT /mode/:.eu:a", "{'mode':'READWRITE'}");
      rest.register(":.eu:a", "'int'");
      rest.ok("PUT /mode", "{'mode':'READONLY_OVERRIDE'}");
      rest.refused(42205, "DELETE /subjects/:.eu:a");
      rest.ok("DELETE /mode");
      rest.ok("DELETE /mode/:.eu:?recursive=true");
      assertThat(rest.ok("GET /mode/:.eu:a?defaultToGlobal=true")).isEqualTo("{'mode':'READONLY'}");
    });
  }

  @Test
  void aNewContextIsNoWayAroundTheRegistrysMode() {
    Rest.run(rest -> {
      rest.register(":.eu:a", "'int'");
      for (String mode : List.of("READONLY", "IMPORT")) {
        rest.ok("PUT /mode", "{'mode':'%s'}".formatted(mode));
        assertThat(rest.refused(42205, "POST /subjects/:.us:a/versions", schema("'int'")))
            .contains(mode, "PUT /mode/:.us:");
      }
      rest.register(":.eu:b", "'int'");
      rest.ok("PUT /mode/:.us:", "{'mode':'READWRITE'}");
      rest.register(":.us:a", "'int'");
    });
  }

  @Test
  void anAliasDoesNotHideTheIdsOfItsSubjectsOldRecords() {
    Rest.run(rest -> {
      rest.produceVersion("orders", 1, 1, "'int'", false);
      rest.produceVersion(":.eu:other", 1, 1, "'bytes'", false);
      rest.produceVersion(":.eu:orders", 1, 2, "'long'", false);
      rest.produceConfig("orders", "{'alias':':.eu:orders'}");
      assertThat(rest.ok("GET /schemas/ids/1/schema?subject=orders")).isEqualTo("'int'");
      assertThat(rest.ok("GET /schemas/ids/2/schema?subject=orders")).isEqualTo("'long'");
    });
  }

  @Test
  void whatOlderNodesWouldIgnoreIsReadButNotWrittenBeforeTheUpgradeIsFinalized() {
    Rest.run(rest -> {
      rest.produceVersion(":.eu:r", 1, 1, record("x"), false);
      ClusterVersion.LEVEL_3.applyTo(rest.cluster());
      rest.takeOver();
      assertThat(rest.register(":.eu:r", record("x"))).isEqualTo(1);
      assertThat(rest.refused(42205, "POST /subjects/:.eu:b/versions", schema("'int'")))
          .contains("barnabas.version 4");
      rest.refused(
          42205, "POST /subjects/a/versions", schema("['R']", USES_R.replace("'r'", "':.eu:r'")));
      rest.refused(42205, "PUT /mode/:.__GLOBAL:", "{'mode':'READONLY'}");
      rest.refused(42205, "PUT /config/a", "{'alias':'b'}");
      rest.ok("PUT /config/a", "{'compatibility':'FULL','validateFields':false}");
    });
  }
}
