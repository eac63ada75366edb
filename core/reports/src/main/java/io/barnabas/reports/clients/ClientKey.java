package io.barnabas.reports.clients;

/**
 * Identifies a client. Connections with the same client ID, principal, host and listener count as
 * one client.
 *
 * @param principal the authenticated name, such as User:alice
 * @param host the client's IP address
 */
public record ClientKey(String clientId, String principal, String host, String listener) {}
