package io.barnabas.clusters.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.apply.Drift;
import io.barnabas.admin.apply.Plan;
import io.barnabas.admin.security.Users;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Files of several teams in one cluster: drift, pruning, grants, and very many objects. */
@Tag("slow")
class SharedClusterTest {
  private static final String SHOP =
      """
      owns: {topics: [shop.], users: [shop-], schemas: [shop.]}
      topics:
        shop.clicks: {readers: [billing-job], writers: [shop-api]}
      users:
        shop-api: {password: {env: P}, acls: [{allow: read, group: shop-api}]}
      schemas:
        shop.clicks-value: {type: avro, schema: '"int"'}
      """;

  private static final String BILLING =
      """
      owns: {topics: [billing.], users: [billing-]}
      topics:
        billing.invoices:
      users:
        billing-job: {acls: [{allow: read, group: billing-job}]}
        shop-api: {acls: [{allow: write, topic: billing., prefixed: true}]}
      """;

  private static final String BY_HAND =
      """
      topics: {shop.rogue: }
      users:
        shop-intern:
          password: {env: P}
          acls: [{allow: all, topic: shop., prefixed: true}]
      quotas: [{user: shop-api, client-id: batch, limits: {producer_byte_rate: 1024}}]
      schemas:
        shop.clicks-value: {schema: '"long"'}
        shop.rogue-value: {type: avro, schema: '"int"'}
      """;

  @Test
  void anythingInsideOwnsThatTheFileLacksIsDriftAndPruningRemovesIt() {
    ApplyRun.run(
        1,
        1,
        run -> {
          run.apply(SHOP);
          run.apply(BILLING);
          String clean = run.export();
          assertThat(run.withPlan(SHOP, Plan::drift)).isEmpty();
          run.apply(BY_HAND);
          Users.setPassword(run.admin(), "shop-api", "by hand", Users.MECHANISMS.subList(1, 2));

          assertThat(run.apply(SHOP)).isEmpty();
          assertThat(run.withPlan(SHOP, Plan::drift))
              .extracting(Drift::sentence)
              .containsExactly(
                  "The topic shop.rogue is not in the file.",
                  "An ACL of shop-intern is not in the file: allow all on topic shop.….",
                  "The password of shop-api is not the one that the file names.",
                  "The user shop-intern is not in the file.",
                  "The quotas of user shop-api, client-id batch are not in the file.",
                  "The file has version 1 of shop.clicks-value, but version 2 is the latest.",
                  "The subject shop.rogue-value is not in the file.");
          assertThat(run.withPlan(BILLING, Plan::drift)).isEmpty();

          String drifted = run.export();
          assertThatThrownBy(() -> run.prune(SHOP, false))
              .hasMessageContainingAll(
                  "Delete the topic shop.rogue",
                  "Delete the newer versions of shop.clicks-value",
                  "Delete the subject shop.rogue-value",
                  "--allow-data-loss");
          assertThat(run.export()).isEqualTo(drifted);

          assertThat(run.prune(SHOP, true)).contains("Replace the password of shop-api");
          assertThat(run.export()).isEqualTo(clean);
          assertThat(run.withPlan(SHOP, Plan::drift)).isEmpty();
        });
  }

  @Test
  void aFileWithoutOwnsPrunesNothingThatItDoesNotName() {
    ApplyRun.run(
        2,
        1,
        run -> {
          run.apply(SHOP);
          String other = "topics: {t: }\nusers: {u: }\nschemas: {s: {compatibility: BACKWARD}}";
          run.apply(other);
          assertThat(run.withPlan(other, Plan::drift)).isEmpty();
          assertThat(run.prune(other, true)).isEmpty();
        });
  }

  @Test
  void aConfirmedPlanReplacesNoPasswordThatItsPreviewLacked() {
    ApplyRun.run(
        8,
        1,
        run -> {
          String file = "users: {ann: {password: {env: P}}}";
          run.apply(file);
          String previewed = run.withPlan(file, Plan::id);
          Users.setPassword(run.admin(), "ann", "by hand", Users.MECHANISMS);
          Plan.Options pruning = new Plan.Options(false, true, Set.of(), 0, _ -> {}, _ -> {});
          Plan plan = run.tools().once(reports -> run.plan(reports, file, pruning));
          assertThatThrownBy(() -> plan.requireId(previewed))
              .hasMessageContainingAll("passwords of ann", "--replace-password");

          Plan.Options named = new Plan.Options(true, true, Set.of("ann"), 0, _ -> {}, _ -> {});
          plan.requireId(run.tools().once(reports -> run.plan(reports, file, named)).id());
        });
  }

  @Test
  void theAuditTopicIsNoDrift() {
    ApplyRun.run(
        9,
        1,
        Map.of("barnabas.audit.topic", "ops.audit"),
        run -> {
          run.apply("topics: {ops.a: , ops.rogue: }");
          run.await("the audit", () -> run.nodes().newest().topicByName("ops.audit").isPresent());
          var audit = run.nodes().newest().topicByName("ops.audit").orElseThrow().id();
          String file = "owns: {topics: ops.}\ntopics: {ops.a: }";
          assertThat(run.withPlan(file, Plan::drift))
              .extracting(Drift::name)
              .containsExactly("ops.rogue");
          run.prune(file, true);
          assertThat(run.nodes().newest().topicIds())
              .containsEntry("ops.audit", audit)
              .doesNotContainKey("ops.rogue");
        });
  }

  @Test
  void anExportOrAUserThatCreatesNothingSaysSo() {
    ApplyRun.run(
        10,
        1,
        run -> {
          assertThat(run.omissions()).anyMatch(it -> it.contains("nothing to export"));
          run.apply("users: {old: {password: {env: P}}}");
          assertThat(run.omissions()).noneMatch(it -> it.contains("nothing to export"));
          String file =
              """
              topics: {t: {readers: reader}}
              users:
                alice: {}
                old:
                reader:
                gone: {absent: true}
                new: {password: {env: P}}
                limited: {quotas: {producer_byte_rate: 1MiB}}
              """;
          assertThat(run.withPlan(file, Plan::warnings))
              .containsExactly(
                  "These users have no password, and the file gives them no ACL or quota, so"
                      + " nothing is created for them: alice.");
        });
  }

  @Test
  void pruningNeverRemovesAnAclOnWhichNodesMayDepend() {
    ApplyRun.run(
        6,
        1,
        run -> {
          run.apply(
              """
              users:
                CN=node: {acls: {allow: cluster-action, cluster: true}}
                CN=other: {acls: {allow: all, cluster: true}}
                monitor: {acls: {allow: describe, cluster: true}}
              """);
          String platform = "owns: {topics: t, cluster: true}\ntopics: {t: }\n";
          assertThat(run.withPlan(platform, Plan::drift)).hasSize(3);
          assertThatThrownBy(() -> run.prune(platform, true))
              .hasMessageContainingAll("owns > CN=node: Nodes", "owns > CN=other: Nodes");
          assertThat(run.nodes().newest().security().acls()).hasSize(3);

          run.prune(platform + "users: {CN=node: {acls: []}, CN=other: {acls: []}}", true);
          assertThat(run.nodes().newest().security().acls()).isEmpty();
        });
  }

  /** The test's client ID is not the command's, so the node responds as Kafka does to any. */
  @Test
  void aFileThatOwnsOnlyTopicsNeedsNoAuthorizer() {
    ApplyRun.run(
        7,
        1,
        Map.of("authorizer.class.name", ""),
        run -> {
          assertThat(run.apply("owns: {topics: t}\ntopics: {t: }")).contains("Create the topic t");
          assertThat(run.omissions("t")).anyMatch(it -> it.startsWith("The file has no ACLs."));
          assertThat(run.refusal("topics: {t: {readers: ann}}")).contains("Take the ACLs out");
        });
  }

  @Test
  void onlyTheOwnerOfATopicGrantsAndRevokesAccessToIt() {
    ApplyRun.run(
        3,
        1,
        run -> {
          assertThat(run.apply(SHOP))
              .containsSubsequence("Add ACLs of billing-job", "  allow read on topic shop.clicks");
          run.apply(BILLING);
          assertThat(run.nodes().newest().security().acls()).hasSize(5);
          assertThat(run.prune(SHOP, true)).isEmpty();
          assertThat(run.prune(BILLING, true)).isEmpty();

          assertThat(run.apply(SHOP.replace("[billing-job]", "[]")))
              .containsExactly("Remove ACLs of billing-job", "  allow read on topic shop.clicks");
          assertThat(
                  run.withPlan(
                      "owns: {users: shop-}\nusers: {shop-api: {absent: true}}", Plan::warnings))
              .anyMatch(
                  it -> it.contains("keep ACLs on resources that the file does not own: shop-api"));
        });
  }

  @Test
  void aRequestHasHundredsOfTopicsOrAcls() {
    ApplyRun.run(
        4,
        1,
        run -> {
          String owns = "owns: {topics: [t.], users: [u]}\n";
          String topics = lines("  t.%s: {readers: [u%<s], config: {retention.ms: 8d}}");
          String users = lines("  u%s: {quotas: {producer_byte_rate: 1MiB}}");
          String all = owns + "topics:\n" + topics + "users:\n" + users;
          assertThat(run.countCalls(() -> run.apply(all)).values()).allMatch(calls -> calls < 20);
          assertThat(run.nodes().newest().topicIds().keySet()).contains("t.0", "t.319");
          assertThat(run.nodes().newest().security().acls()).hasSize(320);

          assertThat(run.countCalls(() -> run.apply(all.replace("8d", "9d"))).values())
              .allMatch(calls -> calls < 20);
          assertThat(run.settingsOf("t.319")).containsEntry("retention.ms", "777600000");

          assertThat(run.countCalls(() -> run.prune(owns + "topics: {t.0: }", true)))
              .containsEntry("listGroups", 1)
              .allSatisfy((_, calls) -> assertThat(calls).isLessThan(20));
          assertThat(run.nodes().newest().topicIds().keySet()).doesNotContain("t.1", "t.319");
          assertThat(run.nodes().newest().security().acls()).isEmpty();
          assertThat(run.nodes().newest().security().quotas()).isEmpty();
        });
  }

  private static String lines(String format) {
    return IntStream.range(0, 320)
        .mapToObj(format::formatted)
        .collect(Collectors.joining("\n", "", "\n"));
  }

  @Test
  void aFailureInARequestNamesItsTopicAndCountsTheOthers() {
    ApplyRun.run(
        5,
        1,
        run -> {
          Plan plan = run.withPlan("topics: {a: , b: , c: }", it -> it);
          run.apply("topics: {b: }");
          assertThatThrownBy(() -> plan.execute(false, _ -> {}))
              .hasMessageStartingWith("Create the topic b: ")
              .hasMessageContaining("Of 3 changes, at least 2 were made.");
          assertThat(run.preview("topics: {a: , b: , c: }")).isEqualTo(List.of());
        });
  }
}
