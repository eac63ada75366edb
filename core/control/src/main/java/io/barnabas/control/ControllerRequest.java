package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.partition.AlterPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A command with the future of its response. */
final class ControllerRequest<A> {
  enum Kind {
    /** A node of the cluster, including the controller itself. */
    MEMBER,
    /** A client. */
    CLIENT
  }

  private final Command<A> command;
  private final long queuedNanos;
  private final long deadlineNanos;
  private final CompletableFuture<A> response = new CompletableFuture<>();

  /**
   * Waits for a response.
   *
   * @param queuedNanos the present time
   * @param deadlineNanos the end of the requester's time limit
   */
  ControllerRequest(Command<A> command, long queuedNanos, long deadlineNanos) {
    this.command = command;
    this.queuedNanos = queuedNanos;
    this.deadlineNanos = deadlineNanos;
  }

  Kind kind() {
    return command.isMembers() ? Kind.MEMBER : Kind.CLIENT;
  }

  /** Whether a partition's leader proposes its ISR. That elects no leader without records. */
  boolean isOfLeader() {
    return command instanceof AlterPartition;
  }

  long queuedNanos() {
    return queuedNanos;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /** Whether the time limit has passed without a response. */
  boolean isOverdue(long nowNanos) {
    return !response.isDone() && nowNanos - deadlineNanos >= 0;
  }

  boolean hasResponded() {
    return response.isDone();
  }

  CompletableFuture<A> response() {
    return response;
  }

  /** The metadata records of a decision, and the action that responds once they are committed. */
  record Decided(List<MetadataRecord> records, Runnable responding) {}

  Decided decide(ClusterImage image, long nowMs) {
    Decision<A> decision = command.decide(image, nowMs);
    return new Decided(decision.records(), () -> response.complete(decision.response()));
  }

  void fail(Throwable cause) {
    response.completeExceptionally(cause);
  }

  @Override
  public String toString() {
    return command.getClass().getSimpleName();
  }
}
