package io.barnabas.net;

import org.apache.kafka.common.protocol.ApiKeys;

/** The header of a request, which an authorizer plug-in may look at. */
public interface RequestHeading {
  ApiKeys api();

  short version();

  int correlationId();

  /** Returns the client id, or an empty string if the header has none. */
  String clientId();

  /** Creates the header of a request whose correlation ID is unknown. */
  static RequestHeading of(ApiKeys api, short version, String clientId) {
    return of(api, version, 0, clientId);
  }

  static RequestHeading of(ApiKeys api, Call call) {
    return of(api, call.version(), call.correlationId(), call.clientId());
  }

  private static RequestHeading of(ApiKeys api, short version, int correlationId, String clientId) {
    record Known(ApiKeys api, short version, int correlationId, String clientId)
        implements RequestHeading {}
    return new Known(api, version, correlationId, clientId);
  }
}
