package io.barnabas.clusters.simulation.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.transactions.TransactionHistory.Outcome;
import io.barnabas.clusters.simulation.transactions.TransactionHistory.Read;
import io.barnabas.clusters.simulation.transactions.TransactionHistory.Seen;
import io.barnabas.clusters.simulation.transactions.TransactionHistory.Transaction;
import io.barnabas.clusters.simulation.transactions.TransactionHistory.Write;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** The checker allows what compaction may do, and nothing else. */
class TransactionHistoryTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  private boolean isCompacted = true;
  private final TransactionHistory history = new TransactionHistory(_ -> isCompacted);
  private int end;

  private Write write(Outcome outcome, String key, boolean isTombstone) {
    Transaction transaction = history.begin("p", end);
    transaction.outcome = outcome;
    if (outcome != Outcome.ABORTED) {
      history.asksToCommit(transaction);
    }
    return add(transaction, key, isTombstone);
  }

  private Write add(Transaction transaction, String key, boolean isTombstone) {
    Write write = transaction.add(PARTITION, key, isTombstone);
    write.offset = end++;
    return write;
  }

  private Write set(String key) {
    return write(Outcome.COMMITTED, key, false);
  }

  private Write delete(String key) {
    return write(Outcome.COMMITTED, key, true);
  }

  private void read(Write... visible) {
    List<Seen> seen = Stream.of(visible).map(each -> new Seen(each.offset, each.name)).toList();
    history.saw(new Read(1, PARTITION, 0, end, seen));
  }

  private List<String> anomalies() {
    return history.anomalies(Map.of(PARTITION, (long) end), Map.of());
  }

  private void assertOnly(String kind) {
    assertThat(anomalies()).singleElement().asString().startsWith(kind);
  }

  @Test
  void anUnknownCommitMayHaveReplacedAKeyOnlyIfItsFirstRecordMayBeDeleted() {
    Write witness = write(Outcome.UNKNOWN, "own", false);
    set("k");
    add(witness.transaction, "k", true);
    history.saw(new Read(1, PARTITION, 1, end, List.of()));
    assertOnly("lost write");
    history.allowDeletions(_ -> 1);
    assertThat(anomalies()).isEmpty();
  }

  @Test
  void replacedRecordsAndThenTombstonesMayGo() {
    Write first = set("k");
    Write second = set("k");
    read(first, second);
    read(second);
    Write tombstone = delete("k");
    read(tombstone);
    read();
    assertThat(anomalies()).isEmpty();
  }

  @Test
  void nothingMayGoWithoutCompaction() {
    isCompacted = false;
    set("k");
    read(set("k"));
    assertOnly("lost write");
  }

  @Test
  void anAbortedRecordReplacesNone() {
    set("k");
    write(Outcome.ABORTED, "k", false);
    read();
    assertOnly("lost write");
  }

  @Test
  void aLaterCommitDoesNotExcuseAnEarlierRead() {
    set("k");
    read();
    read(set("k"));
    assertOnly("lost write");
  }

  @Test
  void aValueWithoutItsTombstoneIsADeletedKeyThatCameBack() {
    Write value = set("k");
    delete("k");
    read(value);
    assertOnly("deleted key");
  }

  @Test
  void anAbortedRecordIsNeverSeen() {
    read(write(Outcome.ABORTED, "k", true));
    assertOnly("aborted read");
  }

  @Test
  void aRecordIsSeenOnlyAtItsOffset() {
    Write value = set("k");
    end++;
    history.saw(
        new Read(1, PARTITION, 0, end, List.of(new Seen(0, value.name), new Seen(1, value.name))));
    assertOnly("duplicate");
  }

  @Test
  void aCommittedRecordBehindTheEndIsLost() {
    set("k");
    end = 0;
    assertOnly("lost write");
  }

  @Test
  void anUnknownOutcomeWithItsFirstRecordCountsAsACommit() {
    Write first = write(Outcome.UNKNOWN, "own", false);
    add(first.transaction, "k", false);
    read(first);
    assertOnly("lost write");
  }

  @Test
  void anUnknownOutcomeWithoutItsFirstRecordCountsAsAnAbort() {
    Write first = write(Outcome.UNKNOWN, "own", false);
    read(add(first.transaction, "k", false));
    assertOnly("torn");
  }
}
