package io.barnabas.net;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides for each request whether its handler may run, and what the client may do. The reading
 * threads of connections call it for every request. Thread-safe; must not wait.
 */
public interface Admission {
  /** Admits every request: for a node without ACLs and quotas. */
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

  /** The error that refuses the whole request; NONE admits it. */
  Errors admit(Client client, String clientId, ApiKeys api);

  /** As the other {@code admit}. Notes why the ACLs deny the request. */
  default Errors admit(Client client, String clientId, ApiKeys api, ClientActivity activity) {
    return admit(client, clientId, api);
  }

  /**
   * The client's permissions under the current ACLs.
   *
   * @param api of the request that needs them
   */
  Access access(Client client, ApiKeys api);

  /** As the other {@code access}. Notes why the ACLs deny an operation. */
  default Access access(Client client, ApiKeys api, ClientActivity activity) {
    return access(client, api);
  }

  /** Called after a client failed to authenticate, or sent another request first. */
  default void loginFailed(Client client, String reason) {}
}
