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
 * Heartbeat, versions 0 to 4: a member of a classic group shows that it is alive, and learns
 * whether it has to join again. Version 1 has a throttle time, 3 static members, 4 the compact
 * encoding.
 *
 * <p>While the coordinator loads its groups, it cannot know whether the member has to join again.
 * The response has no error then, because some clients give up all their partitions after any
 * error.
 */
final class HeartbeatHandler extends Handler<HeartbeatRequestData> {
  private final Groups groups;

  HeartbeatHandler(Groups groups) {
    super(ApiKeys.HEARTBEAT, 0, 4);
    this.groups = groups;
  }

  @Override
  public void handle(HeartbeatRequestData request, Call call) {
    groups.<HeartbeatResponseData>decide(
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
