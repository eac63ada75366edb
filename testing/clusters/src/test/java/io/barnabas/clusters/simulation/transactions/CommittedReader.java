package io.barnabas.clusters.simulation.transactions;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.History.Trim;
import io.barnabas.clusters.simulation.PartitionContent;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.transactions.TransactionHistory.Read;
import io.barnabas.clusters.simulation.transactions.TransactionHistory.Seen;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Reads committed records at leaders and followers, in the way of Kafka's consumers. Every read
 * goes into the history.
 */
final class CommittedReader {
  /** More than any partition of a run has. */
  static final int ALL_BYTES = 1 << 19;

  private static final byte READ_COMMITTED = 1;

  private final Transactions feature;
  private final Simulation run;
  private final Client client;

  CommittedReader(Transactions feature, Client client) {
    this.feature = feature;
    run = feature.simulation();
    this.client = client;
  }

  /** One response. */
  record Response(Read read, long highWatermark) {
    /** Whether nothing is behind its records, not even records of open transactions. */
    boolean isAtEnd() {
      return read.to() >= highWatermark;
    }
  }

  /** Where a node's replica begins. Only a leader reads from the object store. */
  long start(int node, TopicPartition partition) {
    return run.nodes().running().contains(node)
        ? run.nodes()
            .parts(node)
            .replicas()
            .get(partition)
            .map(it -> (it.isLeader() ? it.view() : it.log().view()).logStartOffset())
            .orElse(0L)
        : 0;
  }

  /** Reads as far as a node serves the partition now; empty if it does not. */
  Optional<Response> readAll(int node, TopicPartition partition) {
    long start = start(node, partition);
    List<Seen> all = new ArrayList<>();
    for (long next = start; ; ) {
      Optional<Response> response = read(node, partition, next, ALL_BYTES);
      if (response.isEmpty()) {
        return response;
      }
      Read read = response.get().read();
      all.addAll(read.records());
      if (response.get().isAtEnd() || read.to() == next) {
        return Optional.of(
            new Response(
                new Read(node, partition, start, read.to(), all), response.get().highWatermark()));
      }
      next = read.to();
    }
  }

  /** Empty if the node does not serve this offset. */
  Optional<Response> read(int node, TopicPartition partition, long from, int mostBytes) {
    Optional<PartitionData> response =
        run.nodes()
            .newest()
            .topicByName(partition.topic())
            .filter(_ -> node >= 0)
            .map(TopicImage::id)
            .flatMap(topic -> fetch(node, topic, partition.partition(), from, mostBytes));
    Errors error = response.map(each -> Errors.forCode(each.errorCode())).orElse(Errors.NONE);
    // A follower may not have the offset yet, or not any more.
    if (error != Errors.OFFSET_OUT_OF_RANGE || (from == 0 && keepsAll(partition))) {
      client.note(ApiKeys.FETCH, error);
    }
    if (response.isEmpty() || error != Errors.NONE) {
      return Optional.empty();
    }
    Read read = take(node, partition, from, response.get());
    feature.transactions().saw(read);
    return Optional.of(new Response(read, response.get().highWatermark()));
  }

  private boolean keepsAll(TopicPartition partition) {
    SharedTopic topic = run.shared(partition.topic());
    return !topic.hasRetention()
        && !topic.settings().containsKey("remote.storage.enable")
        && run.history().events().stream().noneMatch(Trim.class::isInstance);
  }

  private Optional<PartitionData> fetch(
      int node, Uuid topic, int partition, long from, int mostBytes) {
    FetchPartition wanted =
        new FetchPartition()
            .setPartition(partition)
            .setFetchOffset(from)
            .setPartitionMaxBytes(mostBytes);
    FetchRequestData request =
        new FetchRequestData()
            .setMaxWaitMs(50)
            .setMinBytes(1)
            .setMaxBytes(mostBytes)
            .setIsolationLevel(READ_COMMITTED)
            .setSessionEpoch(-1)
            .setTopics(List.of(new FetchTopic().setTopicId(topic).setPartitions(List.of(wanted))));
    return client
        .ask(node, ApiKeys.FETCH, 13, request)
        .map(message -> (FetchResponseData) message)
        .filter(message -> !message.responses().isEmpty())
        .map(message -> message.responses().getFirst().partitions().getFirst());
  }

  /** What a consumer makes of a response. */
  static Read take(int node, TopicPartition partition, long from, PartitionData data) {
    Deque<AbortedTransaction> aborted = new ArrayDeque<>();
    if (data.abortedTransactions() != null) {
      data.abortedTransactions().stream()
          .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
          .forEach(aborted::add);
    }
    Set<Long> hidden = new HashSet<>();
    List<Seen> seen = new ArrayList<>();
    long next = from;
    for (RecordBatch batch : ((MemoryRecords) data.records()).batches()) {
      while (!aborted.isEmpty() && aborted.getFirst().firstOffset() <= batch.lastOffset()) {
        hidden.add(aborted.removeFirst().producerId());
      }
      if (batch.isControlBatch()) {
        if (isAbort(batch)) {
          hidden.remove(batch.producerId());
        }
      } else if (!batch.isTransactional() || !hidden.contains(batch.producerId())) {
        for (Record record : batch) {
          String name = PartitionContent.nameOf(record);
          // Other workloads judge their own records.
          if (record.offset() >= from && name.matches("t\\d-.*")) {
            seen.add(new Seen(record.offset(), name));
          }
        }
      }
      next = batch.nextOffset();
    }
    return new Read(node, partition, from, next, seen);
  }

  /** A marker that compaction has emptied ends nothing for a consumer. */
  private static boolean isAbort(RecordBatch marker) {
    Iterator<Record> records = marker.iterator();
    return records.hasNext()
        && ControlRecordType.parse(records.next().key()) == ControlRecordType.ABORT;
  }
}
