package io.barnabas.api.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.Client;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bounds of the records that wait for the audit's topic. */
class AuditTrailTest {
  private static final Client CLIENT =
      new Client(
          1,
          "PLAINTEXT",
          new InetSocketAddress(9092),
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 5_000));

  private static AuditRecord created(String topic) {
    return new AuditRecord(CLIENT, ApiKeys.CREATE_TOPICS, "CREATE", topic, AuditRecord.DONE, "");
  }

  private static void run(Consumer<AuditTrail> body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThat(world.run(() -> body.accept(new AuditTrail(world, 7, true))))
        .isEqualTo(RunEnd.FINISHED);
  }

  /** All records until the trail ends. */
  private static List<String> rest(AuditTrail trail) {
    trail.close();
    List<String> all = new ArrayList<>();
    for (List<AuditTrail.Line> lines = trail.awaitBatch();
        !lines.isEmpty();
        lines = trail.awaitBatch()) {
      lines.forEach(line -> all.add(line.json()));
    }
    return all;
  }

  @Test
  void whatIsTooMuchIsCounted() {
    run(trail -> {
      for (int i = 0; i < AuditTrail.MAX_PER_MINUTE + 10; i++) {
        trail.recordChange(created("topic " + i));
      }
      assertThat(rest(trail))
          .hasSize(AuditTrail.MAX_PER_MINUTE + 1)
          .last()
          .asString()
          .endsWith("\"node\":7,\"omitted\":10}");
    });
  }

  @Test
  void recordsThatWaitTakeLittleMemory() {
    run(trail -> {
      for (int i = 0; i < AuditTrail.MAX_PER_MINUTE; i++) {
        trail.recordChange(
            new AuditRecord(
                CLIENT,
                ApiKeys.CREATE_ACLS,
                "\u0001".repeat(100_000),
                "\u0001".repeat(100_000),
                AuditRecord.DONE,
                "\u0001".repeat(100_000)));
      }
      List<String> kept = rest(trail);
      assertThat(kept.stream().mapToLong(String::length).sum()).isLessThan(5 << 20);
      assertThat(kept).last().asString().contains("omitted");
    });
  }

  @Test
  void namesCannotForgeFields() {
    run(trail -> {
      trail.recordChange(created("a\",\"outcome\":\"x\\\n\uD83D\uDE00"));
      assertThat(rest(trail).getFirst())
          .contains("\"a\\\",\\\"outcome\\\":\\\"x\\\\\\u000a\\ud83d\\ude00\"");
    });
  }

  private static AuditRecord ofToken(String detail) {
    return new AuditRecord(CLIENT, ApiKeys.CREATE_DELEGATION_TOKEN, "CREATE", "token", "", detail);
  }

  @Test
  void requestsForTokensLeaveTheRecordsOfOtherChanges() {
    run(trail -> {
      for (int i = 0; i < AuditTrail.MAX_PER_MINUTE; i++) {
        trail.recordRefusal(ofToken("for " + i));
        trail.recordChange(ofToken(""));
      }
      trail.recordRefusal(created("refused"));
      for (int i = 1; i < AuditTrail.MAX_PER_MINUTE; i++) {
        trail.recordChange(created("topic"));
      }
      List<String> kept = rest(trail);
      assertThat(kept.stream().filter(line -> line.contains("CreateTopics")).count())
          .isEqualTo(AuditTrail.MAX_PER_MINUTE);
      assertThat(kept.stream().filter(line -> line.contains("token")).count())
          .isEqualTo(AuditTrail.MAX_OF_TOKENS_PER_MINUTE);
    });
  }

  private static AuditRecord deletedRecords(String topic) {
    return new AuditRecord(
        CLIENT, ApiKeys.DELETE_RECORDS, "", "partition " + topic + "-12", AuditRecord.DONE, "");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "app-counts-repartition",
        "app-join-subscription-response-topic",
        "app-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic"
      })
  void kafkaStreamsLeavesTheRecordsOfOtherChanges(String repartitionTopic) {
    run(trail -> {
      for (int i = 0; i < AuditTrail.MAX_PER_MINUTE; i++) {
        trail.recordChange(deletedRecords(repartitionTopic));
      }
      for (int i = 0; i < AuditTrail.MAX_PER_MINUTE; i++) {
        trail.recordChange(deletedRecords("orders"));
      }
      List<String> kept = rest(trail);
      assertThat(kept.stream().filter(line -> line.contains("orders")).count())
          .isEqualTo(AuditTrail.MAX_PER_MINUTE);
      assertThat(kept).anyMatch(line -> line.contains(repartitionTopic));
    });
  }

  @Test
  void requestsForTokensLeaveMostOfTheMemory() {
    run(trail -> {
      for (int i = 0; i < AuditTrail.MAX_OF_TOKENS_PER_MINUTE; i++) {
        trail.recordChange(ofToken("\u0001".repeat(500)));
      }
      assertThat(rest(trail).stream().mapToLong(String::length).sum()).isLessThan(600 << 10);
    });
  }
}
