package io.barnabas.api.audit;

import io.barnabas.net.Client;
import io.barnabas.world.Printable;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * One thing that a client did, or could not do.
 *
 * @param operation such as CREATE or READ
 * @param resource its kind and name, such as "topic orders"
 * @param outcome {@link #DONE}, {@link #DENIED} or the name of a Kafka error
 * @param detail more words for a person; may be empty
 */
public record AuditRecord(
    Client client, ApiKeys api, String operation, String resource, String outcome, String detail) {
  /** The outcome of a request that was carried out. */
  public static final String DONE = "DONE";

  /** The outcome of a request that an ACL or a failed authentication has stopped. */
  public static final String DENIED = "DENIED";

  /** Names and reasons may be as long as a request. */
  private static final int MAX_LENGTH = 500;

  private static final String SCHEMA_REGISTRY = "SchemaRegistry";

  /** The same client for a request to the schema registry, which is none of Kafka's APIs. */
  public static Client atSchemaRegistry(Client client) {
    return new Client(
        client.connectionId(),
        SCHEMA_REGISTRY,
        client.localAddress(),
        client.remoteAddress(),
        client.principal(),
        client.software(),
        client.browser());
  }

  /** The principal and its address, because all failed authentications have the same principal. */
  String source() {
    return Printable.shortened(client.principal().toString(), MAX_LENGTH) + " " + client.host();
  }

  /** The fields as JSON, without the braces around them. */
  String fields() {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("principal", client.principal().toString());
    fields.put("address", client.host());
    client.browser().ifPresent(address -> fields.put("console", address));
    fields.put("api", client.listenerName().equals(SCHEMA_REGISTRY) ? SCHEMA_REGISTRY : api.name);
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
