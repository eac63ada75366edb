package io.barnabas.chaos.check;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * One transaction as its producer saw it. No other transaction has any of its values.
 *
 * @param name for people
 * @param end what the producer knows of the outcome
 * @param writes all that the producer tried to send
 */
public record Transaction(String name, End end, List<Write> writes) {

  /** What a producer knows of the outcome of its transaction. */
  public enum End {
    /** All records must be there. */
    COMMITTED("committed"),
    /** The producer never asked for a commit. */
    ABORTED("aborted, on purpose or after an error"),
    /** A new producer had taken the transactional id before the old one asked for a commit. */
    REPLACED("open when a new producer took the id"),
    /** The producer and its id were given up, so the coordinator must abort. */
    ABANDONED("left to the time-out"),
    /** The producer asked for a commit and got an error. All records are there, or none. */
    UNKNOWN("commit with an unknown outcome"),
    /** As {@link #REPLACED}, but the cluster confirmed the commit. */
    NOT_FENCED("commit confirmed to a replaced producer");

    private final String meaning;

    End(String meaning) {
      this.meaning = meaning;
    }

    /** One line for the report. */
    public String meaning() {
      return meaning;
    }

    /** Whether readers of committed records may see the transaction. */
    boolean mayBeRead() {
      return this == COMMITTED || this == UNKNOWN;
    }
  }

  /**
   * One record of a transaction.
   *
   * @param input the record from which a transformer made this one
   */
  public record Write(TopicPartition partition, Value value, Optional<Input> input) {
    @Override
    public String toString() {
      return value + " in " + partition;
    }
  }

  /** A record that a transformer has read. Its transaction commits the offset after it. */
  public record Input(TopicPartition partition, long offset) {}

  /** Whether a transformer made the transaction. */
  public boolean transforms() {
    return writes.stream().anyMatch(write -> write.input().isPresent());
  }

  @Override
  public String toString() {
    return name + " (" + end.meaning() + ")";
  }
}
