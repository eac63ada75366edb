package io.barnabas.reports.groups;

/**
 * Identifies the member, or the client outside a group, that an event is about.
 *
 * @param id the member id; empty for a client that is no member
 * @param client the client id
 * @param host the client's address in digits
 */
public record MemberName(String id, String client, String host) {
  @Override
  public String toString() {
    return id.isEmpty()
        ? "client %s at %s".formatted(client, host)
        : "%s (client %s at %s)".formatted(id, client, host);
  }
}
