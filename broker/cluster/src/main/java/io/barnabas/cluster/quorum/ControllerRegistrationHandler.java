package io.barnabas.cluster.quorum;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.control.membership.MembershipRequests;
import io.barnabas.net.Call;
import org.apache.kafka.common.message.ControllerRegistrationRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** A controller makes itself known to the active one. Version 0. */
final class ControllerRegistrationHandler extends Handler<ControllerRegistrationRequestData> {
  private final MembershipRequests members;

  ControllerRegistrationHandler(MembershipRequests members) {
    super(ApiKeys.CONTROLLER_REGISTRATION, 0, 0);
    this.members = members;
  }

  @Override
  public void handle(ControllerRegistrationRequestData request, Call call) {
    Futures.answer(call, members.registerController(request));
  }
}
