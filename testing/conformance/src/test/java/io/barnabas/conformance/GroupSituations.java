package io.barnabas.conformance;

import static io.barnabas.conformance.ExplainFixture.commands;
import static io.barnabas.conformance.ExplainFixture.finding;
import static io.barnabas.conformance.ExplainFixture.problems;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.group.GroupProblem;
import io.barnabas.reports.events.Event;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Groups that fall behind, stand still, keep rebalancing, get nothing, or lose their position. */
interface GroupSituations {
  long LIMIT_MS = 180_000;

  /** These groups stay problems of the cluster, which other tests need healthy. */
  int LAST = Integer.MAX_VALUE;

  /** A member with the group's name as its client id, which has all partitions. */
  private static KafkaConsumer<byte[], byte[]> member(
      ExplainFixture situation, String name, Map<String, String> others) throws Exception {
    Map<String, Object> settings =
        GroupMember.settings(situation.cluster().bootstrapServers(), name, others);
    settings.putAll(
        Map.of("client.id", name, "session.timeout.ms", "60000", "heartbeat.interval.ms", "3000"));
    KafkaConsumer<byte[], byte[]> consumer = situation.clients().consumer(settings);
    consumer.subscribe(Set.of(name));
    join(consumer, 1);
    return consumer;
  }

  private static void join(KafkaConsumer<byte[], byte[]> consumer, int generation)
      throws Exception {
    Await.until(
        "an assignment",
        LIMIT_MS,
        () -> {
          consumer.poll(Duration.ofMillis(50));
          return consumer.groupMetadata().generationId() >= generation
              && !consumer.assignment().isEmpty();
        });
    consumer.assignment().forEach(consumer::position);
  }

  private static void send(
      KafkaProducer<byte[], byte[]> producer, String topic, int partition, int records) {
    for (int i = 0; i < records; i++) {
      var _ = producer.send(new ProducerRecord<>(topic, partition, null, new byte[1]));
    }
    producer.flush();
  }

  private static void fill(ExplainFixture situation, String topic, int records) {
    try (var producer = situation.clients().producer(Map.of())) {
      send(producer, topic, 0, records);
    }
  }

  /** Explains a group of two partitions while its member polls and commits, and records come. */
  private static Explanation underLoad(
      ExplainFixture situation,
      String name,
      KafkaConsumer<byte[], byte[]> consumer,
      GroupProblem cause)
      throws Exception {
    try (var producer = situation.clients().producer(Map.of());
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor()) {
      Runnable turn =
          () -> {
            send(producer, name, 0, 20);
            send(producer, name, 1, 20);
            consumer.poll(Duration.ofMillis(50));
            consumer.commitSync();
          };
      var turns = load.scheduleWithFixedDelay(turn, 0, 1, TimeUnit.SECONDS);
      Explanation explanation = situation.explain(cause, "group", name);
      assertThat(turns.isDone()).as("the load has failed").isFalse();
      return explanation;
    }
  }

  @Test
  @Order(LAST)
  default void lagGrowsBecauseTheConsumerIsSlow(ExplainFixture situation) throws Exception {
    String name = situation.topic("slow-reader", 2, Map.of());
    try (var consumer = member(situation, name, Map.of("max.poll.records", "2"))) {
      Explanation explanation =
          underLoad(situation, name, consumer, GroupProblem.CONSUMERS_TOO_SLOW);

      assertThat(problems(explanation)).containsExactly("CONSUMERS_TOO_SLOW");
      Finding slow = finding(explanation, GroupProblem.CONSUMERS_TOO_SLOW);
      assertThat(slow.details()).hasSize(2).allMatch(line -> line.contains("records/s produced"));
      assertThat(slow.steps().getFirst().text()).contains("1 member for 2 partitions");
      assertThat(explanation.facts()).anyMatch(fact -> fact.startsWith("The oldest unread record"));
    }
  }

  @Test
  @Order(LAST)
  default void onePartitionIsStuckBecauseItIsPaused(ExplainFixture situation) throws Exception {
    String name = situation.topic("paused-reader", 2, Map.of());
    try (var consumer = member(situation, name, Map.of())) {
      consumer.poll(Duration.ofMillis(50));
      consumer.pause(Set.of(new TopicPartition(name, 1)));
      Explanation explanation = underLoad(situation, name, consumer, GroupProblem.PARTITION_STUCK);

      assertThat(problems(explanation)).containsExactly("PARTITION_STUCK");
      Finding stuck = finding(explanation, GroupProblem.PARTITION_STUCK);
      assertThat(stuck.what())
          .startsWith("paused-reader-1 is stuck at offset 0,")
          .doesNotContain("Also");
      assertThat(stuck.why().orElseThrow())
          .contains("client paused-reader", "has stopped fetching it");
      assertThat(situation.runSuggested(commands(stuck).getFirst()).exitCode()).isZero();
      Finding ofCluster =
          finding(
              situation.explain(GroupProblem.PARTITION_STUCK, "cluster"),
              GroupProblem.PARTITION_STUCK);
      assertThat(ofCluster.what()).isEqualTo("1 group is stuck: paused-reader.");
      assertThat(situation.runSuggested(commands(ofCluster).getFirst()).output())
          .contains("paused-reader-1 is stuck");
      assertThat(situation.run(List.of("groups", "list")).output())
          .containsPattern("paused-reader .* Partition stuck");
    }
  }

  @Test
  @Order(LAST)
  default void aGroupKeepsRebalancingBecauseAMemberPollsTooRarely(ExplainFixture situation)
      throws Exception {
    String name = situation.topic("rare-poller", 1, Map.of());
    try (var consumer = member(situation, name, Map.of("max.poll.interval.ms", "2000"))) {
      for (int round = 0; round < 3; round++) {
        int generation = consumer.groupMetadata().generationId();
        Await.until(
            "the member leaves",
            LIMIT_MS,
            () ->
                situation.admin().describeClassicGroups(Set.of(name)).all().get().values().stream()
                    .allMatch(group -> group.members().isEmpty()));
        join(consumer, generation + 1);
      }
    }
    var start = Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(0));
    situation.admin().alterConsumerGroupOffsets(name, start).all().get();
    Explanation explanation = situation.explain(GroupProblem.KEEPS_REBALANCING, "group", name);
    assertThat(problems(explanation)).containsExactly("KEEPS_REBALANCING");
    Finding finding = finding(explanation, GroupProblem.KEEPS_REBALANCING);
    assertThat(finding.why().orElseThrow())
        .startsWith("The client rare-poller at 127.0.0.1 exceeds max.poll.interval.ms");
    assertThat(finding.details().getFirst()).contains("client reason: consumer poll timeout");
    assertThat(situation.run(List.of("groups", "describe", name)).output())
        .contains("The last rebalance began at", "has left group rare-poller; client reason: ");

    situation.explain(GroupProblem.KEEPS_REBALANCING, "topic", name);

    situation.explain(GroupProblem.KEEPS_REBALANCING, "cluster");
    int coordinator =
        situation
            .admin()
            .describeClassicGroups(Set.of(name))
            .all()
            .get()
            .values()
            .iterator()
            .next()
            .coordinator()
            .id();
    situation.cluster().node(coordinator).stop();
    Explanation later = situation.explain(GroupProblem.KEEPS_REBALANCING, "group", name);
    assertThat(later.events()).isEqualTo(explanation.events());
    assertThat(later.events())
        .map(Event::message)
        .anyMatch(line -> line.startsWith("Preparing to rebalance group rare-poller"));
  }

  @Test
  @Order(LAST)
  default void aConsumerGetsNothingBecauseOfAnOpenTransaction(ExplainFixture situation)
      throws Exception {
    String name = situation.topic("held-reader", 1, Map.of());
    Map<String, String> open =
        Map.of("transactional.id", "pay svc", "transaction.timeout.ms", "900000");
    try (var consumer = member(situation, name, Map.of("isolation.level", "read_committed"));
        var producer = situation.clients().producer(open)) {
      ConsumerGroupMetadata group = consumer.groupMetadata();
      producer.initTransactions();
      producer.beginTransaction();
      send(producer, name, 0, 1);
      producer.sendOffsetsToTransaction(
          Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(0)), group);
      fill(situation, name, 50);
      Explanation explanation = situation.explain(GroupProblem.PENDING_OFFSETS, "group", name);

      assertThat(explanation.findings())
          .as("a transaction of a few seconds is only noted")
          .map(it -> it.severity() + " " + it.cause())
          .containsExactly("NOTE HELD_BY_TRANSACTION", "NOTE PENDING_OFFSETS");
      assertThat(situation.run(List.of("groups", "describe", name)).output())
          .contains("held up by the transaction pay svc, open for", "51 records in held-reader-0");
      Finding held = finding(explanation, GroupProblem.HELD_BY_TRANSACTION);
      assertThat(situation.runSuggested(commands(held).getFirst()).output()).contains("pay svc");
      producer.commitTransaction();
    }
  }

  @Test
  @Order(LAST)
  default void consumersGetNothingBecauseTheyStartedAtTheEndOrAreTooMany(ExplainFixture situation)
      throws Exception {
    String name = situation.topic("late-readers", 1, Map.of());
    fill(situation, name, 5);
    String servers = situation.cluster().bootstrapServers();
    Map<String, String> latest =
        Map.of("auto.offset.reset", "latest", "session.timeout.ms", "60000");
    try (var _ = new GroupMember(servers, name, name, latest);
        var _ = new GroupMember(servers, name, name, latest)) {
      Explanation explanation =
          situation.explain(
              it -> it.has(GroupProblem.STARTED_AT_END) && it.has(GroupProblem.IDLE_MEMBERS),
              "group",
              name);

      assertThat(explanation.isHealthy()).isTrue();
      assertThat(finding(explanation, GroupProblem.IDLE_MEMBERS).why().orElseThrow())
          .contains("1 partition for 2 members");
    }
  }

  @Test
  @Order(LAST)
  default void aConsumerGetsNothingBecauseItMayNotJoin(ExplainFixture situation) throws Exception {
    String name = situation.topic("barred-reader", 1, Map.of());
    ResourcePattern group = new ResourcePattern(ResourceType.GROUP, name, PatternType.LITERAL);
    AccessControlEntry describe =
        new AccessControlEntry("User:*", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW);
    situation.admin().createAcls(List.of(new AclBinding(group, describe))).all().get();
    String servers = situation.cluster().bootstrapServers();
    try (var member = new GroupMember(servers, name, name, Map.of("client.id", name))) {
      Await.until("the refusal", LIMIT_MS, () -> member.ended().isDone());
    }
    Explanation explanation =
        situation.explain(GroupProblem.CONSUMER_NOT_AUTHORIZED, "group", name);

    assertThat(explanation.findings().getFirst().why().orElseThrow())
        .endsWith("the operation READ on the group barred-reader.");
    situation.explain(GroupProblem.CONSUMER_NOT_AUTHORIZED, "cluster");
  }

  @Test
  @Order(LAST)
  default void recordsAreRepeatedAfterAResetAndSkippedAfterTheirDeletion(ExplainFixture situation)
      throws Exception {
    String name = situation.topic("moved-reader", 1, Map.of());
    TopicPartition partition = new TopicPartition(name, 0);
    fill(situation, name, 10);
    try (var consumer = member(situation, name, Map.of())) {
      consumer.commitSync(Map.of(partition, new OffsetAndMetadata(10)));
    }
    assertThat(situation.run(List.of("groups", "reset", name, "--to", "2", "--execute")).exitCode())
        .isZero();
    situation.admin().deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(7))).all().get();
    Explanation explanation = situation.explain(GroupProblem.OFFSET_OUT_OF_RANGE, "group", name);

    assertThat(problems(explanation)).containsExactly("OFFSET_OUT_OF_RANGE");
    // The member has only just left, so its absence is a note.
    assertThat(finding(explanation, GroupProblem.NO_MEMBERS).isProblem()).isFalse();
    assertThat(finding(explanation, GroupProblem.OFFSET_OUT_OF_RANGE).what())
        .contains("5 offsets in moved-reader-0");
    Finding reset = finding(explanation, GroupProblem.OFFSETS_RESET);
    assertThat(reset.what()).contains("client barnabas-cli", "moved-reader-0 from 10 to 2");
    assertThat(reset.why().orElseThrow()).contains("reads those records again");
  }
}
