package io.barnabas.clusters.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.apply.Change;
import io.barnabas.admin.apply.Plan;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.security.Users;
import io.barnabas.admin.topics.Topics;
import io.barnabas.clusters.simulation.causes.InjectedFaults;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What applying a file does to topics, users, ACLs and quotas, and what it refuses to do. */
@Tag("slow")
class ApplyTest {
  static final String SHOP =
      """
      topics:
        shop.orders:
          partitions: 2
          config:
            retention.ms: 30d
            cleanup.policy: compact, delete
            min.cleanable.dirty.ratio: 0.50
            preallocate: FALSE
        no: {config: {cleanup.policy: ""}}
        010:
      users:
        shop-api:
          password: {env: SHOP}
          quotas: {producer_byte_rate: 1MiB, request_percentage: 12.5}
          acls:
            - {allow: [write, describe-configs], topic: shop., prefixed: true}
            - {deny: read, group: "*", host: 10.0.0.0/8}
            - {allow: idempotent-write, cluster: true}
        "User:CN=a:b, O=Ünï": {acls: [{allow: all, transactional-id: "null"}]}
        ops: {acls: [{allow: describe-tokens, user: "User:shop-api"}]}
      quotas:
        - {default-user: true, limits: {consumer_byte_rate: 5000000000}}
        - {user: shop-api, client-id: batch, limits: {producer_byte_rate: 1024}}
        - {ip: 10.0.0.7, limits: {connection_creation_rate: 5}}
      schemas:
        shop.orders-value:
          type: avro
          compatibility: FULL
          schema: '{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}'
      """;

  @Test
  void aSecondApplicationAndAnExportedFileChangeNothing() {
    ApplyRun.run(
        1,
        3,
        run -> {
          List<String> previewed = run.preview(SHOP);
          assertThat(run.nodes().newest().topicByName("no")).isEmpty();
          assertThat(run.apply(SHOP)).isEqualTo(previewed).contains("Create the topic 010");
          assertThat(run.settingsOf("shop.orders")).containsEntry("retention.ms", "2592000000");
          assertThat(run.nodes().newest().security().acls()).hasSize(6);
          assertThat(run.nodes().newest().security().quotas()).hasSize(4);

          assertThat(run.apply(SHOP)).isEmpty();
          assertThat(run.apply(run.export())).isEmpty();
          assertThat(run.export()).contains("\"no\":", "\"010\":").doesNotContain("_schemas");
          assertThat(run.apply(run.export("shop"))).isEmpty();
          assertThat(run.export("shop")).contains("client-id: batch").doesNotContain("010", "CN=");
        });
  }

  @Test
  void onlyWhatIsMarkedAsAbsentIsDeleted() {
    ApplyRun.run(
        4,
        1,
        run -> {
          run.apply(SHOP);
          String before = run.export();
          String owning = "owns: {topics: [shop.], users: [shop-], schemas: [shop.]}";
          for (String empty : List.of("", "# nothing\n", "topics:\nusers:\nschemas:\n", owning)) {
            assertThat(run.refusal(empty)).contains("The file declares no topic");
          }
          String other = owning + "\ntopics: {shop.other: {absent: true}}";
          assertThat(run.apply(other, true)).isEmpty();
          assertThat(run.export()).isEqualTo(before);
          assertThat(run.withPlan(other, Plan::undeclared))
              .isEqualTo(
                  Map.of(
                      Section.TOPICS, List.of("shop.orders"),
                      Section.USERS, List.of("shop-api"),
                      Section.SCHEMAS, List.of("shop.orders-value")));

          String absent =
              """
              topics: {shop.orders: {absent: true}, never: {absent: true}}
              users: {shop-api: {absent: true}}
              schemas: {shop.orders-value: {absent: true}}
              """;
          assertThat(run.refusal(absent)).contains("Delete the topic", "--allow-data-loss");
          run.apply(absent, true);
          assertThat(run.export()).doesNotContain("shop.", "shop-api:", "batch").contains("010");
          assertThat(run.apply(absent)).isEmpty();
        });
  }

  @Test
  void aRemovedLineRemovesItsSettingAclOrQuota() {
    ApplyRun.run(
        5,
        1,
        run -> {
          run.apply(SHOP);
          String shorter =
              SHOP.replace("      preallocate: FALSE\n", "")
                  .replace(", request_percentage: 12.5", "")
                  .replace("[write, describe-configs]", "[read, describe-configs]");
          assertThat(run.withPlan(shorter, Plan::warnings))
              .containsExactly("User:shop-api loses write on topic shop.….");
          assertThat(run.apply(shorter))
              .containsSubsequence(
                  "  request_percentage: 12.5 -> none",
                  "Add ACLs of shop-api",
                  "  allow read on topic shop.…",
                  "Change the settings of shop.orders",
                  "Remove ACLs of shop-api",
                  "  allow write on topic shop.…");
          assertThat(run.export()).doesNotContain("preallocate", "request_percentage", "[write");
        });
  }

  @Test
  void oneMistakeStopsEverythingAndNamesItsLineAndKey() {
    ApplyRun.run(
        6,
        1,
        run -> {
          String fine = "topics:\n  fine:\n";
          assertThat(run.refusal(fine + "cluster: other"))
              .startsWith("f:3: cluster: The file is for another cluster.");
          assertThat(run.refusal(fine + "  t: {partition: 3}"))
              .startsWith("f:3: topics > t > partition: There is no such key.");
          assertThat(run.refusal(fine + "  fine:"))
              .isEqualTo("f:3: topics > fine: This key is already in line 2.");
          assertThat(run.refusal(fine + "  t: {readers: [Group:ops]}"))
              .startsWith("f:3: topics > t > readers: No client is 'Group:ops'");
          String several =
              """
                a:
                  config:
                    retention.ms: 1d
                    retention.hours: 1
                b:
                  replicas: 2
                c.d:
                c_d:
              users:
                u:
                  quotas:
                    speed: 1
              """;
          assertThat(run.refusal(fine + several).lines().map(it -> it.split(": ", -1)[0]))
              .containsExactly("f:6", "f:8", "f:10", "f:14", "Nothing was changed.");
        });
  }

  @Test
  void fewerPartitionsAreRefusedAndMoreComeWithAWarning() {
    ApplyRun.run(
        7,
        1,
        run -> {
          run.apply("topics: {t: {partitions: 2}}");
          assertThat(run.refusal("topics: {new: , t: {partitions: 1}}"))
              .contains("t > partitions: The topic has 2 partitions, and cannot get fewer.");
          assertThat(run.apply("topics: {t: {partitions: 3}}"))
              .contains("  partitions: 2 -> 3")
              .anyMatch(line -> line.contains("Warning: Records with keys"));
          assertThat(run.partitions("t")).hasSize(3);
          assertThat(run.apply("topics: {t: }")).isEmpty();
        });
  }

  @Test
  void aNewReplicaCountMovesTheRecordsUnderItsThrottle() {
    ApplyRun.run(
        8,
        3,
        Map.of("replica.fetch.max.bytes", "20000"),
        run -> {
          run.apply("topics: {t: {partitions: 1, replicas: 1}}");
          run.produce("t", 40, 10_000);
          assertThat(run.refusal("topics: {t: {replicas: 4}}")).contains("t > replicas: ");
          run.nodes().injected(Fault.REASSIGNMENT, InjectedFaults.OPERATOR);
          String yaml = "topics: {t: {replicas: 2}}";
          Plan.Options interrupted =
              new Plan.Options(
                  false,
                  false,
                  Set.of(),
                  20_000,
                  _ -> {},
                  _ -> {
                    throw new AdminException("Interrupted.");
                  });
          assertThatThrownBy(() ->
                  run.tools().once(it -> ApplyRun.execute(run.plan(it, yaml, interrupted), false)))
              .hasMessageContaining("Interrupted.");
          run.await("the move runs", () -> run.assigned(new TopicPartition("t", 0)).size() == 2);
          // Kafka's tool throttles its moves with such a setting.
          String throttle = "follower.replication.throttled.replicas";
          ResourceSettings.ofTopic("t").alter(run.admin(), Map.of(throttle, "*"), List.of());
          run.sleep(200);

          assertThat(run.apply("topics: {t: {config: {retention.ms: 30d}}}")).hasSize(2);
          assertThat(run.settingsOf("t")).containsKey(throttle);
          assertThat(run.nodes().newest().balancer().running().values())
              .extracting(move -> move.pace().bytesPerSecond())
              .containsExactly(20_000L);
          assertThat(run.export()).doesNotContain("throttled", "replicas");
          assertThat(run.apply(run.export())).isEmpty();

          assertThat(run.apply("topics: {t: {replicas: 2, config: {retention.ms: 30d}}}"))
              .contains("  replicas: 1 or 2 -> 2");
          assertThat(run.partition("t", 0).orElseThrow().isr()).hasSize(2);
          assertThat(run.replicas(new TopicPartition("t", 0))).hasSize(2);
        });
  }

  @Test
  void writesGoOnWhileReplicasAndTheirMinimumAreRaisedTogether() {
    ApplyRun.run(
        16,
        3,
        Map.of("replica.fetch.max.bytes", "20000"),
        run -> {
          run.apply("topics: {t: {replicas: 1, config: {min.insync.replicas: 1}}}");
          run.produce("t", 40, 10_000);
          run.nodes().injected(Fault.REASSIGNMENT, InjectedFaults.OPERATOR);
          List<Integer> isrSizes = new ArrayList<>();
          Consumer<String> writing =
              _ -> {
                assertThat(run.settingsOf("t")).containsEntry("min.insync.replicas", "2");
                run.produce("t", 1, 10);
                isrSizes.add(run.partition("t", 0).orElseThrow().isr().size());
              };
          Plan.Options options = new Plan.Options(false, false, Set.of(), 20_000, _ -> {}, writing);
          String yaml = "topics: {t: {replicas: 3, config: {min.insync.replicas: 2}}}";
          List<String> lines =
              run.tools().once(it -> ApplyRun.execute(run.plan(it, yaml, options), false));
          assertThat(lines).noneMatch(line -> line.contains("Warning"));
          assertThat(isrSizes).as("the ISR at each acknowledged write").contains(1);
          assertThat(run.partition("t", 0).orElseThrow().isr()).hasSize(3);
        });
  }

  @Test
  void brokersThatTakeSecondsToRespondDoNotFailThePlan() {
    ApplyRun.run(
        15,
        2,
        run -> {
          run.apply("topics: {t: {replicas: 1}}");
          assertThat(run.withSlowReports("topics: {t: {replicas: 2}}"))
              .contains("  replicas: 1 -> 2");
        });
  }

  @Test
  void removingARetentionThatIsLongerThanTheDefaultLosesData() {
    ApplyRun.run(
        9,
        1,
        run -> {
          run.apply(
              "topics: {long: {config: {retention.ms: 30d}}, short: {config: {retention.ms: 1d}}}");
          assertThat(run.apply("topics: {short: }"))
              .containsExactly(
                  "Change the settings of short",
                  "  retention.ms: 86400000 (1 d) -> the default 604800000 (7 d)");
          assertThat(run.refusal("topics: {long: }"))
              .contains(
                  "2592000000 (30 d) -> the default 604800000 (7 d)",
                  "Data loss: Records older than 7 d");
          run.apply("topics: {long: }", true);
          assertThat(run.settingsOf("long")).isEmpty();
        });
  }

  @Test
  void callersCannotLockThemselvesOutOrTouchInternalTopics() {
    ApplyRun.run(
        10,
        1,
        Map.of("super.users", "", "allow.everyone.if.no.acl.found", "true"),
        run -> {
          String bob = "users:\n  bob: {acls: [{allow: all, cluster: true}]}\n";
          assertThat(run.refusal(bob)).contains("User:ANONYMOUS could no longer manage ACLs");
          run.apply(bob + "  ANONYMOUS: {acls: [{allow: all, cluster: true}]}");
          assertThat(run.refusal("users: {ANONYMOUS: }")).contains("users > ANONYMOUS: With");
          run.apply("users: {ANONYMOUS: , bob: }");
          assertThat(run.nodes().newest().security().acls()).isEmpty();

          for (String topic : List.of("__consumer_offsets", "__remote_segments", "_schemas")) {
            assertThat(run.refusal("topics: {%s: {absent: true}}".formatted(topic)))
                .contains("is internal");
          }
        });
  }

  @Test
  void anApplicationThatIsInterruptedAfterAnyRequestCompletesWhenRepeated() {
    ApplyRun.run(
        11,
        1,
        run -> {
          List<Change> left = run.withPlan(SHOP, Plan::changes);
          while (left.getFirst().action() != left.getLast().action()) {
            Change.Action next = left.getFirst().action();
            assertThatThrownBy(() ->
                    run.withPlan(
                        SHOP,
                        plan -> plan.execute(false, it -> interruptUnless(it.action() == next))))
                .hasMessage("Interrupted.");
            left = left.stream().filter(it -> it.action() != next).toList();
            run.sleep(200);
            assertThat(run.withPlan(SHOP, Plan::changes)).isEqualTo(left);
          }
          assertThat(run.apply(SHOP)).isEqualTo(left.getLast().lines());

          Users.setPassword(run.admin(), "half", "x", List.of(ScramMechanism.SCRAM_SHA_256));
          assertThat(run.apply("users: {half: {password: {env: P}}}"))
              .containsExactly("Set the password of half", "  mechanisms: SCRAM-SHA-512");
        });
  }

  private static void interruptUnless(boolean goesOn) {
    if (!goesOn) {
      throw new AdminException("Interrupted.");
    }
  }

  @Test
  void anApplicationDuringAFailoverCompletesWhenRepeated() {
    ApplyRun.run(
        12,
        3,
        run -> {
          List<Change> begun = new ArrayList<>();
          run.tools()
              .insist(
                  "apply",
                  reports -> {
                    Plan plan = run.plan(reports, SHOP, Plan.Options.defaults(_ -> {}));
                    plan.execute(
                        false,
                        change -> {
                          if (begun.add(change) && begun.size() == 2) {
                            int controller = run.nodes().newest().activeController().id();
                            run.nodes().crash(controller, CrashMode.LOSE_UNFLUSHED, 700);
                          }
                        });
                    return plan;
                  });
          assertThat(run.preview(SHOP)).isEmpty();
          assertThat(run.nodes().newest().security().acls()).hasSize(6);
        });
  }

  @Test
  void aChangeAfterThePreviewStopsTheApplication() {
    ApplyRun.run(
        13,
        1,
        run -> {
          run.apply("topics: {t: , old: }");
          String yaml = "topics: {t: {config: {retention.ms: 30d}}, old: {absent: true}}";
          String first = run.withPlan(yaml, Plan::id);
          run.produce("old", 1, 10);
          assertThat(run.withPlan(yaml, Plan::id)).isEqualTo(first);

          Topics.delete(run.admin(), List.of("old"), false).await("old");
          run.apply("topics: {old: }");
          Plan second = run.withPlan(yaml, plan -> plan);
          assertThatThrownBy(() -> second.requireId(first)).hasMessageContaining("is no longer");

          ResourceSettings.ofTopic("t").alter(run.admin(), Map.of("retention.ms", "9d"), List.of());
          assertThat(run.withPlan(yaml, Plan::id)).isNotEqualTo(second.id());
          assertThatThrownBy(() -> second.execute(true, _ -> {}))
              .hasMessageContaining("retention.ms has changed meanwhile");
          assertThat(Blocking.await(run.admin().listTopics().names())).contains("old");
        });
  }

  @Test
  void aHarmlessPlanStopsIfAnotherSettingHasMadeItDeleteRecords() {
    ApplyRun.run(
        13,
        1,
        run -> {
          run.apply("topics: {t: {config: {cleanup.policy: compact}}}");
          String yaml = "topics: {t: {config: {cleanup.policy: compact, retention.ms: 1h}}}";
          Plan harmless = run.withPlan(yaml, plan -> plan);

          ResourceSettings settings = ResourceSettings.ofTopic("t");
          settings.alter(run.admin(), Map.of("cleanup.policy", "delete"), List.of());
          assertThatThrownBy(() -> harmless.execute(false, _ -> {}))
              .hasMessageContaining("t: Records older than 1 h are deleted");
          assertThat(settings.ownValues(run.admin())).doesNotContainKey("retention.ms");
        });
  }

  @Test
  void passwordsAreReplacedOnlyOnRequestAndNeverShown() {
    ApplyRun.run(
        14,
        1,
        run -> {
          String yaml = "users: {ann: {password: {env: P}}}";
          List<String> shown = new ArrayList<>(run.apply(yaml));
          var first = run.nodes().newest().security().scramCredentials();
          assertThat(run.apply(yaml)).isEmpty();
          assertThat(run.nodes().newest().security().scramCredentials()).isEqualTo(first);

          Plan.Options replacing =
              new Plan.Options(false, false, Set.of("ann"), 0, shown::add, shown::add);
          shown.addAll(
              run.tools().once(it -> ApplyRun.execute(run.plan(it, yaml, replacing), false)));
          assertThat(run.nodes().newest().security().scramCredentials()).isNotEqualTo(first);
          shown.add(run.export());
          shown.add(run.refusal("users: {ann: {password: %s}}".formatted(ApplyRun.PASSWORD)));
          assertThat(shown)
              .contains("Replace the password of ann")
              .noneMatch(line -> line.contains(ApplyRun.PASSWORD));
        });
  }
}
