package io.barnabas.queues.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.Lifecycle;
import io.barnabas.api.simulated.ControlNode;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ShareStateTopic;
import io.barnabas.queues.settings.ShareSettings;
import io.barnabas.settings.SettingCatalog;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The client with the handlers and the coordinator of a standalone node. */
class ShareStateClientTest {
  private static final SharePartitionKey KEY = new SharePartitionKey("a:b", new Uuid(1, 2), 0);
  private static final Uuid STATE_TOPIC = new Uuid(3, 4);
  private static final List<StateRange> RANGES =
      List.of(
          new StateRange(3, 4, DeliveryState.AVAILABLE, 2, 77, DeadLetterCause.NONE),
          new StateRange(5, 5, DeliveryState.ARCHIVING, 1, 0, DeadLetterCause.REJECTED),
          new StateRange(7, 9, DeliveryState.ACKNOWLEDGED, 1, 0, DeadLetterCause.NONE));
  private static final StateWrite WRITE = new StateWrite(1, 0, 3, 0, RANGES);

  @Test
  void theStateSurvivesPruningAndAReload() {
    run((node, store) -> {
      store.initialize(KEY, 1, -1).join();
      store.write(KEY, WRITE).join();
      node.world().threads().sleep(TimeUnit.MINUTES.toNanos(11));
      var log = node.replicas().require(STATE_TOPIC, 0).view();
      assertThat(List.of(log.logStartOffset(), log.logEndOffset())).containsExactly(2L, 3L);
      lead(node, 1, 1);
      assertThat(store.read(KEY, 2).join()).isEqualTo(new StoredState(1, 3, RANGES));
      assertThat(store.summary(KEY).join()).isEqualTo(new StateSummary(1, 2, 3, 3));
      assertThat(error(store.write(KEY, WRITE))).isEqualTo(Errors.FENCED_LEADER_EPOCH);
    });
  }

  @Test
  void aMissingStateHasTheErrorsOfTheContract() {
    run((node, store) -> {
      store.initialize(KEY, 1, -1).join();
      store.delete(KEY, 0).join();
      store.write(KEY, WRITE).join();
      store.delete(KEY, 1).join();
      assertThat(store.summary(KEY).join()).isEqualTo(StateSummary.UNINITIALIZED);
      assertThat(error(store.read(KEY, 0))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
      assertThat(error(store.write(KEY, WRITE))).isEqualTo(Errors.FENCED_STATE_EPOCH);
      commit(node, new MetadataRecord.TopicDeleted(KEY.topicId()));
      assertThat(error(store.initialize(KEY, 2, 0))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
      store.delete(KEY, 2).join();
    });
  }

  @Test
  void writesThatShareARequestKeepTheirBackoffsAndCauses() {
    run((_, store) -> {
      store.initialize(KEY, 1, 0).join();
      var ranges =
          IntStream.range(0, 300).mapToObj(i -> RANGES.get(i % 2).withOffsets(i, i)).toList();
      var writes =
          ranges.stream()
              .map(each -> store.write(KEY, new StateWrite(1, 0, 0, 0, List.of(each))))
              .toList();
      writes.forEach(CompletableFuture::join);
      assertThat(store.read(KEY, 0).join().ranges()).isEqualTo(ranges);
    });
  }

  @Test
  void thousandsOfCallsGetTheirOwnResults() {
    run((_, store) -> {
      var keys =
          IntStream.range(0, 3)
              .mapToObj(i -> new SharePartitionKey("g" + i, KEY.topicId(), 0))
              .toList();
      keys.forEach(key -> store.initialize(key, 1, 0).join());
      var writes =
          IntStream.range(0, 3_000)
              .mapToObj(i ->
                  store.write(
                      keys.get(i % 3),
                      new StateWrite(i % 2, 0, 0, 0, List.of(RANGES.getLast().withOffsets(i, i)))))
              .toList();
      for (int i = 0; i < writes.size(); i++) {
        assertThat(error(writes.get(i)))
            .isEqualTo(i % 2 == 0 ? Errors.FENCED_STATE_EPOCH : Errors.NONE);
      }
      assertThat(keys)
          .map(key -> store.summary(key).join().deliveryCompleteCount())
          .containsOnly(500);
    });
  }

  @Test
  void aCallWaitsForACoordinatorUntilItsTimeIsUpOrTheNodeStops() {
    run((node, store) -> {
      lead(node, PartitionImage.NO_LEADER, 1);
      assertThat(error(store.initialize(KEY, 1, 0))).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
      var waiting = store.initialize(KEY, 1, 0);
      lead(node, 1, 2);
      waiting.join();
      lead(node, PartitionImage.NO_LEADER, 3);
      var stopped = store.read(KEY, 0);
      store.close();
      assertThat(stopped).isCompletedExceptionally();
      assertThat(store.read(KEY, 0)).isCompletedExceptionally();
    });
  }

  private static Errors error(CompletableFuture<?> call) {
    return call.thenApply(_ -> Errors.NONE).exceptionally(Errors::forException).join();
  }

  private static void run(BiConsumer<ControlNode, ShareStateClient> body) {
    ControlNode.run(
        SettingCatalog.of(ShareSettings.ALL),
        node -> {
          var feature =
              new ShareStateFeature(
                  node.world(), node.settings().atStart(), node.controller(), node.replicas());
          Lifecycle lifecycle = new Lifecycle();
          node.install(feature);
          feature.start(lifecycle);
          commit(
              node,
              new MetadataRecord.FeatureLevelSet(Features.RELEASE, ShareStateTopic.FIRST_RELEASE),
              new MetadataRecord.TopicCreated("t", KEY.topicId()),
              new MetadataRecord.PartitionAdded(KEY.topicId(), 0, led(1, 0)),
              new MetadataRecord.TopicCreated(ShareStateTopic.NAME, STATE_TOPIC),
              new MetadataRecord.PartitionAdded(STATE_TOPIC, 0, led(1, 0)));
          var topic = new ConfigResource(ConfigResource.Type.TOPIC, ShareStateTopic.NAME);
          new TreeMap<>(feature.topics().getFirst().configs())
              .forEach((name, value) ->
                  commit(node, new MetadataRecord.ConfigChanged(topic, name, Optional.of(value))));
          body.accept(
              node,
              lifecycle.add(
                  "The client", new ShareStateClient(node.world(), node::image, node.client())));
          lifecycle.stopAll();
        });
  }

  private static PartitionImage led(int leader, int epoch) {
    return new PartitionImage(List.of(1), List.of(1), leader, epoch, epoch);
  }

  private static void lead(ControlNode node, int leader, int epoch) {
    commit(
        node,
        new MetadataRecord.PartitionChanged(STATE_TOPIC, 0, led(leader, epoch), Causes.UNRECORDED));
  }

  private static void commit(ControlNode node, MetadataRecord... records) {
    node.controller().submit((_, _) -> new Decision<>(List.of(records), true)).join();
    node.replicas().reconcile(node.image()).join();
  }
}
