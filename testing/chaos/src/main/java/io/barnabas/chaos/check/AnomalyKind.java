package io.barnabas.chaos.check;

import java.util.Locale;

/** What can be wrong with a history, by the names of Jepsen's checker where it has one. */
public enum AnomalyKind {
  /** Acknowledged, or read once, and not there any more at the end. */
  LOST_WRITE(true, "acknowledged or read once, and missing in the final reading"),
  /** Acknowledged, and never read. */
  UNSEEN(true, "acknowledged and never read"),
  /** One value at several offsets, although the producer is idempotent. */
  DUPLICATE(true, "one value at several offsets"),
  /** Two values at one offset, or a value elsewhere than it was acknowledged. */
  INCONSISTENT_OFFSETS(true, "two values at one offset, or a value not where it was acknowledged"),
  /** A consumer with assigned partitions reads backwards. */
  NONMONOTONIC_POLL(true, "a consumer was given an offset that it had passed"),
  /** A consumer with assigned partitions leaves out a value that is there. */
  POLL_SKIP(true, "a consumer was not given a value between two that it got"),
  /** Two values of one producer are acknowledged in another order than they were sent in. */
  NONMONOTONIC_SEND(true, "acknowledged values of a producer lie in another order than sent"),
  /** A value that nobody sent. */
  PHANTOM(true, "a value that no producer sent there"),
  /** The end that a leader tells is before one that was told or read earlier. */
  WATERMARK_BACK(true, "an end of the log before one seen earlier, in the same or a later epoch"),
  /** The replicas' files differ below the high watermark. */
  REPLICAS_DIFFER(true, "replicas whose files differ below the high watermark"),
  /** A node ended by itself, or something did not come true again after all was healed. */
  NOT_WELL(true, "a node that ended by itself, or a cluster that does not recover"),
  /** The cluster's own verdict is wrong. */
  FALSE_VERDICT(true, "status or explain: well while a node is down, or not after the healing"),
  /** Kafka's Java clients take such a refusal as final. */
  CUT_OFF(true, "a client with valid credentials and ACLs that was refused"),
  /** A node accepts a password that was replaced. */
  OLD_PASSWORD(true, "an old password that a node accepted after the change had reached it"),
  /** A running node does not take up its changed file. */
  OLD_CERTIFICATE(true, "an old certificate that a listener showed a minute after the renewal"),
  /** Each missing record also counts as lost or unseen. */
  LOST_COMMIT(true, "a committed transaction with records missing in the final reading"),
  /** Jepsen's G1a. */
  ABORTED_READ(true, "a record of an aborted transaction, given to a reader of committed records"),
  /** Also if the producer does not know the outcome. */
  TORN_TRANSACTION(true, "a transaction with only some of its records in the final reading"),
  /** The new producer had its epoch before the old one asked for the commit. */
  NOT_FENCED(true, "a commit that was confirmed to a producer after its replacement"),
  /** The group went back behind offsets of a committed transaction. */
  TRANSFORMED_TWICE(true, "a committed input with several committed outputs"),
  /** The group skipped the input, or did not get that far. */
  NEVER_TRANSFORMED(true, "a committed input without a committed output"),
  /** The offsets and the records of a transaction had different outcomes. */
  WRONG_GROUP_OFFSET(true, "a group's offset that is not right after its last transformed input"),
  /** Readers of committed records would wait for ever. */
  HANGING_TRANSACTION(true, "a last stable offset that stands still after all was healed"),
  /** The share group skipped the record, or did not get that far. */
  UNPROCESSED(true, "a record that was neither accepted nor written as a dead letter"),
  /** Both members had their acknowledgements confirmed. */
  HELD_TWICE(true, "a record that two members of the share group held at once"),
  /** The share group's state went back. */
  DELIVERED_AGAIN(true, "a record that a member held after a confirmed accept or reject"),
  /** Also a dead letter without the record's value. */
  LOST_DEAD_LETTER(true, "a confirmed reject without a dead letter"),
  /** The workers' acknowledgements contradict it. */
  FALSE_DEAD_LETTER(true, "a dead letter of an accepted record, or with a wrong cause"),
  /** Dead letters are written at least once. */
  REPEATED_DEAD_LETTER(false, "a further dead letter of the same record"),
  /** The outcome was not known to the worker. */
  UNCERTAIN_ACCEPT(false, "an accept that failed at the worker, and finished its record"),
  /** SCRAM keeps one password for a user, and nodes and clients cannot change it at one instant. */
  PASSWORD_RACE(false, "a login that was refused while its user's password was being changed"),
  /** Kafka's protocol lets a leader that was deposed serve readers until it learns of it. */
  STALE_END(false, "an end before one known, told by a leader that may have a successor"),
  /**
   * Kafka's Java producer begins a new epoch when it has given up a record, and writes what was on
   * its way once more in that: brokers cannot know that they have it.
   */
  REWRITTEN(false, "one value at several offsets, in several epochs of its producer"),
  /** Other producers write in between; Jepsen's int-send-skip. */
  SEND_SKIP(false, "acknowledged values of a producer with those of others between them"),
  /** The outcome was not known to the producer, and the value is there. */
  UNCERTAIN_WRITTEN(false, "a send that failed at the producer, and whose value was written");

  private final boolean forbidden;
  private final String meaning;

  AnomalyKind(boolean forbidden, String meaning) {
    this.forbidden = forbidden;
    this.meaning = meaning;
  }

  /** Whether the model forbids it; what is allowed is only counted. */
  public boolean isForbidden() {
    return forbidden;
  }

  /** Whether only a secured run looks for it. */
  public boolean needsSecurity() {
    return switch (this) {
      case CUT_OFF, OLD_PASSWORD, OLD_CERTIFICATE, PASSWORD_RACE -> true;
      default -> false;
    };
  }

  /** Whether only a run with transactions looks for it. */
  public boolean needsTransactions() {
    return switch (this) {
      case LOST_COMMIT, ABORTED_READ, TORN_TRANSACTION, NOT_FENCED, HANGING_TRANSACTION -> true;
      case TRANSFORMED_TWICE, NEVER_TRANSFORMED, WRONG_GROUP_OFFSET -> true;
      default -> false;
    };
  }

  /** Whether only a run with queue workers looks for it. */
  public boolean needsQueues() {
    return switch (this) {
      case UNPROCESSED, HELD_TWICE, DELIVERED_AGAIN, UNCERTAIN_ACCEPT -> true;
      case LOST_DEAD_LETTER, FALSE_DEAD_LETTER, REPEATED_DEAD_LETTER -> true;
      default -> false;
    };
  }

  /** One line that says what it is. */
  public String meaning() {
    return meaning;
  }

  /** The name as Jepsen writes it. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
