package io.barnabas.clusters.schemas;

import static io.barnabas.clusters.schemas.Rest.schema;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.MirroredPair;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.topic.DeleteTopics;
import io.barnabas.mirror.commands.MirrorRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** A {@code _schemas} that another registry writes, directly or through a mirror. */
class OtherRegistryTest {
  private static final String REGISTER = "POST /subjects/new/versions";
  private static final String TAKE_OVER = "PUT /mode?force=true";
  private static final String READWRITE = "{'mode':'READWRITE'}";

  @Test
  void itFollowsTheOtherUntilAnOperatorTakesOverAndYieldsAgain() {
    Rest.run(rest -> {
      rest.produceVersion("a", 1, 7, "{ 'type' : 'int' }", false);
      assertThat(rest.register("a", "'int'")).isEqualTo(7);
      assertThat(rest.refused(42205, REGISTER, schema("'long'"))).contains("force=true");
      rest.refused(42205, "PUT /mode", READWRITE);
      assertThat(rest.ok("GET /mode")).isEqualTo("{'mode':'READONLY'}");
      assertThat(rest.records()).hasSize(1);

      rest.ok(TAKE_OVER, READWRITE);
      assertThat(rest.register("b", "'long'")).isEqualTo(8);

      // What Confluent's registry writes when it starts.
      rest.produce("{'keytype':'NOOP','magic':0}", "");
      rest.refused(42205, REGISTER, schema("'bytes'"));
    });
  }

  @Test
  void aCopyOfItsOwnLastRecordIsAnotherWritersToo() {
    Rest.run(rest -> {
      rest.register("a", "'int'");
      String[] last = rest.records().getLast().split(" ", 2);
      rest.produce(last[0], last[1]);
      rest.refused(42205, REGISTER, schema("'long'"));
    });
  }

  @Test
  void aRunningRegistryIsNotTakenOverEvenBeforeItHasWritten() {
    Rest.run(rest -> {
      SimulatedCluster cluster = rest.cluster();
      var join =
          new JoinGroupRequestData()
              .setGroupId("schema-registry")
              .setProtocolType("sr")
              .setSessionTimeoutMs(10_000)
              .setRebalanceTimeoutMs(10_000);
      join.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("v0"));
      int coordinator = new MirroredPair(cluster, cluster).coordinator(cluster);
      assertThat(
              MirroredPair.call(cluster, coordinator, 3, join, JoinGroupResponseData.class)
                  .errorCode())
          .isZero();

      assertThat(rest.refused(42205, REGISTER, schema("'int'"))).contains("schema-registry");
      rest.refused(42205, TAKE_OVER, READWRITE);
      assertThat(rest.records()).isEmpty();

      cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(25));
      assertThat(rest.register("a", "'int'")).isEqualTo(1);
    });
  }

  @Test
  void whatItDoesNotUnderstandIsKept() {
    String otherOrder = "{'subject':'a','version':1,'magic':1,'keytype':'SCHEMA'}";
    Rest.run(rest -> {
      rest.produce(otherOrder, schema("'int'", "'subject':'a','version':1,'id':3,'later':[1]"));
      rest.produce(
          "{'keytype':'CONFIG','subject':null,'magic':0}",
          "{'compatibilityLevel':'FULL','later':2}");
      rest.produce("{'keytype':'ASSOC','magic':0}", "{}");
      rest.produce("no JSON", "at all");
      rest.produce(
          "{'keytype':'SCHEMA','subject':'x','version':1,'magic':1}",
          schema("<a/>", "'schemaType':'XML','id':20"));
      rest.ok(TAKE_OVER, READWRITE);

      assertThat(rest.ok("GET /subjects")).isEqualTo("['a']");
      assertThat(rest.ok("GET /schemas/ids/3")).isEqualTo("{'schema':''int''}");
      assertThat(rest.register("c", "'long'")).isEqualTo(21);
      rest.ok("PUT /config", "{'compatibility':'NONE'}");
      rest.ok("DELETE /subjects/a/versions/1");
      rest.ok("DELETE /subjects/a/versions/1?permanent=true");
      assertThat(rest.records())
          .contains(otherOrder + " null")
          .anyMatch(each -> each.endsWith("{'compatibilityLevel':'NONE','later':2}"))
          .anyMatch(each -> each.endsWith("'deleted':true,'later':[1]}"));
      assertThat(rest.cluster().parts(1).schemas().orElseThrow().get().skippedRecords())
          .isEqualTo(3);
    });
  }

  @Test
  void aTopicThatWouldLoseSchemasIsNotWrittenAndADeletedOneIsForgotten() {
    Rest.run(rest -> {
      SimulatedCluster cluster = rest.cluster();
      cluster.createTopic(Rest.TOPIC, 2, 1);
      assertThat(rest.refused(42205, REGISTER, schema("'int'"))).contains("cleanup.policy");
      Rest.configure(cluster, Rest.TOPIC, "cleanup.policy", "compact");
      Rest.configure(cluster, Rest.TOPIC, "unclean.leader.election.enable", "true");
      assertThat(rest.refused(42205, REGISTER, schema("'int'"))).contains("unclean");
      Rest.configure(cluster, Rest.TOPIC, "unclean.leader.election.enable", "false");
      assertThat(rest.refused(42205, REGISTER, schema("'int'"))).contains("2 partitions");
      for (int twice = 0; twice < 2; twice++) {
        if (twice > 0) {
          Rest.configure(cluster, Rest.TOPIC, "schema.registry.protection.enable", "false");
        }
        try (TestClient client = cluster.client(1)) {
          Requests.deleteTopic(client, Rest.TOPIC);
        }
        rest.refused(40403, "GET /schemas/ids/1");
        assertThat(rest.register("a", "'int'")).isEqualTo(twice + 1);
        assertThat(rest.records()).hasSize(2);
      }
    });
  }

  @Test
  void theTopicIsProtectedWhileAnyBrokerHasTheRegistry() {
    SimulatedCluster.run(
        1,
        3,
        Rest.ON,
        cluster -> {
          new Rest(cluster, 1).register("a", "'int'");
          cluster.change("schema.registry.listener", "");
          for (int node = 1; node <= 3; node++) {
            assertThat(deletion(cluster)).isEqualTo(Errors.POLICY_VIOLATION);
            cluster.stop(node);
            cluster.begin(node).join();
            int started = node;
            cluster.await("it takes part", 30_000, () -> cluster.takesPart(started));
          }
          assertThat(deletion(cluster)).isEqualTo(Errors.NONE);
        });
  }

  @Test
  void aBrokerThatHasMissedATombstoneForgetsItsSchema() {
    Map<String, String> compactedSoon =
        Map.of(
            "cleanup.policy", "compact",
            "segment.ms", "500",
            "min.cleanable.dirty.ratio", "0",
            "delete.retention.ms", "1000");
    SimulatedCluster.run(
        1,
        3,
        Rest.on(Map.of("log.cleaner.backoff.ms", "200")),
        cluster -> {
          int away = cluster.other();
          int leader = cluster.controller();
          cluster.createTopic(Requests.topicOn(Rest.TOPIC, List.of(leader), compactedSoon));
          Rest rest = new Rest(cluster, leader);
          new Rest(cluster, away).register("gone", "'int'");
          cluster.silence(away);
          rest.ok("DELETE /subjects/gone");
          rest.ok("DELETE /subjects/gone?permanent=true");
          for (int round = 0; rest.records().toString().contains("'version':1,'magic'"); round++) {
            assertThat(round).as("rounds until the tombstone is gone").isLessThan(60);
            cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(1));
            rest.ok("PUT /config", "{'compatibility':'NONE'}");
          }
          cluster.heal(away);
          cluster.await(
              "it has read the topic again",
              30_000,
              () -> cluster.parts(away).schemas().orElseThrow().get().schemas() == 0);
          assertThat(new Rest(cluster, away).register("next", "'long'")).isEqualTo(2);
          assertThat(new Rest(cluster, away).ok("GET /subjects?deleted=true"))
              .isEqualTo("['next']");
        });
  }

  /** What the controller would decide now. */
  private static Errors deletion(SimulatedCluster cluster) {
    return new DeleteTopics(List.of(DeleteTopics.Named.byName(Rest.TOPIC)))
        .decide(cluster.newest(), 0)
        .response()
        .getFirst()
        .error();
  }

  @Test
  void aMirroredTopicIsServedAndBecomesWritableByItsPromotion() {
    SimulatedCluster.run(
        1,
        1,
        Rest.ON,
        target -> {
          MirroredPair pair = new MirroredPair(target.startOther(1, Rest.ON), target);
          Rest source = new Rest(pair.source(), 11);
          Rest copy = new Rest(target, 1);
          source.register("a", "'int'");
          pair.direct(
              MirroredPair.creation(pair.source().bootstrapServers(), Map.of(), Mirror.ALL_TOPICS));
          pair.await("the first schema arrives", () -> schemas(target) == 1);
          source.register("b", "'long'");
          pair.await("the second one arrives", () -> schemas(target) == 2);

          assertThat(copy.register("b", "'long'")).isEqualTo(2);
          assertThat(copy.refused(42205, REGISTER, schema("'bytes'"))).contains("mirror move");
          copy.refused(42205, TAKE_OVER, READWRITE);

          assertThat(deletion(target)).isEqualTo(Errors.NONE);
          promote(pair);
          assertThat(copy.register("c", "'bytes'")).isEqualTo(10_003);
          assertThat(copy.register("d", "'float'")).isEqualTo(10_004);
          assertThat(deletion(target)).isEqualTo(Errors.POLICY_VIOLATION);
        });
  }

  @Test
  void aMirrorBringsContextsAlongAndItsPromotionProtectsTheirIds() {
    SimulatedCluster.run(
        1,
        1,
        Rest.ON,
        target -> {
          MirroredPair pair = new MirroredPair(target.startOther(1, Rest.ON), target);
          Rest source = new Rest(pair.source(), 11);
          Rest copy = new Rest(target, 1);
          source.produceVersion("a", 1, 1, "'int'", false);
          source.produceVersion(":.eu:a", 1, 1, "'long'", false);
          source.takeOver();
          source.level(":.eu:", "FULL");
          source.ok("PUT /config/b", "{'alias':':.eu:a'}");
          assertThat(source.register(":.us:a", "'bytes'")).isEqualTo(2);
          pair.direct(
              MirroredPair.creation(pair.source().bootstrapServers(), Map.of(), Mirror.ALL_TOPICS));
          pair.await("the schemas arrive", () -> schemas(target) == 3);

          assertThat(copy.ok("GET /contexts")).isEqualTo("['.','.eu','.us']");
          assertThat(copy.ok("GET /schemas/ids/1/schema?subject=a")).isEqualTo("'int'");
          assertThat(copy.ok("GET /schemas/ids/1/schema?subject=b")).isEqualTo("'long'");
          assertThat(copy.refused(42205, "POST /subjects/:.eu:c/versions", schema("'float'")))
              .contains("mirror");

          promote(pair);
          assertThat(source.register(":.asia:a", "'double'")).isEqualTo(3);
          assertThat(copy.register(":.asia:a", "'float'")).isEqualTo(10_003);
          assertThat(copy.register(":.eu:c", "'long'")).isEqualTo(1);
          assertThat(copy.refused(409, "POST /subjects/b/versions", schema("'double'")))
              .contains(":.eu:a", "FULL");
          target.kill(1);
          target.startAll();
          assertThat(copy.register(":.us:c", "'string'")).isEqualTo(10_004);
          assertThat(copy.ok("GET /unsupported")).startsWith("{'count':0,");
        });
  }

  private static void promote(MirroredPair pair) throws Exception {
    pair.direct(new MirrorRequest.Promote(MirroredPair.MIRROR, List.of(Rest.TOPIC), false));
    pair.await(
        "it is promoted",
        () ->
            pair.target().newest().mirrors().topics().values().stream()
                .noneMatch(MirrorTopic::isReadOnly));
  }

  private static int schemas(SimulatedCluster cluster) {
    return cluster.parts(1).schemas().orElseThrow().get().schemas();
  }
}
