package io.barnabas.cluster.quorum;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.control.membership.MembershipRequests;
import io.barnabas.net.Call;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A broker joins the cluster. Only the active controller decides that.
 *
 * <p>Versions 0 to 4. Version 1 has migrating brokers, of which there are none any more; 2 has log
 * directories; 3 has the previous epoch, if the broker stopped cleanly; 4 allows features to begin
 * at level 0.
 */
final class BrokerRegistrationHandler extends Handler<BrokerRegistrationRequestData> {
  private final MembershipRequests members;

  BrokerRegistrationHandler(MembershipRequests members) {
    super(ApiKeys.BROKER_REGISTRATION, 0, 4);
    this.members = members;
  }

  @Override
  public void handle(BrokerRegistrationRequestData request, Call call) {
    Futures.answer(call, members.register(request));
  }
}
