package io.barnabas.server;

import io.barnabas.quorum.CommitListener;
import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.NotAppendedException;
import io.barnabas.quorum.Quorum;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** A quorum that at times takes no entries, as if its disk were full. */
record RefusingQuorum(Quorum quorum, BooleanSupplier refuses) implements Quorum {
  static final String REASON = "No space for the entry";

  @Override
  public CompletableFuture<Boolean> propose(long expectedIndex, byte[] entry) {
    return refuses.getAsBoolean()
        ? CompletableFuture.failedFuture(new NotAppendedException(REASON))
        : quorum.propose(expectedIndex, entry);
  }

  @Override
  public void start(CommitListener listener) throws IOException {
    quorum.start(listener);
  }

  @Override
  public CompletableFuture<Long> readIndex() {
    return quorum.readIndex();
  }

  @Override
  public Leadership leadership() {
    return quorum.leadership();
  }

  @Override
  public QuorumStatus status() {
    return quorum.status();
  }

  @Override
  public CompletableFuture<Void> addVoter(QuorumMember member) {
    return quorum.addVoter(member);
  }

  @Override
  public CompletableFuture<Void> removeVoter(int nodeId, UUID directoryId) {
    return quorum.removeVoter(nodeId, directoryId);
  }

  @Override
  public boolean handOver() {
    return quorum.handOver();
  }

  @Override
  public void close() throws IOException {
    quorum.close();
  }
}
