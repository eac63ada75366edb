package io.barnabas.quorum.ratis.transport;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Describes this node's Raft member to the check of incoming Raft requests.
 *
 * @param votes whether the member currently runs as a voter
 * @param currentTerm its term, after any vote that is being decided
 * @param followSender makes it a follower if a snapshot has a higher term; false if that fails
 * @param hasUnflushedEntries whether any of its entries are not fsynced yet
 * @param prepareForSnapshot prepares its log for a snapshot, and returns the request for Ratis
 * @param isCommitEntryDue whether its log lacks the entry that a leader appends after a commit
 */
public record Recipient(
    RaftPeerId id,
    BooleanSupplier votes,
    LongSupplier currentTerm,
    Predicate<InstallSnapshotRequestProto> followSender,
    BooleanSupplier hasUnflushedEntries,
    UnaryOperator<InstallSnapshotRequestProto> prepareForSnapshot,
    BooleanSupplier isCommitEntryDue) {}
