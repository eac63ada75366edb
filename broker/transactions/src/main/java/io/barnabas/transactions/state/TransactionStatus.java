package io.barnabas.transactions.state;

import java.util.Arrays;
import java.util.Optional;

/** The state of a transactional ID's latest transaction, with Kafka's numbers and names. */
public enum TransactionStatus {
  /** The producer has begun no transaction since it was initialised. */
  EMPTY(0, "Empty"),
  /** The transaction is open. */
  ONGOING(1, "Ongoing"),
  /** The transaction commits. Some of its partitions have no marker yet. */
  PREPARE_COMMIT(2, "PrepareCommit"),
  /** The transaction aborts. Some of its partitions have no marker yet. */
  PREPARE_ABORT(3, "PrepareAbort"),
  /** All its partitions have the marker of the commit. */
  COMPLETE_COMMIT(4, "CompleteCommit"),
  /** All its partitions have the marker of the abort. */
  COMPLETE_ABORT(5, "CompleteAbort");

  private final int number;
  private final String text;

  TransactionStatus(int number, String text) {
    this.number = number;
    this.text = text;
  }

  /** Returns Kafka's name for this state, as sent to clients. */
  public String text() {
    return text;
  }

  int number() {
    return number;
  }

  /** Whether it is decided how the transaction ends, and markers are missing. */
  boolean isEnding() {
    return this == PREPARE_COMMIT || this == PREPARE_ABORT;
  }

  /** Whether the producer may begin a transaction. */
  boolean isOver() {
    return !isEnding() && this != ONGOING;
  }

  static TransactionStatus of(int number) {
    return Arrays.stream(values())
        .filter(each -> each.number == number)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no transaction has status " + number));
  }

  public static Optional<TransactionStatus> named(String name) {
    return Arrays.stream(values()).filter(each -> each.text.equals(name)).findFirst();
  }
}
