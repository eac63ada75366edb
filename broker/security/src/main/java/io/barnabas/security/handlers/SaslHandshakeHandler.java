package io.barnabas.security.handlers;

import io.barnabas.api.Handler;
import io.barnabas.net.Call;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Responds to SaslHandshake with ILLEGAL_SASL_STATE on a listener without SASL. Without a response
 * the client would only time out.
 *
 * <p>Versions 0 and 1, which differ only in the requests that would follow.
 */
public final class SaslHandshakeHandler extends Handler<SaslHandshakeRequestData> {
  public SaslHandshakeHandler() {
    super(ApiKeys.SASL_HANDSHAKE, 0, 1);
  }

  @Override
  public void handle(SaslHandshakeRequestData request, Call call) {
    call.respond(new SaslHandshakeResponseData().setErrorCode(Errors.ILLEGAL_SASL_STATE.code()));
  }
}
