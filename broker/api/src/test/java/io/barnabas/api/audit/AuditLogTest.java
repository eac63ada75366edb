package io.barnabas.api.audit;

import static org.apache.kafka.common.protocol.ApiKeys.CREATE_ACLS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_TOPICS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_RECORDS;
import static org.apache.kafka.common.protocol.ApiKeys.RENEW_DELEGATION_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.Client;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

/** Log lines that say which client has changed what. */
class AuditLogTest {
  private static final Client ALICE =
      new Client(
          1,
          "CLIENTS",
          new InetSocketAddress(9092),
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 5_000),
          new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "alice"));

  private static List<Change> deletedRecords(String... topics) {
    return Stream.of(topics)
        .map(topic ->
            new Change(Change.Deed.DELETE_RECORDS, Change.partition(topic, 0), "", Errors.NONE))
        .toList();
  }

  private static List<Change> created(String topic, Errors error) {
    return List.of(new Change(Change.Deed.CREATE, "topic " + topic, "", error));
  }

  @Test
  void whatHasChangedComesFirst() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() -> {
      AuditLog log = new AuditLog(world.clock(), new AuditTrail(world, 1, false));
      assertThat(log.buildLogLine(ALICE, CREATE_TOPICS, created("a", Errors.POLICY_VIOLATION)))
          .isEmpty();
      List<Change> many =
          new ArrayList<>(
              Collections.nCopies(60, created("a", Errors.POLICY_VIOLATION).getFirst()));
      many.addAll(created("b", Errors.NONE));
      assertThat(log.buildLogLine(ALICE, CREATE_TOPICS, many).orElseThrow())
          .startsWith("User:alice at 127.0.0.1 created the topic b, could not create");
    });
  }

  @Test
  void theAuditTopicNamesAnAclAsReleasedVersionsDo() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          AuditTrail trail = new AuditTrail(world, 1, true);
          Change change =
              new Change(Change.Deed.CREATE, "ACL ALLOW User:bob READ TOPIC a", "", Errors.NONE);
          new AuditLog(world.clock(), trail).logChanges(ALICE, CREATE_ACLS, List.of(change));
          assertThat(trail.awaitBatch().getFirst().json())
              .contains("\"resource\":\"rule ALLOW User:bob READ TOPIC a\"");
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void noClientCanFillTheLog() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() -> {
      AuditLog log = new AuditLog(world.clock(), new AuditTrail(world, 1, false));
      assertThat(log.buildLogLine(ALICE, CREATE_TOPICS, created("a\n", Errors.NONE)))
          .contains("User:alice at 127.0.0.1 created the topic a\\n");
      assertThat(
              log.buildLogLine(ALICE, CREATE_TOPICS, created("a".repeat(5_000), Errors.NONE))
                  .orElseThrow())
          .hasSizeLessThan(1_100);
      for (int i = 2; i < AuditLog.MAX_LINES; i++) {
        assertThat(log.buildLogLine(ALICE, CREATE_TOPICS, created("x", Errors.NONE))).isPresent();
      }
      assertThat(log.buildLogLine(ALICE, CREATE_TOPICS, created("x", Errors.NONE))).isEmpty();
      assertThat(log.buildLogLine(ALICE, CREATE_TOPICS, created("x", Errors.NONE))).isEmpty();
      world.threads().sleep(TimeUnit.MINUTES.toNanos(1));
      assertThat(log.buildLogLine(ALICE, CREATE_TOPICS, created("x", Errors.NONE)).orElseThrow())
          .contains("2 requests with changes");
      assertThat(log.buildLogLine(ALICE, CREATE_TOPICS, created("x", Errors.NONE)).orElseThrow())
          .endsWith(" x");
    });
  }

  @Test
  void neitherUnknownOutcomesNorAnotherPrincipalHideAChange() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    Client bob =
        new Client(
            2,
            "CLIENTS",
            ALICE.localAddress(),
            ALICE.remoteAddress(),
            new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "bob"));
    world.run(() -> {
      AuditLog log = new AuditLog(world.clock(), new AuditTrail(world, 1, false));
      for (Errors outcome : List.of(Errors.REQUEST_TIMED_OUT, Errors.NONE)) {
        for (int i = 0; i <= AuditLog.MAX_LINES; i++) {
          assertThat(log.buildLogLine(bob, CREATE_TOPICS, created("x", outcome)).isPresent())
              .isEqualTo(i < AuditLog.MAX_LINES);
        }
      }

      assertThat(log.buildLogLine(ALICE, CREATE_TOPICS, created("x", Errors.NONE))).isPresent();
    });
  }

  @Test
  void kafkaStreamsLeavesTheLinesOfOtherChanges() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          AuditLog log = new AuditLog(world.clock(), new AuditTrail(world, 1, false));
          List<Change> purged = deletedRecords("app-a-repartition");
          for (int i = 0; i < AuditLog.MAX_LINES; i++) {
            assertThat(log.buildLogLine(ALICE, DELETE_RECORDS, purged).isPresent())
                .isEqualTo(i < AuditLog.MAX_LINES_OF_STREAMS);
          }
          List<Change> mixed = deletedRecords("app-a-repartition", "orders");
          assertThat(log.buildLogLine(ALICE, DELETE_RECORDS, mixed)).isPresent();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void requestsForTokensLeaveTheLinesOfOtherChanges() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() -> {
      AuditLog log = new AuditLog(world.clock(), new AuditTrail(world, 1, false));
      List<Change> renewed = List.of(new Change(Change.Deed.RENEW, "token", "", Errors.NONE));
      for (int i = 0; i < AuditLog.MAX_LINES; i++) {
        assertThat(log.buildLogLine(ALICE, RENEW_DELEGATION_TOKEN, renewed).isPresent())
            .isEqualTo(i < AuditLog.MAX_LINES_OF_TOKENS);
      }
      assertThat(log.buildLogLine(ALICE, CREATE_TOPICS, created("x", Errors.NONE))).isPresent();
    });
  }
}
