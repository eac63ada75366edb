package io.barnabas.clusters.simulation.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.transactions.state.TransactionDeclarations;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.heap.HeapShare;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.junit.jupiter.api.Test;

/** An anonymous host adds names to a coordinator until it is refused, and another comes then. */
class UserHeapTest {
  private static final short VERSION = 4;

  @Test
  void oneHostLeavesCapacityForTheGroupsOfAnother() {
    new Script(
            CoordinatorType.GROUP,
            Topic.GROUP_METADATA_TOPIC_NAME,
            SharedDeclarations.GROUPS,
            UserHeapTest::commit)
        .carryOut();
  }

  @Test
  void oneHostLeavesCapacityForTheTransactionalIdsOfAnother() {
    new Script(
            CoordinatorType.TRANSACTION,
            Topic.TRANSACTION_STATE_TOPIC_NAME,
            TransactionDeclarations.TRANSACTIONS,
            id ->
                new InitProducerIdRequestData()
                    .setTransactionalId(id)
                    .setTransactionTimeoutMs(60_000))
        .carryOut();
  }

  private static ApiMessage commit(String group) {
    var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic().setName(QueueCluster.JOBS);
    topic.partitions().add(new OffsetCommitRequestData.OffsetCommitRequestPartition());
    return new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic));
  }

  private static final class Script extends QueueCluster {
    private final CoordinatorType type;
    private final String topic;
    private final HeapShare share;
    private final Function<String, ApiMessage> request;

    Script(
        CoordinatorType type, String topic, HeapShare share, Function<String, ApiMessage> request) {
      super(0);
      this.type = type;
      this.topic = topic;
      this.share = share;
      this.request = request;
    }

    @Override
    protected void runAll() {
      nodes().ids().forEach(id -> nodes().on(id).resizeHeap(8 << 20));
      start(QueueSettings.withBackoff(0));
      Client greedy = new Client(this, "greedy");
      ApiMessage find =
          new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of("k"));
      await("there is a coordinator", () -> errors(greedy, greedy.anyNode(), find).isEmpty());
      await("it is loaded", () -> leader(topic, 0).isPresent() && add(greedy, 0).isEmpty());

      int names = 1;
      while (names < 1_000 && add(greedy, names).isEmpty()) {
        names++;
      }

      assertThat(add(greedy, names)).containsExactly(Errors.COORDINATOR_NOT_AVAILABLE);
      HeapAllowance heap = nodes().on(leader(topic, 0).orElseThrow()).heap().of(share);
      assertThat(heap.usedBytes()).isEqualTo(heap.maxBytes());
      assertThat(add(new Client(this, "modest"), names)).isEmpty();
    }

    private List<Errors> add(Client client, int number) {
      String name = number + "\u0100".repeat(1_000);
      return errors(client, leader(topic, 0).orElseThrow(), request.apply(name));
    }

    private static List<Errors> errors(Client client, int node, ApiMessage request) {
      ApiKeys api = ApiKeys.forId(request.apiKey());
      return client
          .ask(node, api, VERSION, request)
          .map(response -> MessageUtil.toByteBufferAccessor(response, VERSION))
          .map(bytes -> AbstractResponse.parseResponse(api, bytes, VERSION).errorCounts().keySet())
          .map(errors -> errors.stream().filter(error -> error != Errors.NONE).toList())
          .orElse(List.of(Errors.REQUEST_TIMED_OUT));
    }
  }
}
