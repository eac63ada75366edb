package io.barnabas.clusters.simulation.transactions;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * What transactional producers wrote, what became of their transactions, and what readers of
 * committed records saw. Each fetch response is judged alone, because compaction changes a log
 * between two of them: it has all committed records of its range that compaction must keep, and no
 * others.
 */
final class TransactionHistory {
  /** What a producer knows of the end of its transaction. */
  enum Outcome {
    COMMITTED,
    /** No commit was asked for, or all such requests were refused. */
    ABORTED,
    /** The response to a commit was lost, and the coordinator did not repeat it. */
    UNKNOWN
  }

  /**
   * One transaction. Its first write has a key that is not written again unless the outcome is
   * {@code COMMITTED}. So that record shows an unknown outcome, whatever is compacted.
   */
  static final class Transaction {
    final String client;
    final int number;
    final List<Write> writes = new ArrayList<>();

    /** Whether the number of the transaction was committed as an offset. */
    boolean hasOffset;

    Outcome outcome = Outcome.ABORTED;

    /** How many reads had ended when its commit was first asked for. */
    private int readsBeforeCommit = Integer.MAX_VALUE;

    private Transaction(String client, int number) {
      this.client = client;
      this.number = number;
    }

    /** The name of the next write, which no other write has. */
    String nextName() {
      return "%s-%s-%s".formatted(client, number, writes.size());
    }

    Write add(TopicPartition partition, String key, boolean isTombstone) {
      Write write = new Write(this, nextName(), partition, key, isTombstone);
      writes.add(write);
      return write;
    }
  }

  /** One record of a transaction. It carries its name in a header. */
  static final class Write {
    final Transaction transaction;
    final String name;
    final TopicPartition partition;
    final String key;
    final boolean isTombstone;

    /** As it was acknowledged; -1 until then. */
    long offset = -1;

    private Write(
        Transaction transaction,
        String name,
        TopicPartition partition,
        String key,
        boolean isTombstone) {
      this.transaction = transaction;
      this.name = name;
      this.partition = partition;
      this.key = key;
      this.isTombstone = isTombstone;
    }

    @Override
    public String toString() {
      return "%s (%s) %s %s at %s@%s"
          .formatted(
              name, transaction.outcome, isTombstone ? "deletes" : "sets", key, partition, offset);
    }
  }

  /** A record as a reader of committed records sees it. */
  record Seen(long offset, String name) {}

  /** The committed records in one response, which covers the offsets from one to before another. */
  record Read(int node, TopicPartition partition, long from, long to, List<Seen> records) {
    @Override
    public String toString() {
      return "node %s for offsets %s to %s".formatted(node, from, to - 1);
    }
  }

  private final Predicate<String> isCompacted;
  private final List<Transaction> transactions = new ArrayList<>();
  private final List<Read> reads = new ArrayList<>();
  private ToLongFunction<TopicPartition> trimmedTo = _ -> 0;

  /** With the test for the names of compacted topics. */
  TransactionHistory(Predicate<String> isCompacted) {
    this.isCompacted = isCompacted;
  }

  Transaction begin(String client, int number) {
    Transaction begun = new Transaction(client, number);
    transactions.add(begun);
    return begun;
  }

  /** From now on the transaction's records may replace others. */
  void asksToCommit(Transaction transaction) {
    transaction.readsBeforeCommit = reads.size();
  }

  void saw(Read read) {
    reads.add(read);
  }

  /** With the offset of each partition below which its user has let records be deleted. */
  void allowDeletions(ToLongFunction<TopicPartition> offsets) {
    trimmedTo = offsets;
  }

  Stream<Write> writes() {
    return transactions.stream().flatMap(each -> each.writes.stream());
  }

  /** Once all partitions were read to their ends. */
  Stream<Write> abortedWrites() {
    Set<String> visible = names(reads);
    return writes()
        .filter(
            it -> !isCommitted(it.transaction, visible) && !isUndecided(it.transaction, visible));
  }

  long count(Outcome outcome) {
    return transactions.stream().filter(each -> each.outcome == outcome).count();
  }

  /** The writes of transactions that are known to be committed, and that a read should cover. */
  List<Write> missingIn(Read read) {
    Set<String> names = names(List.of(read));
    return transactions.stream()
        .filter(each -> each.outcome == Outcome.COMMITTED)
        .flatMap(each -> each.writes.stream())
        .filter(each -> each.partition.equals(read.partition()) && !names.contains(each.name))
        .filter(each -> each.offset >= read.from() && each.offset < read.to())
        .toList();
  }

  private static Set<String> names(List<Read> some) {
    Set<String> names = new HashSet<>();
    some.forEach(read -> read.records().forEach(seen -> names.add(seen.name())));
    return names;
  }

  /**
   * What cannot be, once all partitions were read to their ends.
   *
   * @param ends the last high watermark of each partition that is checked
   * @param offsets the committed offset of each client's group; -1 if there is none
   */
  List<String> anomalies(Map<TopicPartition, Long> ends, Map<String, Long> offsets) {
    Set<String> visible = names(reads);
    List<Transaction> committed =
        transactions.stream().filter(each -> isCommitted(each, visible)).toList();
    List<Transaction> undecided =
        transactions.stream().filter(each -> isUndecided(each, visible)).toList();
    Set<String> anomalies = new LinkedHashSet<>();
    ends.forEach((partition, end) -> {
      Expected expected = new Expected(partition, committed, undecided);
      expected.byOffset.tailMap(end).values().forEach(w -> anomalies.add("lost write: " + w));
      anomalies.addAll(expected.clashes);
      for (int i = 0; i < reads.size(); i++) {
        if (reads.get(i).partition().equals(partition)) {
          expected.check(reads.get(i), i).ifPresent(anomalies::add);
        }
      }
    });
    anomalies.addAll(checkOffsets(committed, undecided, offsets));
    return List.copyOf(anomalies);
  }

  private boolean isCommitted(Transaction transaction, Set<String> visible) {
    return switch (transaction.outcome) {
      case COMMITTED -> true;
      case ABORTED -> false;
      case UNKNOWN ->
          mayLackWitness(transaction)
              ? transaction.writes.stream().anyMatch(write -> visible.contains(write.name))
              : visible.contains(transaction.writes.getFirst().name);
    };
  }

  private boolean mayLackWitness(Transaction transaction) {
    Write first = transaction.writes.getFirst();
    return first.offset < trimmedTo.applyAsLong(first.partition);
  }

  /** Whether all records that would have shown a commit may be deleted or compacted. */
  private boolean isUndecided(Transaction transaction, Set<String> visible) {
    return transaction.outcome == Outcome.UNKNOWN
        && mayLackWitness(transaction)
        && !isCommitted(transaction, visible);
  }

  /** The committed records of one partition. */
  private final class Expected {
    private final NavigableMap<Long, Write> byOffset = new TreeMap<>();
    private final Map<String, List<Write>> byKey = new HashMap<>();
    private final List<String> clashes = new ArrayList<>();

    Expected(TopicPartition partition, List<Transaction> committed, List<Transaction> undecided) {
      undecided.stream()
          .flatMap(each -> each.writes.stream())
          .filter(write -> write.partition.equals(partition))
          .forEach(write -> byKey.computeIfAbsent(write.key, _ -> new ArrayList<>()).add(write));
      for (Transaction transaction : committed) {
        transaction.writes.stream().filter(w -> w.partition.equals(partition)).forEach(this::add);
      }
    }

    private void add(Write write) {
      Write other = byOffset.put(write.offset, write);
      if (other != null) {
        clashes.add("lost write: %s has the offset of %s".formatted(write, other));
      }
      byKey.computeIfAbsent(write.key, _ -> new ArrayList<>()).add(write);
    }

    /** The first anomaly of the read with this number. */
    Optional<String> check(Read read, int number) {
      Set<Long> offsets = new HashSet<>();
      Map<String, Write> lastOfKeys = new HashMap<>();
      for (Seen seen : read.records()) {
        Write write = byOffset.get(seen.offset());
        if (write == null || !write.name.equals(seen.name())) {
          return Optional.of("%s, from %s".formatted(unexpected(seen), read));
        }
        offsets.add(seen.offset());
        lastOfKeys.put(write.key, write);
      }
      for (Write write : byOffset.subMap(read.from(), read.to()).values()) {
        boolean compacts = isCompacted.test(write.partition.topic());
        if (offsets.contains(write.offset) || (compacts && isReplaced(write, number))) {
          continue;
        }
        if (!compacts || !write.isTombstone) {
          return Optional.of("lost write: %s, from %s".formatted(write, read));
        }
        Write last = lastOfKeys.get(write.key);
        if (last != null && !last.isTombstone) {
          return Optional.of("deleted key: %s without %s, from %s".formatted(last, write, read));
        }
      }
      return Optional.empty();
    }

    /** Whether a later record of the key may have been committed before a read ended. */
    private boolean isReplaced(Write write, int read) {
      return byKey.getOrDefault(write.key, List.of()).stream()
          .anyMatch(w -> w.offset > write.offset && w.transaction.readsBeforeCommit <= read);
    }
  }

  private String unexpected(Seen seen) {
    Optional<Write> write = writes().filter(each -> each.name.equals(seen.name())).findFirst();
    String kind =
        switch (write.map(each -> each.transaction.outcome).orElse(Outcome.ABORTED)) {
          case COMMITTED -> "duplicate";
          case ABORTED -> "aborted read";
          case UNKNOWN -> "torn";
        };
    return "%s: %s seen at %s"
        .formatted(kind, write.map(Write::toString).orElse(seen.name()), seen.offset());
  }

  /** A client's group has the number of the client's last transaction that committed one. */
  private static List<String> checkOffsets(
      List<Transaction> committed, List<Transaction> undecided, Map<String, Long> offsets) {
    Map<String, Long> expected = new TreeMap<>();
    for (Transaction each : committed) {
      if (each.hasOffset) {
        expected.merge(each.client, (long) each.number, Math::max);
      }
    }
    List<String> anomalies = new ArrayList<>();
    offsets.forEach((client, offset) -> {
      long wanted = expected.getOrDefault(client, -1L);
      boolean isUndecided =
          offset > wanted
              && undecided.stream().anyMatch(it -> it.client.equals(client) && it.number == offset);
      if (offset != wanted && !isUndecided) {
        anomalies.add(
            "offsets of %s: %s is committed, and not %s".formatted(client, offset, wanted));
      }
    });
    return anomalies;
  }
}
