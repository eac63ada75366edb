package io.barnabas.records.replication;

import io.barnabas.control.ActiveController;
import io.barnabas.control.FutureFailures;
import io.barnabas.metadata.partition.IsrCausesField;
import io.barnabas.net.peers.NotSentException;
import io.barnabas.replica.link.IsrProposals;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionRequestData.BrokerState;
import org.apache.kafka.common.message.AlterPartitionRequestData.PartitionData;
import org.apache.kafka.common.message.AlterPartitionRequestData.TopicData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Proposes in-sync replicas to the active controller, on this node or another one. Thread-safe. */
public final class PeerProposals implements IsrProposals {
  /** After this time the outcome counts as unknown, and the leader proposes again. */
  private static final int TIMEOUT_MS = 5_000;

  private final int nodeId;
  private final ActiveController activeController;

  public PeerProposals(int nodeId, ActiveController activeController) {
    this.nodeId = nodeId;
    this.activeController = activeController;
  }

  @Override
  public CompletableFuture<List<IsrResponse>> propose(
      long brokerEpoch, List<IsrProposal> proposals) {
    return activeController
        .send(request(brokerEpoch, proposals), TIMEOUT_MS)
        .thenApply(reply -> responses((AlterPartitionResponseData) reply, proposals))
        .exceptionallyCompose(failure -> refuseIfNotSent(failure, proposals));
  }

  private static List<IsrResponse> refused(Errors error, List<IsrProposal> proposals) {
    return proposals.stream().map(each -> IsrResponse.refused(error)).toList();
  }

  /**
   * Handles a failed AlterPartition request. Returns NOT_CONTROLLER for each proposal if the
   * request was never sent, and otherwise fails, because the outcome is unknown.
   */
  private static CompletableFuture<List<IsrResponse>> refuseIfNotSent(
      Throwable failure, List<IsrProposal> proposals) {
    Throwable cause = FutureFailures.cause(failure);
    return cause instanceof NotSentException
        ? CompletableFuture.completedFuture(refused(Errors.NOT_CONTROLLER, proposals))
        : CompletableFuture.failedFuture(cause);
  }

  private AlterPartitionRequestData request(long brokerEpoch, List<IsrProposal> proposals) {
    Map<Uuid, TopicData> topics = new LinkedHashMap<>();
    for (IsrProposal each : proposals) {
      topics
          .computeIfAbsent(each.id().topicId(), id -> new TopicData().setTopicId(id))
          .partitions()
          .add(
              IsrCausesField.add(
                  new PartitionData()
                      .setPartitionIndex(each.id().partition())
                      .setLeaderEpoch(each.leaderEpoch())
                      .setPartitionEpoch(each.partitionEpoch())
                      .setNewIsrWithEpochs(
                          each.isr().stream()
                              .map(m ->
                                  new BrokerState()
                                      .setBrokerId(m.broker())
                                      .setBrokerEpoch(m.brokerEpoch()))
                              .toList()),
                  each.removals()));
    }
    return new AlterPartitionRequestData()
        .setBrokerId(nodeId)
        .setBrokerEpoch(brokerEpoch)
        .setTopics(List.copyOf(topics.values()));
  }

  private record Key(Uuid topicId, int partition) {}

  private static List<IsrResponse> responses(
      AlterPartitionResponseData reply, List<IsrProposal> proposals) {
    if (reply.errorCode() != 0) {
      return refused(Errors.forCode(reply.errorCode()), proposals);
    }
    Map<Key, IsrResponse> byPartition = new HashMap<>();
    reply
        .topics()
        .forEach(topic ->
            topic
                .partitions()
                .forEach(each ->
                    byPartition.put(
                        new Key(topic.topicId(), each.partitionIndex()),
                        new IsrResponse(
                            Errors.forCode(each.errorCode()),
                            each.leaderEpoch(),
                            each.isr(),
                            each.partitionEpoch()))));
    return proposals.stream()
        .map(each ->
            byPartition.getOrDefault(
                new Key(each.id().topicId(), each.id().partition()),
                IsrResponse.refused(Errors.UNKNOWN_SERVER_ERROR)))
        .toList();
  }
}
