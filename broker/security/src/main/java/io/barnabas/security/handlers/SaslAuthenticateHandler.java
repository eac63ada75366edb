package io.barnabas.security.handlers;

import io.barnabas.api.Handler;
import io.barnabas.net.Call;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Responds to SaslAuthenticate with ILLEGAL_SASL_STATE on a listener without SASL. The API must be
 * served, because clients check for it in ApiVersions before they send a {@link
 * SaslHandshakeHandler handshake}.
 *
 * <p>Versions 0 to 2: 1 has a session's lifetime, 2 compact encoding.
 */
public final class SaslAuthenticateHandler extends Handler<SaslAuthenticateRequestData> {
  public SaslAuthenticateHandler() {
    super(ApiKeys.SASL_AUTHENTICATE, 0, 2);
  }

  @Override
  public void handle(SaslAuthenticateRequestData request, Call call) {
    call.respond(
        new SaslAuthenticateResponseData()
            .setErrorCode(Errors.ILLEGAL_SASL_STATE.code())
            .setErrorMessage("This listener has no SASL authentication"));
  }
}
