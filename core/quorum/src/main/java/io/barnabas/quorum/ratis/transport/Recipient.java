package io.barnabas.quorum.ratis.transport;

import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Describes this node's Raft member to the check of incoming Raft requests.
 *
 * @param votes whether the member currently runs as a voter
 * @param isPast whether it has committed a given index and has further entries after it
 * @param isCommitEntryDue whether its log lacks the entry that a leader appends after a commit
 */
public record Recipient(
    RaftPeerId id, BooleanSupplier votes, LongPredicate isPast, BooleanSupplier isCommitEntryDue) {}
