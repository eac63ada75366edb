package io.barnabas.transactions.state;

import io.barnabas.transactions.state.TransactionsState.Held;
import org.apache.kafka.common.protocol.Errors;

/**
 * Has commands wait while the transaction before them ends. That takes milliseconds as a rule, and
 * a client that is refused asks again only after a longer pause. If a partition cannot take its
 * marker, commands are refused at once after the first moment, because other clients' requests may
 * be behind them on the same connection.
 */
final class DeferredCommands {
  /** How long after the decision commands wait for its markers. */
  static final long HOLD_MS = 100;

  /**
   * The same for a broker's command. It is shorter, because a broker asks for many producers on one
   * connection, and asks again by itself.
   */
  static final long BROKER_HOLD_MS = 20;

  /** The limit for each transactional id. An honest client has one or two waiting commands. */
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
      step.timerIfNone(new TransactionTimer.Hold(ending.id()), leftMs);
    }
  }

  /** The markers took too long. */
  static void refuseAll(TransactionStep step, String id) {
    step.release(id).forEach(held -> refuse(step, held));
  }

  private static void refuse(TransactionStep step, Held asked) {
    step.respond(
        asked.waiter(),
        switch (asked.command()) {
          case TransactionCommand.Add _ -> PartitionsResult.refusal(Errors.CONCURRENT_TRANSACTIONS);
          case TransactionCommand.Initialise _, TransactionCommand.End _ ->
              ProducerResult.refusal(Errors.CONCURRENT_TRANSACTIONS);
          case TransactionCommand.Marked _ ->
              throw new IllegalStateException("markers wait for nothing");
        });
  }
}
