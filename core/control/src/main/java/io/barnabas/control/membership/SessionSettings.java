package io.barnabas.control.membership;

/**
 * The settings of a broker's session with the active controller.
 *
 * @param sessionTimeoutMs the controller fences a broker after this time without a heartbeat
 * @param controlledShutdown whether a broker hands its leaderships over before it stops
 */
public record SessionSettings(
    int heartbeatIntervalMs, int sessionTimeoutMs, boolean controlledShutdown) {}
