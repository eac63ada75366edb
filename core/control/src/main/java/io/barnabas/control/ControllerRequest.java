package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.partition.AlterPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A command that was submitted to the controller, with its deadline and the future of its response.
 */
final class ControllerRequest<A> {
  enum Kind {
    /** The request comes from a node of the cluster, which may be the controller itself. */
    MEMBER,
    /** The request comes from a client, not from a node of the cluster. */
    CLIENT
  }

  private final Command<A> command;
  private final long queuedNanos;
  private final long deadlineNanos;
  private final CompletableFuture<A> response = new CompletableFuture<>();

  /**
   * Creates a request that has no response yet.
   *
   * @param queuedNanos the current time
   * @param deadlineNanos when the requester's time limit ends
   */
  ControllerRequest(Command<A> command, long queuedNanos, long deadlineNanos) {
    this.command = command;
    this.queuedNanos = queuedNanos;
    this.deadlineNanos = deadlineNanos;
  }

  Kind kind() {
    return command.isFromClusterNode() ? Kind.MEMBER : Kind.CLIENT;
  }

  /**
   * Returns whether this is an AlterPartition command, by which a partition's leader proposes its
   * ISR. Such a command never causes an unclean election.
   */
  boolean isAlterPartition() {
    return command instanceof AlterPartition;
  }

  boolean mayHaveAnySize() {
    return command.mayHaveAnySize();
  }

  long queuedNanos() {
    return queuedNanos;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /** Returns whether the request's deadline has passed without a response. */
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
