package io.barnabas.queues.group;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * ShareGroupHeartbeat, version 1: a member of a share group joins, sends its subscription, learns
 * its assignment, or leaves.
 */
final class ShareGroupHeartbeatHandler extends Handler<ShareGroupHeartbeatRequestData> {
  private final ShareGroups groups;

  ShareGroupHeartbeatHandler(ShareGroups groups) {
    super(ApiKeys.SHARE_GROUP_HEARTBEAT, 1, 1);
    this.groups = groups;
  }

  @Override
  public void handle(ShareGroupHeartbeatRequestData request, Call call) {
    Errors error = groups.check(call, AclOperation.READ, request.groupId());
    if (error != Errors.NONE) {
      call.respond(refusal(error == Errors.INVALID_GROUP_ID ? Errors.INVALID_REQUEST : error));
    } else if (!maySubscribe(request, call.access())) {
      call.respond(refusal(Errors.TOPIC_AUTHORIZATION_FAILED));
    } else {
      var command = new ShareCommand.Heartbeat(request, groups.clients().apply(call));
      CompletableFuture<ApiMessage> decided =
          groups.coordinator().submit(request.groupId(), command, call.client().heapLimitKey());
      Futures.respond(call, decided, response -> response, ShareGroupHeartbeatHandler::refusal);
    }
  }

  private static boolean maySubscribe(ShareGroupHeartbeatRequestData request, Access access) {
    return request.subscribedTopicNames() == null
        || AccessChecks.allowsDescribingAll(access, request.subscribedTopicNames().stream());
  }

  private static ApiMessage refusal(Errors error) {
    return ShareHeartbeats.refusal(error.exception());
  }
}
