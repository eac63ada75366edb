package io.barnabas.api.audit;

import io.barnabas.net.Client;
import io.barnabas.net.Origin;
import io.barnabas.world.Printable;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * One entry of the audit topic: an action that a client performed or was refused.
 *
 * @param operation such as CREATE or READ
 * @param resource the resource's kind and name, such as "topic orders"
 * @param outcome {@link #DONE}, {@link #DENIED} or the name of a Kafka error
 * @param detail additional text for human readers; may be empty
 */
public record AuditRecord(
    Client client, ApiKeys api, String operation, String resource, String outcome, String detail) {
  /** The outcome of a request that was carried out. */
  public static final String DONE = "DONE";

  /** The outcome of a request that an ACL or a failed authentication has stopped. */
  public static final String DENIED = "DENIED";

  /**
   * The length to which each field is truncated, because clients can send names as long as a
   * request.
   */
  private static final int MAX_LENGTH = 500;

  private static final String SCHEMA_REGISTRY = "SchemaRegistry";

  /**
   * Returns the key by which refusals are rate-limited: the principal and its host. The host is
   * needed because all failed authentications have the same principal.
   */
  String rateLimitKey() {
    return Printable.shortened(client.principal().toString(), MAX_LENGTH) + " " + client.host();
  }

  /** Returns this record as the members of a JSON object, without the enclosing braces. */
  String toJsonFields() {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("principal", client.principal().toString());
    fields.put("address", client.host());
    client.browser().ifPresent(address -> fields.put("console", address));
    fields.put(
        "api", client.origin() instanceof Origin.SchemaRegistry ? SCHEMA_REGISTRY : api.name);
    fields.put("operation", operation);
    fields.put("resource", resource);
    fields.put("outcome", outcome);
    if (!detail.isEmpty()) {
      fields.put("detail", detail);
    }
    fields.replaceAll((_, value) -> Printable.shortened(value, MAX_LENGTH));
    return AuditJson.fields(fields);
  }
}
