package io.barnabas.clusters.simulation.tools;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.History;
import io.barnabas.clusters.simulation.LeaderRequests;
import io.barnabas.clusters.simulation.PartitionContent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The records that one fetch shows to a consumer with {@code read_committed}, in a copy of a topic.
 *
 * @param next the offset of its next fetch
 */
public record CommittedNames(List<String> names, long next, long highWatermark) {
  /** Empty if the leader does not serve that offset now. */
  public static Optional<CommittedNames> read(
      ClusterRun run, Client client, TopicPartition partition, long offset) {
    return LeaderRequests.fetch(run, client, partition, offset, IsolationLevel.READ_COMMITTED)
        .filter(result -> result.errorCode() == 0)
        .map(result -> of(result, offset));
  }

  /** Leaves out aborted batches as Kafka's consumer does. */
  private static CommittedNames of(FetchResponseData.PartitionData result, long offset) {
    List<AbortedTransaction> aborted =
        new ArrayList<>(Objects.requireNonNullElse(result.abortedTransactions(), List.of()));
    List<String> names = new ArrayList<>();
    long next = offset;
    for (RecordBatch batch : ((MemoryRecords) result.records()).batches()) {
      Predicate<AbortedTransaction> covers =
          it -> it.producerId() == batch.producerId() && it.firstOffset() <= batch.lastOffset();
      if (batch.isControlBatch()) {
        aborted.removeIf(covers);
      } else if (!batch.isTransactional() || aborted.stream().noneMatch(covers)) {
        batch.forEach(record -> names.add(PartitionContent.nameOf(record)));
      }
      next = batch.nextOffset();
    }
    return new CommittedNames(names, next, result.highWatermark());
  }

  /** From the log start to the high watermark, so no transaction may stay open. */
  public static List<String> readAll(ClusterRun run, Client client, TopicPartition partition) {
    return readFrom(0, run, client, partition);
  }

  /** The same from an offset, if the log starts before it. */
  public static List<String> readFrom(
      long offset, ClusterRun run, Client client, TopicPartition partition) {
    List<String> names = new ArrayList<>();
    long[] next = {offset};
    run.await(
        "read_committed reaches the end of " + partition,
        () -> {
          Optional<CommittedNames> some =
              PartitionContent.logStart(run, client, partition.topic(), partition.partition())
                  .flatMap(start -> read(run, client, partition, Math.max(start, next[0])));
          some.ifPresent(it -> names.addAll(it.names));
          next[0] = some.map(CommittedNames::next).orElse(next[0]);
          return some.filter(it -> it.next >= it.highWatermark).isPresent();
        });
    return names;
  }

  public static void requireAll(List<String> originals, List<String> shown) {
    List<String> hidden = new ArrayList<>(originals);
    hidden.removeAll(new HashSet<>(shown));
    if (!hidden.isEmpty()) {
      throw new AssertionError("a copy hides committed records: " + hidden);
    }
  }

  public static void requireNoneAborted(History history, Collection<String> shown) {
    List<String> aborted = shown.stream().filter(history::isAborted).toList();
    if (!aborted.isEmpty()) {
      throw new AssertionError("aborted read through a copy: " + aborted);
    }
  }
}
