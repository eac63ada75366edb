package io.barnabas.transactions.state;

import io.barnabas.transactions.state.TransactionsState.Held;
import org.apache.kafka.common.protocol.Errors;

/**
 * Defers commands for a transactional ID while its previous transaction's markers are written. That
 * usually takes milliseconds, far less than a refused client's retry back-off. If the markers take
 * longer, commands are refused at once, because other clients' requests may be queued behind them
 * on the same connection.
 */
final class DeferredCommands {
  /**
   * How long after a commit or abort decision a client's command may wait for the markers to be
   * written.
   */
  static final long HOLD_MS = 100;

  /**
   * How long after a commit or abort decision a broker's command may wait for the markers. It is
   * shorter than for a client, because a broker sends requests for many producers on one connection
   * and retries by itself.
   */
  static final long BROKER_HOLD_MS = 20;

  /** The limit for deferred commands per transactional ID. A well-behaved client has one or two. */
  private static final int MAX_HELD = 16;

  private DeferredCommands() {}

  static void hold(TransactionStep step, Transaction ending, Held asked) {
    boolean isOfBroker = asked.command() instanceof TransactionCommand.Add add && !add.isOfClient();
    long holdMs = isOfBroker ? BROKER_HOLD_MS : HOLD_MS;
    long leftMs = holdMs - Math.max(0, step.nowMs() - ending.changedMs());
    if (leftMs <= 0 || step.state().heldFor(ending.id()).size() >= MAX_HELD) {
      refuse(step, asked);
    } else {
      step.hold(asked);
      step.setTimerIfAbsent(new TransactionTimer.Hold(ending.id()), leftMs);
    }
  }

  /**
   * Fails all deferred commands of a transactional ID with CONCURRENT_TRANSACTIONS, because the
   * markers have taken too long.
   */
  static void refuseAll(TransactionStep step, String id) {
    step.removeDeferredCommands(id).forEach(held -> refuse(step, held));
  }

  private static void refuse(TransactionStep step, Held asked) {
    step.respond(
        asked.waiter(),
        switch (asked.command()) {
          case TransactionCommand.Add _ -> PartitionsResult.refusal(Errors.CONCURRENT_TRANSACTIONS);
          case TransactionCommand.Initialise _, TransactionCommand.End _ ->
              ProducerResult.refusal(Errors.CONCURRENT_TRANSACTIONS);
          case TransactionCommand.MarkersWritten _ ->
              throw new IllegalStateException("markers wait for nothing");
        });
  }
}
