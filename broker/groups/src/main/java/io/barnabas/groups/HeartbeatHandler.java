package io.barnabas.groups;

import io.barnabas.api.Handler;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.net.Call;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles Heartbeat, versions 0 to 4, by which a member of a classic group keeps its session alive
 * and learns whether it must rejoin. Version 1 adds a throttle time, 3 static members, 4 the
 * compact encoding.
 *
 * <p>While the coordinator is loading, it cannot tell whether the member must rejoin. It responds
 * without an error, because some clients revoke all their partitions after any error.
 */
final class HeartbeatHandler extends Handler<HeartbeatRequestData> {
  private final Groups groups;

  HeartbeatHandler(Groups groups) {
    super(ApiKeys.HEARTBEAT, 0, 4);
    this.groups = groups;
  }

  @Override
  public void handle(HeartbeatRequestData request, Call call) {
    groups.<HeartbeatResponseData>submitAndRespond(
        call,
        AclOperation.READ,
        request.groupId(),
        new GroupCommand.Heartbeat(request),
        response -> response,
        error ->
            new HeartbeatResponseData()
                .setErrorCode(
                    error == Errors.COORDINATOR_LOAD_IN_PROGRESS
                        ? Errors.NONE.code()
                        : error.code()));
  }
}
