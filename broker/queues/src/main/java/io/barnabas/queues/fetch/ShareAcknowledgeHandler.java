package io.barnabas.queues.fetch;

import io.barnabas.api.CurrentLeaders;
import io.barnabas.api.Handler;
import io.barnabas.net.Call;
import io.barnabas.queues.state.SharePartitionKey;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * ShareAcknowledge, versions 1 and 2: acknowledges records, and may close the share session.
 * Version 2 can renew locks (KIP-1222).
 */
public final class ShareAcknowledgeHandler extends Handler<ShareAcknowledgeRequestData> {
  private final Supplier<ShareFetchContext> node;

  public ShareAcknowledgeHandler(Supplier<ShareFetchContext> node) {
    super(ApiKeys.SHARE_ACKNOWLEDGE, 1, 2);
    this.node = node;
  }

  @Override
  public void handle(ShareAcknowledgeRequestData request, Call call) {
    ShareFetchContext parts = node.get();
    ShareSessions sessions = parts.sessions();
    ShareSession session;
    try {
      session =
          sessions.continueSession(
              sessions.authorizedSessionKey(request.groupId(), request.memberId(), call),
              request.shareSessionEpoch());
    } catch (ApiException e) {
      call.respond(
          new ShareAcknowledgeResponseData()
              .setErrorCode(Errors.forException(e).code())
              .setErrorMessage(e.getMessage()));
      return;
    }
    Acknowledgements acknowledgements =
        new Acknowledgements(parts, session.key().member(), call, request.isRenewAck());
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        acknowledgements.apply(
            session.keyOf(topic.topicId(), partition.partitionIndex()),
            partition.acknowledgementBatches().stream()
                .map(each ->
                    new Acknowledgements.Batch(
                        each.firstOffset(), each.lastOffset(), each.acknowledgeTypes()))
                .toList());
      }
    }
    if (request.shareSessionEpoch() == ShareSessions.CLOSING_EPOCH) {
      sessions.close(session);
    }
    parts.respondLater(
        call,
        () -> {
          var response =
              new ShareAcknowledgeResponseData()
                  .setAcquisitionLockTimeoutMs(session.lockDurationMs());
          acknowledgements
              .await()
              .forEach((key, outcome) -> {
                PartitionData partition = add(response, key, outcome);
                parts
                    .leaderHintFor(key, outcome.error(), call)
                    .ifPresent(leader -> redirect(response, partition, leader));
              });
          return response;
        });
  }

  private static PartitionData add(
      ShareAcknowledgeResponseData response, SharePartitionKey key, ApiError outcome) {
    ShareAcknowledgeTopicResponse topic = response.responses().find(key.topicId());
    if (topic == null) {
      topic = new ShareAcknowledgeTopicResponse().setTopicId(key.topicId());
      response.responses().add(topic);
    }
    PartitionData partition =
        new PartitionData()
            .setPartitionIndex(key.partition())
            .setErrorCode(outcome.error().code())
            .setErrorMessage(outcome.message());
    partition.currentLeader().setLeaderId(-1).setLeaderEpoch(-1);
    topic.partitions().add(partition);
    return partition;
  }

  private static void redirect(
      ShareAcknowledgeResponseData response,
      PartitionData partition,
      CurrentLeaders.Leader leader) {
    partition.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
    if (leader.endpoint().isPresent() && response.nodeEndpoints().find(leader.id()) == null) {
      var endpoint = leader.endpoint().get();
      response
          .nodeEndpoints()
          .add(
              new NodeEndpoint()
                  .setNodeId(leader.id())
                  .setHost(endpoint.host())
                  .setPort(endpoint.port())
                  .setRack(leader.rack().orElse(null)));
    }
  }
}
