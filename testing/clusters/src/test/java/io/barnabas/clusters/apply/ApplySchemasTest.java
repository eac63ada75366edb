package io.barnabas.clusters.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.apply.Drift;
import io.barnabas.admin.apply.Plan;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What applying a file does to the subjects of the schema registry. */
@Tag("slow")
class ApplySchemasTest {
  private static final String REQUIRED = ", {name: note, type: string}";

  /** A file with a new topic, and an Avro schema with these further fields. */
  private static String order(String level, String topic, String fields) {
    String schema = "{type: record, name: Order, fields: [{name: id, type: long}" + fields + "]}";
    return "topics: {%s: }\nschemas:\n  s: {type: avro, compatibility: %s, schema: '%s'}"
        .formatted(topic, level, schema.replaceAll("\\w+", "\"$0\""));
  }

  private static String payment(String moneyFields) {
    return """
    schemas:
      payment:
        type: protobuf
        references: [{name: money.proto, subject: money}]
        schema: 'syntax = "proto3"; import "money.proto"; message Payment { Money amount = 1; }'
      money:
        type: protobuf
        schema: 'syntax = "proto3"; message Money { %s }'
    """
        .formatted(moneyFields);
  }

  @Test
  void anIncompatibleSchemaPreventsEveryChange() {
    ApplyRun.run(
        1,
        1,
        run -> {
          run.apply(order("BACKWARD", "a", ""));
          assertThat(run.refusal(order("BACKWARD", "b", REQUIRED)))
              .startsWith("f:3: schemas > s: The schema cannot be registered. Against version 1")
              .contains("note");
          assertThat(run.refusal(order("BACKWARD", "b", ", {name: x, type: lung}")))
              .contains("lung");
        });
  }

  @Test
  void aSchemaIsCheckedUnderTheLevelThatTheFileSets() {
    ApplyRun.run(
        2,
        1,
        run -> {
          run.apply(order("NONE", "a", ""));
          assertThat(run.refusal(order("FULL", "b", REQUIRED))).contains("Against version 1");
          run.apply(order("BACKWARD", "a", ""));
          assertThat(run.apply(order("FORWARD", "a", REQUIRED)))
              .containsSubsequence("  compatibility: BACKWARD -> FORWARD", "  after version 1:")
              .anyMatch(line -> line.matches(" +\\+ .*note.*"));
          String optional = REQUIRED + ", {name: more, type: string, default: x}";
          assertThat(run.refusal(order("FULL_TRANSITIVE", "a", optional)))
              .contains("Against version 1");
          assertThat(run.withPlan(order("FORWARD", "a", ""), Plan::drift))
              .extracting(Drift::sentence)
              .containsExactly("The file has version 1 of s, but version 2 is the latest.");
        });
  }

  @Test
  void referencesAreRegisteredFirstAndDeletedLast() {
    ApplyRun.run(
        3,
        1,
        run -> {
          assertThat(run.apply(payment("int64 cents = 1;")))
              .containsSubsequence("Register a schema for money", "Register a schema for payment");
          assertThat(run.apply(payment("int64 cents = 1; string currency = 2;")))
              .contains("Register a schema for payment", "  refers to the new version of money");
          assertThat(run.apply(run.export())).isEmpty();
          assertThat(run.refusal(payment("").replace("Money {", "Coin {")))
              .contains("schemas > money: ", "schemas > payment: ");

          assertThat(run.refusal("schemas: {money: {absent: true}}")).contains("refer to this");
          assertThat(run.apply("schemas: {money: {absent: true}, payment: {absent: true}}", true))
              .containsSubsequence("Delete the subject payment", "Delete the subject money");
        });
  }

  @Test
  void aClusterWithoutARegistryRefusesOnlyFilesWithSchemas() {
    ApplyRun.run(
        4,
        1,
        Map.of("schema.registry.listener", ""),
        run -> {
          assertThat(run.refusal(order("NONE", "a", ""))).contains("has no schema registry");
          run.apply("topics: {shop.a: }");
          assertThat(run.apply(run.export("shop."))).isEmpty();
        });
  }
}
