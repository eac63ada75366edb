package io.barnabas.net;

import java.util.Optional;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Bytes;

/**
 * A principal from a principal builder plug-in. The builder's own subclass may print a token, and
 * may define equality differently, so only an authorizer plug-in gets to see it.
 *
 * @param plain the type and the name, for ACLs, quotas and logs
 * @param original the builder's object; empty if another node has forwarded the request
 * @param serialized the builder's bytes for the active controller; none on a standalone node
 */
public record BuiltPrincipal(
    KafkaPrincipal plain, Optional<KafkaPrincipal> original, Bytes serialized) {
  @Override
  public String toString() {
    return plain.toString();
  }
}
