package io.barnabas.server.audit;

import io.barnabas.net.Client;
import io.barnabas.world.Printable;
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

  /** The outcome of a request that an access rule or a failed login has stopped. */
  public static final String DENIED = "DENIED";

  /** Names and reasons may be as long as a request. */
  private static final int MAX_LENGTH = 500;

  /** The principal and its address, because all failed logins have the same principal. */
  String source() {
    return Printable.shortened(client.principal().toString(), MAX_LENGTH) + " " + client.host();
  }

  /** The fields as JSON, without the braces around them. */
  String fields() {
    StringBuilder out = new StringBuilder(200);
    add(out, "principal", client.principal().toString());
    add(out.append(','), "address", client.host());
    add(out.append(','), "api", api.name);
    add(out.append(','), "operation", operation);
    add(out.append(','), "resource", resource);
    add(out.append(','), "outcome", outcome);
    if (!detail.isEmpty()) {
      add(out.append(','), "detail", detail);
    }
    return out.toString();
  }

  private static void add(StringBuilder out, String name, String value) {
    out.append('"').append(name).append("\":\"");
    value.chars().limit(MAX_LENGTH).forEach(letter -> add(out, (char) letter));
    out.append(value.length() > MAX_LENGTH ? "...\"" : "\"");
  }

  private static void add(StringBuilder out, char letter) {
    if (letter == '"' || letter == '\\') {
      out.append('\\').append(letter);
    } else if (Printable.needsEscape(letter) || Character.isSurrogate(letter)) {
      out.append("\\u").append(Integer.toHexString(0x10000 | letter), 1, 5);
    } else {
      out.append(letter);
    }
  }
}
