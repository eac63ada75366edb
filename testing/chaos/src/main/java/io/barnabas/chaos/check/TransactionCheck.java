package io.barnabas.chaos.check;

import io.barnabas.chaos.check.Transaction.End;
import io.barnabas.chaos.check.Transaction.Input;
import io.barnabas.chaos.check.Transaction.Write;
import io.barnabas.chaos.check.TransactionHistory.Ends;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The anomalies of transactions, which follow from the history alone. {@link PartitionHistory}
 * finds those of single records, such as duplicates.
 *
 * <p>The model is the same for each broker, and no fault excuses an anomaly. Apache Kafka does not
 * fsync records before it acknowledges them, so it breaks the model in a power cut.
 */
public final class TransactionCheck {
  private final TransactionHistory history;
  private final Findings findings;

  /** By partition and offset of an input, the index of the transaction that has its output. */
  private final Map<TopicPartition, LongList> outputs = new HashMap<>();

  private TransactionCheck(TransactionHistory history, Findings findings) {
    this.history = history;
    this.findings = findings;
  }

  /** Adds the anomalies of a history to the findings. */
  public static void check(TransactionHistory history, Findings findings) {
    TransactionCheck check = new TransactionCheck(history, findings);
    for (int index = 0; index < history.transactions().size(); index++) {
      Transaction transaction = history.transactions().get(index);
      check.checkAborted(transaction);
      check.checkWhole(transaction);
      check.noteOutputs(transaction, index);
    }
    history.inputs().forEach(check::checkTransformed);
    history.groupOffsets().forEach(check::checkGroupOffset);
    history.partitions().forEach((id, partition) -> check.checkStable(id, partition.ends()));
  }

  private void checkAborted(Transaction transaction) {
    if (transaction.end() == End.NOT_FENCED) {
      findings.add(AnomalyKind.NOT_FENCED, transaction.toString());
    }
    if (!transaction.end().mayBeRead()) {
      transaction.writes().stream()
          .filter(write -> history.partition(write.partition()).everRead().contains(write.value()))
          .forEach(write -> findings.add(AnomalyKind.ABORTED_READ, transaction + ": " + write));
    }
  }

  private void checkWhole(Transaction transaction) {
    List<Write> missing = transaction.writes().stream().filter(each -> !isThere(each)).toList();
    boolean isLost = !missing.isEmpty() && transaction.end() == End.COMMITTED;
    boolean isTorn = !missing.isEmpty() && missing.size() < transaction.writes().size();
    if (isLost) {
      findings.add(AnomalyKind.LOST_COMMIT, lack(transaction, missing));
    }
    if (isTorn) {
      findings.add(AnomalyKind.TORN_TRANSACTION, lack(transaction, missing));
    }
  }

  private static String lack(Transaction transaction, List<Write> missing) {
    return "%s lacks %s of %s records, first %s"
        .formatted(transaction, missing.size(), transaction.writes().size(), missing.getFirst());
  }

  private boolean isThere(Write write) {
    return history.partition(write.partition()).finalReading().contains(write.value());
  }

  private void noteOutputs(Transaction transaction, int index) {
    for (Write write : transaction.writes()) {
      if (write.input().isPresent() && isThere(write)) {
        Input input = write.input().get();
        long earlier = outputsOf(input.partition()).get(input.offset());
        if (earlier != LongList.NONE) {
          Transaction first = history.transactions().get(Math.toIntExact(earlier));
          findings.add(
              AnomalyKind.TRANSFORMED_TWICE,
              "%s: offset %s by %s and by %s"
                  .formatted(input.partition(), input.offset(), first, transaction));
        }
        outputsOf(input.partition()).set(input.offset(), index);
      }
    }
  }

  private LongList outputsOf(TopicPartition input) {
    return outputs.computeIfAbsent(input, _ -> new LongList());
  }

  private void checkTransformed(TopicPartition input) {
    LongList known = outputsOf(input);
    Reading committed = history.partition(input).finalReading();
    committed
        .offsets()
        .filter(offset -> known.get(offset) == LongList.NONE)
        .forEach(at -> findings.add(AnomalyKind.NEVER_TRANSFORMED, input + ": offset " + at));
  }

  private void checkGroupOffset(TopicPartition input, long committed) {
    long afterLastTransformed = outputsOf(input).size();
    if (committed != afterLastTransformed) {
      findings.add(
          AnomalyKind.WRONG_GROUP_OFFSET,
          "%s: the group is at %s, and the output at %s"
              .formatted(input, committed, afterLastTransformed));
    }
  }

  private void checkStable(TopicPartition id, Ends ends) {
    if (!ends.isStable()) {
      findings.add(
          AnomalyKind.HANGING_TRANSACTION,
          "%s: the last stable offset stays at %s, and the high watermark is %s"
              .formatted(id, ends.lastStableOffset(), ends.highWatermark()));
    }
  }
}
