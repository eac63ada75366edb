package io.barnabas.world.tasks;

/**
 * The newest Kerberos ticket with which a node authenticates at other nodes.
 *
 * @param purpose the name of the listener that the node connects to, or "mirrors"
 * @param expiresMs the end of the ticket, in milliseconds since 1970
 */
public record TicketExpiry(String purpose, long expiresMs) {}
