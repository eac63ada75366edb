package io.barnabas.reports.clients;

/**
 * Identifies a client. Connections that agree in all of these count as one client.
 *
 * @param principal such as User:alice
 * @param host the client's address in digits
 */
public record ClientKey(String clientId, String principal, String host, String listener) {}
