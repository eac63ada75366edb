package io.barnabas.cluster.quorum;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.control.membership.MembershipRequests;
import io.barnabas.net.Call;
import java.util.OptionalLong;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A broker reports its state to the active controller.
 *
 * <p>Versions 0 to 2. Version 1 has failed log directories; 2 has cordoned ones, which take no new
 * partitions.
 */
final class BrokerHeartbeatHandler extends Handler<BrokerHeartbeatRequestData> {
  private final MembershipRequests members;

  BrokerHeartbeatHandler(MembershipRequests members) {
    super(ApiKeys.BROKER_HEARTBEAT, 0, 2);
    this.members = members;
  }

  @Override
  public void handle(BrokerHeartbeatRequestData request, Call call) {
    Futures.answer(call, members.heartbeat(request, OptionalLong.of(call.client().connectionId())));
  }
}
