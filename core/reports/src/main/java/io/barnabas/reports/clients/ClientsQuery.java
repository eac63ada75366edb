package io.barnabas.reports.clients;

import io.barnabas.reports.Query;
import java.util.Collection;
import java.util.Set;

/**
 * Asks a node for its clients, the busiest first. A client must match each filter that is not
 * empty. The caller always gets the clients of its own principal; all others need Describe on the
 * cluster.
 *
 * @param hosts selects clients by IP address
 * @param topics selects the clients that produced to, fetched from or were refused one of these
 *     topics, and omits their other topics
 * @param refusedOnly selects the clients that were refused or throttled
 * @param withPartitions whether to report each partition that a client fetches
 * @param limit the maximum number of clients in the report
 */
public record ClientsQuery(
    Set<String> clientIds,
    Set<String> hosts,
    Set<String> topics,
    boolean refusedOnly,
    boolean withPartitions,
    int limit)
    implements Query<ClientsReport> {
  private static final int MAX_CLIENT_ID_CHARACTERS = 256;
  private static final int DEFAULT_LIMIT = 1_000;

  /**
   * Returns the first 256 characters of a client ID, which are all that a node stores and compares.
   */
  public static String keptPartOf(String clientId) {
    return clientId.substring(0, Math.min(clientId.length(), MAX_CLIENT_ID_CHARACTERS));
  }

  public static ClientsQuery all() {
    return top(DEFAULT_LIMIT);
  }

  /**
   * Returns a query for the busiest clients: those that transfer the most bytes, and then those
   * with the most requests.
   */
  public static ClientsQuery top(int limit) {
    return new ClientsQuery(Set.of(), Set.of(), Set.of(), false, false, limit);
  }

  public ClientsQuery ofClients(Collection<String> ids) {
    return new ClientsQuery(Set.copyOf(ids), hosts, topics, refusedOnly, withPartitions, limit);
  }

  public ClientsQuery ofHosts(Collection<String> addresses) {
    return new ClientsQuery(
        clientIds, Set.copyOf(addresses), topics, refusedOnly, withPartitions, limit);
  }

  public ClientsQuery ofTopics(Collection<String> names) {
    return new ClientsQuery(
        clientIds, hosts, Set.copyOf(names), refusedOnly, withPartitions, limit);
  }

  public ClientsQuery refused() {
    return new ClientsQuery(clientIds, hosts, topics, true, withPartitions, limit);
  }

  public ClientsQuery includingPartitions() {
    return new ClientsQuery(clientIds, hosts, topics, refusedOnly, true, limit);
  }
}
