package io.barnabas.clusters.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.apply.Plan;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.tools.Tools;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An export that is applied to an empty cluster gives an equal one, or names the difference. */
@Tag("slow")
class ExportTest {
  /** Each version of money reads the one before it, but the third cannot read the first. */
  private static final List<String> MONEY =
      List.of(
          "{name: cents, type: long}",
          "{name: cents, type: long}, {name: currency, type: string, default: EUR}",
          "{name: cents, type: long}, {name: currency, type: string}");

  private static String subject(String name, String record, String fields, String more) {
    String schema = "{type: record, name: %s, fields: [%s]}".formatted(record, fields);
    return "schemas: {\"%s\": {type: avro, schema: '%s'%s}}"
        .formatted(name, schema.replaceAll("\\w+", "\"$0\""), more);
  }

  private static String user(String name, int moneyVersion) {
    return subject(
        name,
        "Order",
        "{name: price, type: Money}",
        ", references: [{name: Money, subject: money, version: %s}]".formatted(moneyVersion));
  }

  /** What applications depend on, read without the code of the export. */
  private static Map<String, Object> stateOf(ApplyRun run) {
    Map<String, Object> state = new TreeMap<>();
    ClusterImage image = run.nodes().newest();
    image.topicIds().keySet().stream()
        .filter(name -> !name.startsWith("_"))
        .forEach(name -> state.put(name, List.of(run.partitions(name), run.settingsOf(name))));
    state.put("(acls)", Set.copyOf(image.security().acls().values()));
    state.put("(quotas)", image.security().quotas());
    return run.tools()
        .once(reports -> {
          Subjects registry = new Subjects(reports);
          for (String name : registry.namesIfAny().orElseThrow()) {
            var latest = registry.latest(name).orElseThrow();
            List<Referenced> used = registry.referencesOf(latest.text());
            String level = registry.compatibilityLevel(Optional.of(name));
            state.put("(subject) " + name, List.of(latest.schema(), used, level));
          }
          return state;
        });
  }

  @Test
  void anEmptyClusterBecomesEqual() {
    List<String> exports = new ArrayList<>();
    List<Map<String, Object>> states = new ArrayList<>();
    ApplyRun.run(
        1,
        1,
        run -> {
          run.apply(ApplyTest.SHOP);
          MONEY.forEach(fields -> run.apply(subject("money", "Money", fields, "")));
          run.apply(
              subject(
                  "money", "Money", MONEY.get(2) + ", {name: x, type: string, default: x}", ""));
          run.apply(user("first", 1));
          run.apply(user("third", 3));
          run.apply(user("latest", 4));
          run.apply(subject(":.eu:plain", "Plain", MONEY.get(0), ""));
          exports.add(run.export());
          states.add(stateOf(run));
          assertThat(run.apply(run.export())).isEmpty();
          assertThat(run.omissions())
              .contains(
                  "The file lacks earlier versions of these subjects, to which none refers:"
                      + " money.");
        });
    assertThat(exports.getFirst())
        .contains("retention.ms: \"30d\"", "producer_byte_rate: \"1MiB\"");
    ApplyRun.run(
        2,
        1,
        run -> {
          String moved = exports.getFirst().replaceFirst("(?m)^cluster: .*\n", "");
          run.apply(moved);
          assertThat(stateOf(run)).isEqualTo(states.getFirst());
          assertThat(run.apply(moved)).isEmpty();
          assertThat(run.withPlan(moved, Plan::drift)).isEmpty();
        });
    ApplyRun.run(
        3,
        1,
        run -> {
          run.apply(subject("money", "Money", MONEY.get(2), ""));
          assertThat(run.refusal(exports.getFirst().replaceFirst("(?m)^cluster: .*\n", "")))
              .contains("schemas > first: No version of money has the schema");
        });
  }

  @Test
  void aBrokerThatTheOperatorCannotReachDoesNotPreventAnExport() {
    ApplyRun.run(
        5,
        3,
        run -> {
          run.apply("topics: {orders: }");
          run.world().cut(Tools.MACHINE, Nodes.machine(run.nodes().ids().getFirst()));
          assertThat(run.omissions()).anyMatch(it -> it.contains("cannot all be named"));
        });
  }

  @Test
  void whatTheFileCannotHaveIsNamed() {
    ApplyRun.run(
        4,
        1,
        run -> {
          run.apply(subject("money", "Money", MONEY.get(0), ""));
          run.apply(user("shop.orders", 1));
          run.apply("users: {shop-api: {acls: [{allow: read, topic: billing}]}}");
          assertThat(run.omissions()).singleElement().asString().contains("IDs", "aliases");

          run.put("/config/money", "{\"normalize\": true, \"compatibilityGroup\": \"major\"}");
          run.put("/mode/money", "{\"mode\": \"READONLY\"}");
          run.put("/config", "{\"overrideMetadata\": {\"properties\": {\"owner\": \"shop\"}}}");
          run.put("/config/:.__GLOBAL:", "{\"validateFields\": true}");
          ResourceSettings.ofCluster()
              .alter(run.admin(), Map.of("log.retention.ms", "9d"), List.of());
          ResourceSettings.ofGroup("readers")
              .alter(run.admin(), Map.of("share.auto.offset.reset", "earliest"), List.of());
          AclBinding pasted =
              new AclBinding(
                  new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
                  new AccessControlEntry(
                      "User:ann ", "*", AclOperation.READ, AclPermissionType.DENY));
          Blocking.await(run.admin().createAcls(List.of(pasted)).all());

          assertThat(String.join("\n", run.omissions()))
              .contains(
                  "compatibilityGroup of money, mode of money, normalize of money",
                  "overrideMetadata of the registry",
                  "validateFields of the context :.__GLOBAL:",
                  "log.retention.ms of the cluster",
                  "those of the group readers",
                  "deny read on topic t for \"ann \"");
          assertThat(run.apply(run.export())).isEmpty();
          assertThat(String.join("\n", run.omissions("shop")))
              .contains(
                  "shop.orders to version 1 of money", "allow read on topic billing for shop-api");
        });
  }
}
