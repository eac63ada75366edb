package io.barnabas.transactions.state;

/** The timers of transactions. */
public sealed interface TransactionTimer {
  record Timeout(String id) implements TransactionTimer {}

  /** How long commands wait for the end of the transaction before them. */
  record Hold(String id) implements TransactionTimer {}

  /** When to look for unused transactional ids. */
  record Expiry() implements TransactionTimer {}
}
