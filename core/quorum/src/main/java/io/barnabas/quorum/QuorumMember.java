package io.barnabas.quorum;

import java.util.UUID;

/**
 * A node with a copy of the quorum's log.
 *
 * @param nodeId 0 or more
 * @param directoryId a random id of the node's data directory. A node whose disk was replaced is a
 *     different member, which has no earlier votes or entries (KIP-853)
 * @param host the host at which the other members reach this member
 * @param port 1 to 65535
 */
public record QuorumMember(int nodeId, UUID directoryId, String host, int port) {}
