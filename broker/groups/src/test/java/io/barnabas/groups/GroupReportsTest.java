package io.barnabas.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.Operation;
import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.groups.reports.GroupReporters;
import io.barnabas.groups.reports.LagSampler;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.log.batch.Origin;
import io.barnabas.net.Access;
import io.barnabas.replica.Acks;
import io.barnabas.reports.Query;
import io.barnabas.reports.groups.GroupEventsQuery;
import io.barnabas.reports.groups.GroupQuery;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.groups.GroupsQuery;
import io.barnabas.reports.groups.GroupsReport;
import io.barnabas.reports.groups.LagSample;
import io.barnabas.reports.groups.RecordTimesQuery;
import io.barnabas.reports.groups.SuspectsQuery;
import io.barnabas.reports.json.Json;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** The reports about groups, on a simulated node with the topics "open" and "secret". */
class GroupReportsTest {
  private static final Access NO_SECRETS = (_, _, name) -> !name.contains("secret");
  private static final GroupsQuery ALL = new GroupsQuery(Optional.empty(), Optional.empty());

  private static final SuspectsQuery WITH_UNUSED =
      new SuspectsQuery(Optional.empty(), Optional.empty(), true);

  private record Fixture(
      DataNode node, Groups groups, LagSampler lags, List<Operation> operations) {
    <R> R ask(Query<R> query, Access access) {
      Operation operation =
          operations.stream().filter(it -> it.request().isInstance(query)).findAny().orElseThrow();
      operation.acl().check(access);
      var handler = ((Operation.InDescribeCluster) operation.carrier()).handler();
      return query.responseType().cast(handler.apply(query, new FakeCall(0, "c", access)).join());
    }

    void reset(String group, String topic, long offset) {
      var admin = Optional.of(new GroupCommand.Client("adminclient-1", "/127.0.0.1"));
      groups
          .coordinator()
          .submit(
              group,
              new GroupCommand.Commit(request(group, topic, offset), 9, Optional.empty(), admin))
          .join();
    }

    void commit(String group, int memberEpoch, String topic, long offset) {
      var request =
          request(group, topic, offset).setMemberId("m").setGenerationIdOrMemberEpoch(memberEpoch);
      groups
          .coordinator()
          .submit(group, new GroupCommand.Commit(request, 9, Optional.empty(), Optional.empty()))
          .join();
    }

    private static OffsetCommitRequestData request(String group, String topic, long offset) {
      OffsetCommitRequestTopic committed =
          new OffsetCommitRequestTopic()
              .setName(topic)
              .setPartitions(
                  List.of(new OffsetCommitRequestPartition().setCommittedOffset(offset)));
      return new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(committed));
    }

    /** Lets a member join, or renew its session. Returns its epoch. */
    int join(String group, String... topics) {
      var join =
          new ConsumerGroupHeartbeatRequestData()
              .setGroupId(group)
              .setMemberId("m")
              .setRebalanceTimeoutMs(300_000)
              .setSubscribedTopicNames(List.of(topics))
              .setTopicPartitions(List.of());
      heartbeat(join);
      return ask(new GroupQuery(group), Access.UNLIMITED).generation().orElseThrow();
    }

    void leave(String group) {
      heartbeat(
          new ConsumerGroupHeartbeatRequestData()
              .setGroupId(group)
              .setMemberId("m")
              .setMemberEpoch(-1));
    }

    private void heartbeat(ConsumerGroupHeartbeatRequestData request) {
      var client = new GroupCommand.Client("c", "/127.0.0.1");
      var command =
          new GroupCommand.ConsumerHeartbeat(
              request, 1, client, "", node.image(), Optional.empty(), _ -> true);
      groups.coordinator().submit(request.groupId(), command).join();
    }

    /** A member joins, commits and leaves. */
    void visit(String group, String topic, long offset) {
      commit(group, join(group, topic), topic, offset);
      leave(group);
    }

    /** Appends two records. Returns the log end offset. */
    long produce(String topic) {
      var id = new TopicIdPartition(node.image().topicIds().get(topic), 0, topic);
      append(node, id, 2);
      return node.replicas.get(id).orElseThrow().view().logEndOffset();
    }

    List<String> suspects(Access access) {
      return ask(SuspectsQuery.ALL, access).suspects().stream()
          .map(it -> it.group() + " " + it.signs() + " " + it.marks())
          .toList();
    }

    void pass(int seconds) {
      node.world.threads().sleep(TimeUnit.SECONDS.toNanos(seconds));
    }
  }

  private static void run(long sampleBytes, Consumer<Fixture> body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThat(world.run(() -> DataNode.with(world, node -> run(node, sampleBytes, body))))
        .isEqualTo(RunEnd.FINISHED);
  }

  private static void run(DataNode node, long sampleBytes, Consumer<Fixture> body)
      throws Exception {
    node.topic(Topic.GROUP_METADATA_TOPIC_NAME, 2, Map.of());
    for (String name : List.of("open", "secret")) {
      var id = new TopicIdPartition(node.topic(name, 1, Map.of()), 0, name);
      append(node, id, 2);
      node.world.threads().sleep(TimeUnit.SECONDS.toNanos(5));
      append(node, id, 1);
    }
    NodeSettings settings =
        SettingCatalog.of(GroupCoordinatorSettings.ALL)
            .parse(Map.of("log.dirs", "/data", "node.id", "1"));
    try (Coordinator<GroupsState, GroupCommand> groups =
        GroupCoordination.of(node.world, settings, node.replicas, Optional.empty())) {
      groups.accept(node.image());
      while (!isLoaded(groups)) {
        node.world.threads().sleep(1_000_000);
      }
      LagSampler lags =
          new LagSampler(
              node.world,
              groups,
              node.replicas,
              Optional.empty(),
              Heaps.of(GroupDeclarations.LAG_TRENDS, sampleBytes));
      try (var _ = lags.start()) {
        body.accept(
            new Fixture(
                node,
                new Groups(groups),
                lags,
                GroupReporters.of(node.world, groups, node.replicas, lags)));
      }
    }
  }

  private static void append(DataNode node, TopicIdPartition id, int count) {
    SimpleRecord[] records = new SimpleRecord[count];
    Arrays.fill(records, new SimpleRecord(node.world.clock().wallTimeMillis(), new byte[1]));
    var _ =
        node.replicas
            .get(id)
            .orElseThrow()
            .append(
                MemoryRecords.withRecords(Compression.NONE, records).buffer(),
                Origin.CLIENT,
                Acks.ALL);
  }

  private static boolean isLoaded(Coordinator<GroupsState, GroupCommand> groups) {
    try {
      return !groups.readAll(_ -> true).isEmpty();
    } catch (CoordinatorLoadInProgressException e) {
      return false;
    }
  }

  @Test
  void noReportShowsWhatTheAclsHide() {
    run(
        1 << 20,
        at -> {
          at.reset("g", "open", 1);
          at.reset("g", "secret", 0);
          at.reset("secret-group", "open", 0);
          at.pass(25);
          Query<?> times = new RecordTimesQuery(Map.of("secret", Map.of(0, 0L)));
          for (Query<?> query :
              List.of(
                  new GroupQuery("g"),
                  ALL,
                  new GroupEventsQuery(
                      Optional.empty(),
                      OptionalLong.empty(),
                      OptionalLong.empty(),
                      Optional.empty(),
                      9),
                  times)) {
            assertThat(Json.of(at.ask(query, Access.UNLIMITED))).contains("secret");
            assertThat(Json.of(at.ask(query, NO_SECRETS))).doesNotContain("secret");
          }
          assertThat(at.ask(new GroupQuery("g"), Access.UNLIMITED).samples())
              .map(LagSample::lag)
              .containsExactly(5L, 5L);
          assertThat(at.ask(new GroupQuery("g"), NO_SECRETS).samples()).isEmpty();
          assertThat(
                  at.ask(new GroupsQuery(Optional.empty(), Optional.of("secret")), NO_SECRETS)
                      .groups())
              .isEmpty();
          assertThat(Json.of(at.ask(WITH_UNUSED, Access.UNLIMITED))).contains("secret");
          assertThat(Json.of(at.ask(WITH_UNUSED, NO_SECRETS))).doesNotContain("secret");
          assertThat(at.ask(WITH_UNUSED, NO_SECRETS).hidden()).isOne();
          Access nothing = (_, _, _) -> false;
          assertThat(at.ask(WITH_UNUSED, nothing).hidden()).isZero();
          GroupsQuery rebalancing = new GroupsQuery(Optional.empty(), Optional.empty(), 2);
          assertThat(at.ask(rebalancing, Access.UNLIMITED).groups()).isEmpty();
          assertThatThrownBy(() -> at.ask(new GroupQuery("secret-group"), NO_SECRETS))
              .isInstanceOf(GroupAuthorizationException.class);
        });
  }

  @Test
  void ofManyGroupsOnlyThoseWithSignsOfAProblemAreSuspects() {
    run(
        8 << 20,
        at -> {
          IntStream.range(0, 500).forEach(i -> at.reset("idle-" + i, "secret", i % 4));
          at.reset("abandoned", "open", 3);
          at.join("misspelled", "typo");
          var open = new TopicIdPartition(at.node().image().topicIds().get("open"), 0, "open");
          for (int round = 0; round < 8; round++) {
            at.join("silent", "secret");
            append(at.node(), open, 1);
            at.pass(10);
            if (round == 3) {
              assertThat(at.suspects(Access.UNLIMITED))
                  .containsExactly("misspelled [MISSING_TOPIC] {}", "abandoned [ABANDONED] {}");
            }
          }
          assertThat(at.suspects(Access.UNLIMITED))
              .containsExactly("abandoned [ABANDONED] {}", "silent [UNCOMMITTED] {secret={0=3}}");
          assertThat(at.suspects(NO_SECRETS))
              .containsExactly("abandoned [ABANDONED] {}", "silent [HIDDEN] {}");
        });
  }

  @Test
  void aMemberThatStopsCommittingIsOverdueAndASlowOneFallsBehind() {
    run(
        1 << 20,
        at -> {
          var open = new TopicIdPartition(at.node().image().topicIds().get("open"), 0, "open");
          for (int round = 1; round <= 13; round++) {
            append(at.node(), open, 10);
            long end = 3 + 10L * round;
            at.commit("quick", at.join("quick", "open"), "open", end);
            at.commit("slow", at.join("slow", "open"), "open", round);
            int epoch = at.join("hung", "open");
            if (round <= 5) {
              at.commit("hung", epoch, "open", end);
              assertThat(at.lags().overduePartitions()).isEmpty();
            }
            at.pass(10);
          }
          assertThat(at.lags().overduePartitions()).isEqualTo(Map.of("hung", 1L));
          assertThat(at.ask(SuspectsQuery.ALL, Access.UNLIMITED).suspects())
              .map(it -> it.group() + " " + it.signs().getFirst())
              .containsExactly("hung OVERDUE", "slow FALLS_BEHIND");
        });
  }

  @Test
  void membersThatComeAndGoAreStuckOnlyIfTheyDoNotAdvanceInTheirTopics() {
    run(
        1 << 20,
        at -> {
          at.visit("moved-on", "secret", 0);
          for (int round = 1; round <= 8; round++) {
            long end = at.produce("open");
            at.visit("job", "open", end);
            at.visit("moved-on", "open", end);
            at.visit("crashing", "open", 1);
            at.produce("open");
            at.pass(25);
            if (round >= 4) {
              assertThat(at.lags().overduePartitions()).isEqualTo(Map.of("crashing", 1L));
            }
          }
          assertThat(at.suspects(Access.UNLIMITED))
              .filteredOn(it -> !it.contains(" [REBALANCES] "))
              .containsExactly("crashing [OVERDUE, REBALANCES] {}");
          at.visit("crashing", "open", at.produce("open"));
          at.pass(11);
          assertThat(at.lags().overduePartitions()).isEmpty();
        });
  }

  @Test
  void aGroupWithoutMembersIsASuspectOnlyNearTheRetentionOrAfterALongTime() {
    run(
        1 << 20,
        at -> {
          at.node().topic("brief", 1, Map.of("retention.ms", "600000"));
          at.groups().coordinator().accept(at.node().image());
          for (int round = 0; round < 4; round++) {
            at.visit("job", "open", at.produce("open"));
            at.pass(1_000);
          }
          at.visit("new-job", "open", at.produce("open"));
          at.visit("job", "open", at.produce("open"));
          at.visit("hurried", "brief", at.produce("brief"));
          for (int minute = 1; minute <= 61; minute++) {
            at.produce("open");
            at.produce("brief");
            at.pass(60);
            if (minute == 7) {
              assertThat(at.ask(WITH_UNUSED, Access.UNLIMITED).suspects()).isEmpty();
            } else if (minute == 8 || minute == 59) {
              assertThat(at.suspects(Access.UNLIMITED)).containsExactly("hurried [ABANDONED] {}");
            }
          }
          assertThat(at.suspects(Access.UNLIMITED))
              .containsExactlyInAnyOrder("job [ABANDONED] {}", "hurried [ABANDONED] {}");
        });
  }

  @Test
  void retentionIsNearByTheWaitOfRecordsOrByTheirSize() {
    run(
        1 << 20,
        at -> {
          at.node().topic("brief", 1, Map.of("retention.ms", "7200000"));
          at.node().topic("small", 1, Map.of("retention.bytes", "10000"));
          at.groups().coordinator().accept(at.node().image());
          at.visit("quiet", "brief", at.produce("brief"));
          at.visit("flooded", "small", at.produce("small"));
          at.pass(3_600);
          at.produce("brief");
          at.produce("small");
          at.pass(4_000);
          assertThat(at.suspects(Access.UNLIMITED)).isEmpty();

          for (int batch = 0; batch < 110; batch++) {
            at.produce("small");
          }
          at.pass(1_500);
          assertThat(at.suspects(Access.UNLIMITED))
              .containsExactlyInAnyOrder("quiet [ABANDONED] {}", "flooded [ABANDONED] {}");
        });
  }

  @Test
  void runsThatFindOnlyATransactionMarkerAreNoCrashLoop() {
    run(
        1 << 20,
        at -> {
          // Many clients commit the offset after the last record, which is that of its marker.
          long marker = at.produce("open") - 1;
          for (int round = 0; round < 5; round++) {
            at.visit("job", "open", marker);
            at.pass(120);
          }
          at.produce("open");
          at.pass(100);
          assertThat(at.lags().overduePartitions()).isEmpty();
        });
  }

  @Test
  void aGroupWithMembersAndWithoutSamplesIsASuspect() {
    run(
        0,
        at -> {
          for (int round = 0; round < 7; round++) {
            assertThat(at.suspects(Access.UNLIMITED)).hasSize(round < 6 ? 0 : 1);
            at.join("g", "open");
            at.pass(11);
          }
          assertThat(at.suspects(Access.UNLIMITED)).containsExactly("g [UNSAMPLED] {}");
        });
  }

  @Test
  void aRecordHasTheTimeOfItsBatch() {
    run(
        0,
        at -> {
          assertThat(timeAt(at, 2).orElseThrow() - timeAt(at, 1).orElseThrow())
              .isBetween(5_000L, 5_999L);
          assertThat(timeAt(at, 0)).isEqualTo(timeAt(at, 1));
          assertThat(timeAt(at, 3)).isEmpty();
          assertThat(timeAt(at, 99)).isEmpty();
        });
  }

  private static Optional<Long> timeAt(Fixture at, long offset) {
    return at
        .ask(new RecordTimesQuery(Map.of("open", Map.of(0, offset))), Access.UNLIMITED)
        .timestampsMs()
        .values()
        .stream()
        .flatMap(topic -> topic.values().stream())
        .findAny();
  }

  @Test
  void groupsBeyondTheLimitHaveNoSamples() {
    run(
        1_200,
        at -> {
          List.of("a", "b", "c", "d").forEach(group -> at.reset(group, "open", 0));
          at.pass(25);
          assertThat(at.ask(ALL, Access.UNLIMITED).groups())
              .map(GroupsReport.Summary::sampledLag)
              .containsExactly(3L, 3L, 0L, 0L);
        });
  }

  @Test
  void aMemberHasTheTimeOfItsLastHeartbeat() {
    run(
        0,
        at -> {
          at.join("g", "open", "typo");
          at.pass(7);
          GroupReport report = at.ask(new GroupQuery("g"), Access.UNLIMITED);
          assertThat(report.timeMs() - report.members().getFirst().lastHeartbeatMs().orElseThrow())
              .isBetween(7_000L, 7_999L);
          assertThat(report.topics()).containsExactly("open");
          assertThat(report.missingTopics()).containsExactly("typo");
        });
  }
}
