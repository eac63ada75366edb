package io.barnabas.transactions.state;

/** The timers of transactions. */
public sealed interface TransactionTimer {
  record Timeout(String id) implements TransactionTimer {}

  /**
   * The timeout of the commands that are deferred until a transactional ID's markers are written.
   */
  record Hold(String id) implements TransactionTimer {}

  /** The timer for the periodic deletion of unused transactional IDs. */
  record Expiry() implements TransactionTimer {}
}
