package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.ControlNode;
import io.barnabas.cluster.discovery.DiscoveryFeature;
import io.barnabas.cluster.topics.TopicsFeature;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.TransactionTopic;
import io.barnabas.net.ApiHandler;
import io.barnabas.transactions.TransactionsFeature;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.junit.jupiter.api.Test;

/** The topic with the state of transactions, which the first request for a coordinator creates. */
class TransactionTopicTest {
  private static final Uuid UNFIT = new Uuid(7, 7);

  private static void run(ControlNode.Body body) {
    ControlNode.run(
        NodeCatalog.SETTINGS,
        node -> {
          node.install(
              new DiscoveryFeature(
                  node.settings().atStart(),
                  node::image,
                  node.replicas(),
                  node.client(),
                  Optional::of),
              new TopicsFeature(
                  node.world().randomness(),
                  node.settings(),
                  node::image,
                  node.writer(),
                  node.quotas()),
              new TransactionsFeature(
                  node.world(),
                  node.settings().atStart(),
                  node.controller(),
                  node.replicas(),
                  node.client(),
                  _ -> new CompletableFuture<>(),
                  (_, _) -> new CompletableFuture<>()));
          body.run(node);
        });
  }

  private static Errors findCoordinator(ControlNode node, ApiHandler<ApiMessage> handler) {
    node.world().threads().sleep(TimeUnit.SECONDS.toNanos(1));
    FindCoordinatorResponseData response =
        ControlNode.ask(
            handler,
            4,
            new FindCoordinatorRequestData()
                .setKeyType(CoordinatorType.TRANSACTION.id())
                .setCoordinatorKeys(List.of("t")),
            FindCoordinatorResponseData.class);
    return Errors.forCode(response.coordinators().getFirst().errorCode());
  }

  private static void decide(ControlNode node, MetadataRecord... records) {
    Command<Boolean> command =
        new Command<>() {
          @Override
          public Decision<Boolean> decide(ClusterImage image, long nowMs) {
            return new Decision<>(List.of(records), true);
          }
        };
    assertThat(node.controller().submit(command).join()).isTrue();
  }

  /** In the first release a client's request created the topic as any other. */
  @Test
  void aTopicThatWouldForgetTransactionsIsReplaced() {
    run(node -> {
      decide(
          node,
          new MetadataRecord.TopicCreated(TransactionTopic.NAME, UNFIT),
          new MetadataRecord.PartitionAdded(
              UNFIT, 0, new PartitionImage(List.of(1), List.of(1), 1, 0, 0)));
      ApiHandler<ApiMessage> handler = node.handler(ApiKeys.FIND_COORDINATOR);
      while (TransactionTopic.find(node.image()).isEmpty()) {
        assertThat(findCoordinator(node, handler)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
      }
      TopicImage topic = TransactionTopic.find(node.image()).orElseThrow();
      assertThat(topic.id()).isNotEqualTo(UNFIT);
      assertThat(topic.partitions()).hasSize(50);
      assertThat(
              node.image()
                  .configsOf(new ConfigResource(ConfigResource.Type.TOPIC, TransactionTopic.NAME)))
          .containsEntry("cleanup.policy", "compact")
          .containsEntry("unclean.leader.election.enable", "false");
    });
  }

  @Test
  void transactionsWaitUntilNoNodeOfTheFirstReleaseCanCome() {
    run(node -> {
      decide(node, new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 0));
      ApiHandler<ApiMessage> handler = node.handler(ApiKeys.FIND_COORDINATOR);
      assertThat(findCoordinator(node, handler)).isEqualTo(Errors.UNSUPPORTED_VERSION);
      decide(node, new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 1));
      assertThat(findCoordinator(node, handler)).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
      assertThat(findCoordinator(node, handler)).isNotEqualTo(Errors.UNSUPPORTED_VERSION);
      assertThat(TransactionTopic.find(node.image())).isPresent();
    });
  }
}
