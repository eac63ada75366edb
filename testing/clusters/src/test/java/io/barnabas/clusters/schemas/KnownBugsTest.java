package io.barnabas.clusters.schemas;

import static io.barnabas.clusters.schemas.Rest.record;
import static io.barnabas.clusters.schemas.Rest.schema;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Twelve situations in which other registries have broken real clients. */
class KnownBugsTest {
  private static final String PROTOBUF = "'schemaType':'PROTOBUF'";

  @Test
  void anUnknownPathGetsTheUsualErrorAndCreatesNoTopic() {
    Rest.run(rest -> {
      rest.refused(404, "GET /associations/resources/-/orders?resourceType=topic");
      rest.refused(405, "DELETE /subjects");
      assertThat(rest.ok("GET /subjects")).isEqualTo("[]");
      assertThat(rest.cluster().newest().topicByName(Rest.TOPIC)).isEmpty();
    });
  }

  @Test
  void metadataAndRulesAreTakenKeptAndInherited() {
    String rules = "'ruleSet':{'domainRules':[{'name':'mask','type':'CEL'}]}";
    Rest.run(rest -> {
      int plain = rest.register("a", record("x"), "'metadata':null", "'ruleSet':null", "'later':1");
      int withRules =
          rest.register("b", record("x"), "'metadata':{'properties':{'owner':'ann'}}", rules);
      assertThat(withRules).isNotEqualTo(plain);
      assertThat(rest.register("b", record("x"))).isEqualTo(withRules);
      rest.register("b", record("x", "y?"));
      assertThat(rest.ok("GET /subjects/b/versions/2")).contains("'name':'mask'", "'owner':'ann'");
    });
  }

  @Test
  void oldClientsGetNoFieldThatTheyDoNotKnow() {
    Rest.run(rest -> {
      assertThat(rest.ok("POST /subjects/a/versions", schema("'int'"))).isEqualTo("{'id':1}");
      assertThat(rest.ok("GET /schemas/ids/1")).isEqualTo("{'schema':''int''}");
      assertThat(rest.ok("GET /subjects/a/versions/1"))
          .isEqualTo("{'subject':'a','version':1,'id':1,'schema':''int''}");
      assertThat(rest.ok("GET /config")).isEqualTo("{'compatibilityLevel':'BACKWARD'}");
      assertThat(rest.ok("POST /compatibility/subjects/a/versions/1", schema("'long'")))
          .isEqualTo("{'is_compatible':true}");
      rest.refused(40403, "GET /schemas/ids/2");
    });
  }

  @Test
  void eachResponseWithASchemaNamesItsType() {
    Rest.run(rest -> {
      String type = "'schemaType':'JSON'";
      rest.register("a", "{'type':'string'}", type);
      for (String path : List.of("/schemas/ids/1", "/subjects/a/versions/latest", "/schemas")) {
        assertThat(rest.ok("GET " + path)).contains(type);
      }
      assertThat(rest.ok("POST /subjects/a", schema("{'type':'string'}", type))).contains(type);
      rest.register("b", "'int'");
      assertThat(rest.asNewClient().ok("GET /schemas/ids/2")).contains("'schemaType':'AVRO'");
    });
  }

  @Test
  void avroIsStoredInItsShortestForm() {
    String nested =
        "{'type':'record','name':'A','namespace':'n','fields':["
            + "{'name':'b','type':{'type':'fixed','name':'B',%s'size':1}}]}";
    Rest.run(rest -> {
      rest.register("a", "{'type': 'string'}");
      assertThat(rest.ok("GET /subjects/a/versions/1/schema")).isEqualTo("'string'");
      assertThat(rest.register("b", nested.formatted("'namespace':'n',")))
          .isEqualTo(rest.register("c", nested.formatted("")));
    });
  }

  @Test
  void theSameSchemaIsOneVersionHoweverItIsSpelled() {
    String spelled =
        "{ 'fields': [{'type':{'type':'int'},'name':'x'}], 'name':'R', 'type':'record' }";
    Rest.run(rest -> {
      int id = rest.register("a", record("x"));
      rest.register("a", record("x", "y?"));
      assertThat(rest.register("a", spelled)).isEqualTo(id);
      assertThat(rest.ok("POST /subjects/a", schema(spelled))).contains("'version':1,");
      assertThat(rest.ok("POST /subjects/a?normalize=true", schema(spelled)))
          .contains("'version':1,");
      assertThat(rest.ok("GET /subjects/a/versions")).isEqualTo("[1,2]");
      assertThat(rest.register("b", spelled)).isEqualTo(id);
    });
  }

  @Test
  void protobufIsTheSameAsTextAndAsDescriptor() {
    String text = "syntax = 'proto3'; package p; message A { B b = 1; } message B { int64 n = 1; }";
    Rest.run(rest -> {
      int id = rest.register("a", text, PROTOBUF);
      String descriptor = rest.ok("GET /subjects/a/versions/1/schema?format=serialized");
      assertThat(descriptor).isBase64();
      assertThat(rest.register("a", descriptor, PROTOBUF)).isEqualTo(id);
      rest.register("b", descriptor, PROTOBUF);
      assertThat(rest.ok("GET /subjects/b/versions/1/schema"))
          .contains("message A {", "int64 n = 1;");
      assertThat(rest.ok("POST /subjects/b", schema(text, PROTOBUF))).contains("'version':1,");
    });
  }

  @Test
  void builtInImportsNeedNoReferences() {
    String text = "syntax = 'proto3'; import '%s'; message A { %s t = 1; }";
    Rest.run(rest -> {
      rest.register(
          "a",
          text.formatted("google/protobuf/timestamp.proto", "google.protobuf.Timestamp"),
          PROTOBUF);
      rest.register("b", text.formatted("google/type/date.proto", "google.type.Date"), PROTOBUF);
      rest.register(
          "c", text.formatted("confluent/type/decimal.proto", "confluent.type.Decimal"), PROTOBUF);
      assertThat(
              rest.refused(
                  42201,
                  "POST /subjects/d/versions",
                  schema(text.formatted("own.proto", "Own"), PROTOBUF)))
          .contains("own.proto");
    });
  }

  @Test
  void minusOneIsTheLatestVersion() {
    Rest.run(rest -> {
      rest.register("a", record("x"));
      rest.register("a", record("x", "y?"));
      assertThat(rest.ok("GET /subjects/a/versions/-1")).contains("'version':2,");
      rest.register("b", "['null','R']", "'references':[{'name':'R','subject':'a','version':-1}]");
      assertThat(rest.ok("GET /subjects/b/versions/1")).contains("'subject':'a','version':2}");
      rest.refused(42202, "GET /subjects/a/versions/-2");
      assertThat(rest.ok("DELETE /subjects/b/versions/-1")).isEqualTo("1");
    });
  }

  @Test
  void aDeletedSchemaCanBeRegisteredAgain() {
    Rest.run(rest -> {
      int id = rest.register("a", "'int'");
      rest.ok("DELETE /subjects/a/versions/1");
      rest.refused(40401, "POST /subjects/a", schema("'int'"));
      assertThat(rest.ok("POST /subjects/a?deleted=true", schema("'int'")))
          .contains("'version':1,");
      assertThat(rest.register("a", "'int'")).isEqualTo(id);
      assertThat(rest.ok("DELETE /subjects/a")).isEqualTo("[2]");
      assertThat(rest.ok("DELETE /subjects/a?permanent=true")).isEqualTo("[1,2]");
      rest.refused(40403, "GET /schemas/ids/" + id);
      assertThat(rest.register("a", "'int'")).isEqualTo(id + 1);
      assertThat(rest.ok("GET /subjects/a/versions")).isEqualTo("[1]");
    });
  }

  @Test
  void aVersionOfWhichOnlyTheSoftDeleteIsLeftIsLoaded() {
    Rest.run(rest -> {
      rest.produceVersion("a", 3, 7, "'int'", true);
      assertThat(rest.ok("GET /schemas/ids/7")).isEqualTo("{'schema':''int''}");
      assertThat(rest.ok("GET /subjects")).isEqualTo("[]");
      assertThat(rest.ok("GET /subjects/a/versions?deleted=true")).isEqualTo("[3]");
    });
  }

  @Test
  void aChangedReferenceIsANewVersionAndTrialsAreTransitive() {
    String reference = "'references':[{'name':'R','subject':'r','version':%s}]";
    Rest.run(rest -> {
      rest.register("r", record("x"));
      rest.register("r", record("x", "y?"));
      int first = rest.register("a", "['null','R']", reference.formatted(1));
      assertThat(rest.register("a", "['null','R']", reference.formatted(2))).isNotEqualTo(first);

      String trial = "POST /compatibility/subjects/r/versions/latest?verbose=true";
      assertThat(rest.ok(trial, schema(record("x", "y")))).startsWith("{'is_compatible':true");
      rest.level("r", "BACKWARD_TRANSITIVE");
      assertThat(rest.ok(trial, schema(record("x", "y"))))
          .startsWith("{'is_compatible':false")
          .contains("version 1");
    });
  }
}
