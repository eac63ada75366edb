package io.barnabas.queues.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.Operation;
import io.barnabas.api.Route;
import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.groups.GroupCoordination;
import io.barnabas.groups.GroupCoordinatorSettings;
import io.barnabas.groups.GroupDeclarations;
import io.barnabas.groups.machine.GroupExtension;
import io.barnabas.groups.reports.GroupReporters;
import io.barnabas.groups.reports.LagSampler;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.log.batch.Origin;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.net.Access;
import io.barnabas.queues.settings.ShareSettings;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.state.StateSummary;
import io.barnabas.replica.Acks;
import io.barnabas.reports.groups.GroupQuery;
import io.barnabas.reports.groups.GroupReport;
import io.barnabas.reports.groups.LagSample;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** The APIs of share groups, on a simulated node whose topic "jobs" has ten records. */
class ShareGroupHandlersTest {
  private static final String GROUP = "team:workers";

  private static final class Fixture {
    final FakeShareStates store = new FakeShareStates();
    final DataNode node;
    final Coordinator<GroupsState, GroupCommand> coordinator;
    final SharePartitionKey key;
    final Optional<GroupExtension> extension;
    final List<Route<?>> routes;
    final List<String> audited = new ArrayList<>();
    Access access = Access.UNLIMITED;

    Fixture(DataNode node) throws Exception {
      this.node = node;
      node.topic(Topic.GROUP_METADATA_TOPIC_NAME, 1, Map.of());
      key = new SharePartitionKey(GROUP, node.topic("jobs", 1, Map.of()), 0);
      SimpleRecord[] records = new SimpleRecord[10];
      Arrays.fill(records, new SimpleRecord(node.world.clock().wallTimeMillis(), new byte[1]));
      var _ =
          node.replicas
              .require(key.topicId(), 0)
              .append(
                  MemoryRecords.withRecords(Compression.NONE, records).buffer(),
                  Origin.CLIENT,
                  Acks.ALL);
      NodeSettings settings =
          SettingCatalog.of(ShareSettings.ALL, GroupCoordinatorSettings.ALL)
              .parse(Map.of("log.dirs", "/data", "node.id", "1"));
      extension = Optional.of(new ShareGroupExtension(node.world, settings, store));
      coordinator = GroupCoordination.of(node.world, settings, node.replicas, extension);
      routes =
          new ShareGroups(
                  coordinator,
                  node::image,
                  store,
                  node.replicas,
                  _ -> new GroupCommand.Client("c", "/127.0.0.1"))
              .routes();
    }

    List<LagSample> samples(LagSampler lags, Access access) {
      return GroupReporters.of(node.world, coordinator, node.replicas, lags).stream()
          .filter(operation -> operation.request() == GroupQuery.class)
          .map(operation -> (GroupReport) ask(operation, access))
          .findAny()
          .orElseThrow()
          .samples();
    }

    private static Object ask(Operation operation, Access access) {
      return ((Operation.InDescribeCluster) operation.carrier())
          .handler()
          .apply(new GroupQuery(GROUP), new FakeCall(0, "c", access))
          .join();
    }

    void shareVersion(int level) {
      node.apply(
          List.of(new MetadataRecord.FeatureLevelSet(Features.SHARE_VERSION, (short) level)));
      coordinator.accept(node.image());
    }

    /** In simulated time. */
    void pass(int seconds) {
      node.world.threads().sleep(TimeUnit.SECONDS.toNanos(seconds));
    }

    @SuppressWarnings("unchecked")
    <A extends ApiMessage> A send(ApiMessage request, Class<A> type) {
      var route =
          (Route<ApiMessage>)
              routes.stream()
                  .filter(it -> it.handler().api().id == request.apiKey())
                  .findAny()
                  .orElseThrow();
      FakeCall call = new FakeCall(request.highestSupportedVersion(), "c", access);
      route.handler().handle(request, call);
      A response = call.await(type);
      route.auditor().stream()
          .flatMap(it -> it.changes(request, response, node.image()))
          .forEach(change -> audited.add(change.toString()));
      return response;
    }

    short join() {
      return send(
              new ShareGroupHeartbeatRequestData()
                  .setGroupId(GROUP)
                  .setMemberId("m")
                  .setSubscribedTopicNames(List.of("jobs")),
              ShareGroupHeartbeatResponseData.class)
          .errorCode();
    }

    short describe() {
      return send(
              new ShareGroupDescribeRequestData().setGroupIds(List.of(GROUP)),
              ShareGroupDescribeResponseData.class)
          .groups()
          .getFirst()
          .errorCode();
    }

    short reset(int partition, long offset) {
      var topic =
          new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic()
              .setTopicName("jobs");
      topic
          .partitions()
          .add(
              new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition()
                  .setPartitionIndex(partition)
                  .setStartOffset(offset));
      var request = new AlterShareGroupOffsetsRequestData().setGroupId(GROUP);
      request.topics().add(topic);
      var response = send(request, AlterShareGroupOffsetsResponseData.class);
      return response.responses().isEmpty()
          ? response.errorCode()
          : response.responses().find("jobs").partitions().getFirst().errorCode();
    }

    short delete() {
      var request = new DeleteShareGroupOffsetsRequestData().setGroupId(GROUP);
      request
          .topics()
          .add(
              new DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic()
                  .setTopicName("jobs"));
      var response = send(request, DeleteShareGroupOffsetsResponseData.class);
      return response.responses().isEmpty()
          ? response.errorCode()
          : response.responses().getFirst().errorCode();
    }

    DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup offsets(
        boolean all) {
      var topic =
          new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic()
              .setTopicName("jobs")
              .setPartitions(List.of(0));
      var group =
          new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
              .setGroupId(GROUP)
              .setTopics(all ? null : List.of(topic));
      return send(
              new DescribeShareGroupOffsetsRequestData().setGroups(List.of(group)),
              DescribeShareGroupOffsetsResponseData.class)
          .groups()
          .getFirst();
    }

    DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition offset() {
      return offsets(false).topics().getFirst().partitions().getFirst();
    }

    List<Short> errorsOfAllApis() {
      return List.of(join(), describe(), reset(0, 1), delete(), offsets(true).errorCode());
    }
  }

  private interface Body {
    void run(Fixture fixture) throws Exception;
  }

  private static void run(Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    DataNode.Body onNode =
        node -> {
          Fixture fixture = new Fixture(node);
          try (var _ = fixture.coordinator) {
            fixture.shareVersion(1);
            fixture.pass(5);
            body.run(fixture);
          }
        };
    assertThat(world.run(() -> DataNode.with(world, onNode))).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void offsetsAreSetBeforeTheGroupExistsAndThenDeleted() {
    run(it -> {
      assertThat(it.offset().startOffset()).isEqualTo(-1);
      it.reset(0, 4);
      it.reset(1, 4);
      it.reset(0, -2);
      assertThat(it.offset().startOffset()).isEqualTo(4);
      assertThat(it.offsets(true)).isEqualTo(it.offsets(false));
      it.delete();
      it.delete();
      assertThat(it.store.states).isEmpty();
      assertThat(it.offsets(true).topics()).isEmpty();
      assertThat(it.audited)
          .map(line -> line.replace("the offset of the group team:workers for the ", ""))
          .containsExactly(
              "reset partition jobs-0 to 4",
              "could not reset partition jobs-1 to 4 (UNKNOWN_TOPIC_OR_PARTITION)",
              "could not reset partition jobs-0 to -2 (INVALID_REQUEST)",
              "deleted topic jobs",
              "could not delete topic jobs (UNKNOWN_TOPIC_OR_PARTITION)");
    });
  }

  @Test
  void theLagAndItsSamplesLeaveOutFinishedRecords() {
    run(it -> {
      it.reset(0, 0);
      it.store.states.put(it.key, new StateSummary(3, 0, 4, 1));
      assertThat(it.offset().lag()).isEqualTo(5);
      var lags =
          new LagSampler(
              it.node.world,
              it.coordinator,
              it.node.replicas,
              it.extension,
              Heaps.of(GroupDeclarations.LAG_TRENDS, 10_000));
      try (var _ = lags.start()) {
        it.pass(15);
        it.store.isDown = true;
        it.pass(15);
      }

      assertThat(it.samples(lags, it.access)).map(LagSample::lag).containsExactly(5L);
      assertThat(it.samples(lags, (_, _, name) -> name.equals(GROUP))).isEmpty();
    });
  }

  @Test
  void aResetCompletesWhenTheShareCoordinatorIsBack() {
    run(it -> {
      it.reset(0, 1);
      it.store.isDown = true;
      assertThat(List.of(it.offsets(true).errorCode(), it.reset(0, 2)))
          .containsOnly(Errors.COORDINATOR_NOT_AVAILABLE.code());
      assertThat(it.offsets(false).errorCode())
          .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
      it.store.isDown = false;
      it.pass(5);
      assertThat(it.offset().startOffset()).isEqualTo(2);
    });
  }

  @Test
  void aStateWithAHigherEpochIsKeptByAJoinAndReplacedByAReset() {
    run(it -> {
      it.store.states.put(it.key, new StateSummary(50, 0, 8, 0));
      it.join();
      it.pass(60);
      assertThat(it.offset().startOffset()).isEqualTo(8);
      it.store.states.put(it.key, new StateSummary(90, 0, 8, 0));
      assertThat(it.reset(0, 2)).isZero();
      assertThat(it.offset().startOffset()).isEqualTo(2);
    });
  }

  @Test
  void allApisNeedTheFeatureAndAclsOnTheGroupAndTheTopic() {
    run(it -> {
      assertThat(List.of(it.reset(0, 1), it.join(), it.describe())).containsOnly((short) 0);
      it.access = (_, _, name) -> name.equals(GROUP);
      assertThat(
              List.of(
                  it.join(), it.describe(), it.reset(0, 2), it.delete(), it.offset().errorCode()))
          .containsOnly(Errors.TOPIC_AUTHORIZATION_FAILED.code());
      assertThat(it.offset().startOffset()).isEqualTo(-1);
      assertThat(it.offsets(true).topics()).isEmpty();
      it.access = (_, _, name) -> !name.equals(GROUP);
      assertThat(it.errorsOfAllApis()).containsOnly(Errors.GROUP_AUTHORIZATION_FAILED.code());
      it.shareVersion(0);
      assertThat(it.errorsOfAllApis()).containsOnly(Errors.UNSUPPORTED_VERSION.code());
    });
  }
}
