package io.barnabas.chaos.check;

import static io.barnabas.chaos.check.AnomalyKind.ABORTED_READ;
import static io.barnabas.chaos.check.AnomalyKind.DUPLICATE;
import static io.barnabas.chaos.check.AnomalyKind.HANGING_TRANSACTION;
import static io.barnabas.chaos.check.AnomalyKind.LOST_COMMIT;
import static io.barnabas.chaos.check.AnomalyKind.LOST_WRITE;
import static io.barnabas.chaos.check.AnomalyKind.NEVER_TRANSFORMED;
import static io.barnabas.chaos.check.AnomalyKind.NOT_FENCED;
import static io.barnabas.chaos.check.AnomalyKind.TORN_TRANSACTION;
import static io.barnabas.chaos.check.AnomalyKind.TRANSFORMED_TWICE;
import static io.barnabas.chaos.check.AnomalyKind.WRONG_GROUP_OFFSET;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.chaos.check.Transaction.End;
import io.barnabas.chaos.check.Transaction.Input;
import io.barnabas.chaos.check.Transaction.Write;
import io.barnabas.chaos.check.TransactionHistory.Ends;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Every anomaly of transactions is found, and what the model allows is not taken for one. */
class TransactionCheckTest {
  private static final TopicPartition IN = new TopicPartition("in", 0);
  private static final TopicPartition OUT = new TopicPartition("out", 0);

  private final Findings findings = new Findings();
  private final Map<TopicPartition, PartitionHistory> partitions = new HashMap<>();
  private final Map<TopicPartition, PartitionHistory.Session> finalSessions = new HashMap<>();
  private final List<Transaction> transactions = new ArrayList<>();

  /** Empty in the histories that have no transformer. */
  private final Map<TopicPartition, Long> groupOffsets = new HashMap<>();

  private Ends ends = new Ends(100, 100);

  @Test
  void aHistoryWithEveryAllowedEndIsClean() {
    readFinally(0, transaction(End.COMMITTED, write(IN), write(OUT)));
    transaction(End.ABORTED, write(IN), write(OUT));
    transaction(End.REPLACED, write(IN), write(OUT));
    transaction(End.ABANDONED, write(IN), write(OUT));
    transaction(End.UNKNOWN, write(IN), write(OUT));
    readFinally(10, transaction(End.UNKNOWN, write(IN), write(OUT)));
    assertThat(forbidden()).isEmpty();
  }

  @Test
  void aCommittedTransactionThatIsNotThereIsLost() {
    transaction(End.COMMITTED, write(IN), write(OUT));
    assertThat(forbidden()).containsExactly(LOST_COMMIT);
  }

  @Test
  void aCommittedTransactionThatLacksAPartitionIsLostAndTorn() {
    Write there = write(IN);
    transaction(End.COMMITTED, there, write(OUT));
    readFinally(0, there);
    assertThat(forbidden()).containsExactly(LOST_COMMIT, TORN_TRANSACTION);
    assertThat(findings.told(LOST_COMMIT))
        .containsExactly(
            "t0 (committed) lacks 1 of 2 records, first value 0 of producer 0 in out-0");
  }

  @Test
  void anUnknownOutcomeMustBeAllOrNothing() {
    Write there = write(IN);
    transaction(End.UNKNOWN, there, write(OUT));
    readFinally(0, there);
    assertThat(forbidden()).containsExactly(TORN_TRANSACTION);
  }

  @Test
  void noKindOfAbortedTransactionMayBeRead() {
    readFinally(0, transaction(End.ABORTED, write(IN)));
    readFinally(2, transaction(End.REPLACED, write(IN)));
    readFinally(4, transaction(End.ABANDONED, write(IN)));
    assertThat(forbidden()).containsExactly(ABORTED_READ);
    assertThat(findings.count(ABORTED_READ)).isEqualTo(3);
  }

  @Test
  void anAbortedReadDuringTheRunCountsThoughTheFinalReadingIsRight() {
    Write aborted = write(IN);
    transaction(End.ABORTED, aborted);
    partition(IN).session("reader").read(0, aborted.value().packed());
    assertThat(forbidden()).containsExactly(LOST_WRITE, ABORTED_READ);
  }

  @Test
  void aReplacedProducerMustNotCommit() {
    transaction(End.NOT_FENCED, write(IN));
    assertThat(forbidden()).containsExactly(NOT_FENCED);
  }

  @Test
  void aValueAtTwoOffsetsIsADuplicate() {
    Write[] writes = transaction(End.UNKNOWN, write(IN));
    readFinally(0, writes);
    readFinally(2, writes);
    assertThat(forbidden()).containsExactly(DUPLICATE);
  }

  @Test
  void anInputMayBeTransformedAgainAfterAnAbort() {
    inputsAt(0, 5);
    transaction(End.ABORTED, outputOf(0));
    transaction(End.UNKNOWN, outputOf(0));
    readFinally(4, transaction(End.COMMITTED, outputOf(0)));
    readFinally(6, transaction(End.UNKNOWN, outputOf(5)));
    groupOffsets.put(IN, 6L);
    assertThat(forbidden()).isEmpty();
  }

  @Test
  void anInputWithTwoOutputsIsTransformedTwice() {
    inputsAt(0);
    readFinally(0, transaction(End.UNKNOWN, outputOf(0)));
    readFinally(2, transaction(End.COMMITTED, outputOf(0)));
    groupOffsets.put(IN, 1L);
    assertThat(forbidden()).containsExactly(TRANSFORMED_TWICE);
  }

  @Test
  void anInputWithOnlyAnAbortedOutputIsNeverTransformed() {
    inputsAt(0, 5);
    transaction(End.ABORTED, outputOf(0));
    readFinally(2, transaction(End.COMMITTED, outputOf(5)));
    groupOffsets.put(IN, 6L);
    assertThat(forbidden()).containsExactly(NEVER_TRANSFORMED);
    assertThat(findings.told(NEVER_TRANSFORMED)).containsExactly("in-0: offset 0");
  }

  @Test
  void theGroupMustNotBeBehindItsOutput() {
    inputsAt(0, 5);
    readFinally(0, transaction(End.COMMITTED, outputOf(0)));
    readFinally(2, transaction(End.COMMITTED, outputOf(5)));
    groupOffsets.put(IN, 1L);
    assertThat(forbidden()).containsExactly(WRONG_GROUP_OFFSET);
  }

  @Test
  void theGroupMustNotHaveTheOffsetOfAnAbortedTransaction() {
    inputsAt(0);
    transaction(End.ABORTED, outputOf(0));
    groupOffsets.put(IN, 1L);
    assertThat(forbidden()).containsExactly(NEVER_TRANSFORMED, WRONG_GROUP_OFFSET);
  }

  @Test
  void aLastStableOffsetBelowTheHighWatermarkIsAHangingTransaction() {
    transaction(End.ABANDONED, write(IN));
    ends = new Ends(0, 1);
    assertThat(forbidden()).containsExactly(HANGING_TRANSACTION);
  }

  private PartitionHistory partition(TopicPartition id) {
    return partitions.computeIfAbsent(id, _ -> new PartitionHistory(id.toString(), findings));
  }

  private Write write(TopicPartition id) {
    return new Write(id, partition(id).send(0), Optional.empty());
  }

  private Write outputOf(long inputOffset) {
    return new Write(OUT, partition(OUT).send(0), Optional.of(new Input(IN, inputOffset)));
  }

  private void inputsAt(long... offsets) {
    for (long offset : offsets) {
      readFinally(offset, transaction(End.COMMITTED, write(IN)));
    }
  }

  private Write[] transaction(End end, Write... writes) {
    transactions.add(new Transaction("t" + transactions.size(), end, List.of(writes)));
    return writes;
  }

  /** Finds each write at this offset of its own partition. */
  private void readFinally(long offset, Write... writes) {
    for (Write write : writes) {
      finalSessions
          .computeIfAbsent(write.partition(), id -> partition(id).session("final"))
          .readFinally(offset, write.value().packed());
    }
  }

  private List<AnomalyKind> forbidden() {
    Map<TopicPartition, TransactionHistory.Partition> seen = new HashMap<>();
    partitions.forEach((id, each) -> {
      each.checkTransactional();
      seen.put(id, new TransactionHistory.Partition(each.everRead(), each.finalReading(), ends));
    });
    TransactionCheck.check(
        new TransactionHistory(transactions, seen, groupOffsets.keySet(), groupOffsets), findings);
    return Arrays.stream(AnomalyKind.values())
        .filter(kind -> kind.isForbidden() && findings.count(kind) > 0)
        .toList();
  }
}
