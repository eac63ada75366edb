package io.barnabas.quorum.ratis.transport;

import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * The member that handles Raft's requests on this node.
 *
 * @param votes whether it has a vote, as far as it knows
 * @param isPast whether it has committed an index, and has entries behind it
 * @param isCommitEntryDue whether its log lacks the entry that a leader appends after a commit
 */
public record Recipient(
    RaftPeerId id, BooleanSupplier votes, LongPredicate isPast, BooleanSupplier isCommitEntryDue) {}
