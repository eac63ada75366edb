package io.barnabas.net.server;

import io.barnabas.net.Admission;
import io.barnabas.net.BuiltPrincipal;
import io.barnabas.net.Client;
import io.barnabas.net.ClientSoftware;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The state that all calls of one connection share.
 *
 * @param client the other end, with the identity that it has proved so far
 * @param admission decides which requests the client may send, and its permissions
 */
record Session(
    Client client,
    ResponseQueue responses,
    ReadPauses readPauses,
    ProduceBurst burst,
    Admission admission,
    RequestCounters counters) {

  /** Returns a copy of this session whose client has the given authenticated principal. */
  Session withPrincipal(KafkaPrincipal principal) {
    return new Session(
        client.withPrincipal(principal), responses, readPauses, burst, admission, counters);
  }

  /** Returns a copy of this session whose client has the principal that a plug-in has built. */
  Session withPrincipal(BuiltPrincipal principal) {
    return new Session(
        client.withPrincipal(principal), responses, readPauses, burst, admission, counters);
  }

  /**
   * Returns a copy of this session whose client has the browser address from the client id, if that
   * id is the web console's.
   */
  Session withBrowserFromClientId(String clientId) {
    return new Session(
        client.withBrowserFromClientId(clientId),
        responses,
        readPauses,
        burst,
        admission,
        counters);
  }

  /** Returns a copy of this session whose client has the given library name and version. */
  Session withSoftware(ClientSoftware software) {
    return new Session(
        client.withSoftware(software), responses, readPauses, burst, admission, counters);
  }
}
