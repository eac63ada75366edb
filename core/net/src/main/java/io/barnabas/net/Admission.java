package io.barnabas.net;

import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides for each request whether its handler may run, and what the client may do. The reading
 * threads of connections call it for every request. Thread-safe. It waits only for plug-ins.
 */
public interface Admission {
  /**
   * Admits every request and allows every operation. A node without ACLs and quotas uses this
   * instance.
   */
  Admission UNLIMITED =
      new Admission() {
        @Override
        public Errors admit(Client client, String clientId, ApiKeys api) {
          return Errors.NONE;
        }

        @Override
        public Access access(Client client, ApiKeys api) {
          return Access.UNLIMITED;
        }
      };

  /** Returns the error with which the whole request is rejected, or NONE if its handler may run. */
  Errors admit(Client client, String clientId, ApiKeys api);

  /**
   * Returns the error with which the whole request is rejected, or NONE if its handler may run. If
   * the ACLs deny the request, records the reason in the client's activity.
   */
  default Errors admit(Client client, String clientId, ApiKeys api, ClientActivity activity) {
    return admit(client, clientId, api);
  }

  /**
   * Returns the client's permissions under the current ACLs.
   *
   * @param api the API of the request that needs the permissions
   */
  Access access(Client client, ApiKeys api);

  /**
   * Returns the client's permissions under the current ACLs. The returned object records the reason
   * for each denial in the client's activity.
   */
  default Access access(Client client, ApiKeys api, ClientActivity activity) {
    return access(client, api);
  }

  /**
   * Admits a request like {@link #admit(Client, String, ApiKeys, ClientActivity)}, by its header.
   */
  default Errors admit(Client client, RequestHeading request, ClientActivity activity) {
    return admit(client, request.clientId(), request.api(), activity);
  }

  /** Returns the client's permissions for the request with this header. */
  default Access accessFor(Client client, RequestHeading request, ClientActivity activity) {
    return access(client, request.api(), activity);
  }

  /** Returns the plug-in that builds the principals of a listener's clients, if it has one. */
  default Optional<PrincipalPlugin> principalBuilder(String listener) {
    return Optional.empty();
  }

  /**
   * Called after a client failed to authenticate, or sent an ordinary request before it had
   * authenticated.
   */
  default void loginFailed(Client client, String reason) {}
}
