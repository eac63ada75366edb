package io.barnabas.clusters.simulation.transactions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Client.Route;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.transactions.TransactionHistory.Outcome;
import io.barnabas.clusters.simulation.transactions.TransactionHistory.Transaction;
import io.barnabas.clusters.simulation.transactions.TransactionHistory.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Writes to several partitions in each transaction, perhaps with an offset of its group. Sometimes
 * it pauses for longer than a transaction may be open, or starts anew and leaves requests of its
 * old self behind. A producer with epochs of its own speaks the protocol of transaction.version 2,
 * another one that of the version before.
 */
final class TransactionalProducer implements Runnable {
  private static final int MOST_VALUES = 4;
  private static final int SHARED_KEYS = 2;

  /** How often a transaction writes. */
  private static final int MOST_ROUNDS = 2;

  /** How often a producer repeats a request before it aborts the transaction. */
  private static final int PATIENCE = 30;

  /** The request may be repeated. It may have been carried out. */
  static final Set<Errors> PASSING =
      Set.of(
          Errors.NETWORK_EXCEPTION,
          Errors.NOT_COORDINATOR,
          Errors.COORDINATOR_NOT_AVAILABLE,
          Errors.COORDINATOR_LOAD_IN_PROGRESS,
          Errors.CONCURRENT_TRANSACTIONS,
          Errors.NOT_LEADER_OR_FOLLOWER,
          Errors.NOT_ENOUGH_REPLICAS,
          Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
          Errors.REQUEST_TIMED_OUT,
          Errors.KAFKA_STORAGE_ERROR,
          Errors.UNKNOWN_TOPIC_ID,
          Errors.UNKNOWN_TOPIC_OR_PARTITION);

  /** The transaction is over, or must be aborted. Kafka Streams goes on after these errors. */
  static final Set<Errors> ENDING =
      Set.of(
          Errors.INVALID_PRODUCER_EPOCH,
          Errors.PRODUCER_FENCED,
          Errors.INVALID_PRODUCER_ID_MAPPING,
          Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);

  /** A record on its way to a partition. */
  private record Batch(Write write, int sequence) {}

  private final Transactions feature;
  private final Simulation run;
  private final Client client;
  private final boolean hasOwnEpochs;
  private final CoordinatorRequests coordinator;
  private final Map<TopicPartition, Integer> sequences = new HashMap<>();

  /** Its committed records with keys of their own, which it may delete. */
  private final List<Write> deletable = new ArrayList<>();

  /** Whether all batches of the present transaction were acknowledged. */
  private boolean isWritten;

  private long producerId = -1;
  private short epoch = -1;
  private int number;
  private long committedNanos = -1;
  private Errors lastError = Errors.NONE;

  TransactionalProducer(Transactions feature, String name, boolean hasOwnEpochs) {
    this.feature = feature;
    run = feature.simulation();
    this.hasOwnEpochs = hasOwnEpochs;
    client = new Client(run, name);
    coordinator = new CoordinatorRequests(run, client, hasOwnEpochs);
  }

  /** Whether it has committed a transaction that it began after a time. */
  boolean hasCommittedSince(long nanos) {
    return committedNanos - nanos > 0;
  }

  String state() {
    return "%s: transaction %s of producer %s in epoch %s, last %s"
        .formatted(client.name(), number, producerId, epoch, lastError);
  }

  @Override
  public void run() {
    try (client) {
      while (!run.isOver()) {
        if (!feature.hasEnoughOf(this) && (epoch >= 0 || initialise())) {
          carryOut();
        }
        client.rest(60);
      }
    }
  }

  private boolean initialise() {
    Optional<ApiMessage> response =
        coordinator.ask(
            ApiKeys.INIT_PRODUCER_ID,
            5,
            new InitProducerIdRequestData()
                .setTransactionalId(client.name())
                .setTransactionTimeoutMs(Transactions.TIMEOUT_MS));
    if (response.isEmpty()) {
      return false;
    }
    InitProducerIdResponseData data = (InitProducerIdResponseData) response.get();
    lastError = Errors.forCode(data.errorCode());
    if (lastError == Errors.NONE) {
      begin(data.producerId(), data.producerEpoch());
    } else if (!PASSING.contains(lastError)) {
      client.note(ApiKeys.INIT_PRODUCER_ID, lastError);
    }
    return lastError == Errors.NONE;
  }

  private void begin(long id, short newEpoch) {
    if (id != producerId || newEpoch != epoch) {
      sequences.clear();
    }
    producerId = id;
    epoch = newEpoch;
  }

  // --- a transaction

  private void carryOut() {
    Transaction transaction = feature.transactions().begin(client.name(), number++);
    long begunNanos = client.now();
    isWritten = true;
    for (int more = client.below(MOST_ROUNDS); isWritten && more >= 0; more--) {
      isWritten = addAndWrite(batches(transaction));
    }
    if (isWritten && client.below(2) == 0) {
      isWritten = coordinator.commitOffset(producerId, epoch, transaction.number);
      transaction.hasOffset = isWritten;
    }
    if (!run.nodes().isHealed() && client.below(12) == 0) {
      // Its coordinator aborts the transaction meanwhile.
      client.sleep(client.below(2 * Transactions.TIMEOUT_MS));
    }
    if (!run.nodes().isHealed() && client.below(15) == 0) {
      leaveBehind(transaction);
    } else {
      finish(transaction, client.below(4) > 0);
      if (transaction.outcome == Outcome.COMMITTED) {
        committedNanos = begunNanos;
        transaction.writes.stream()
            .filter(each -> each.key.equals(each.name))
            .forEach(deletable::add);
      }
    }
  }

  private boolean addAndWrite(Map<TopicPartition, Batch> pending) {
    return (hasOwnEpochs || coordinator.add(producerId, epoch, pending.keySet())) && write(pending);
  }

  /** Begins a transaction that writes or deletes one key. Only before {@link #run}. */
  Transaction open(TopicPartition partition, String key, boolean deletes) {
    run.await("a producer begins", () -> epoch >= 0 || initialise());
    Transaction transaction = feature.transactions().begin(client.name(), number++);
    TopicPartition other = new TopicPartition(partition.topic(), 1);
    Map<TopicPartition, Batch> pending = new LinkedHashMap<>();
    pending.put(other, batch(transaction.add(other, transaction.nextName(), false)));
    pending.put(partition, batch(transaction.add(partition, key, deletes)));
    isWritten = addAndWrite(pending);
    return transaction;
  }

  /** Ends the present transaction. It aborts in any case if a batch is missing. */
  void finish(Transaction transaction, boolean commits) {
    if (isWritten && commits) {
      feature.transactions().asksToCommit(transaction);
      end(true, transaction);
    } else {
      end(false, transaction);
      // A batch may be missing, and the sequence goes on only in an epoch of its own.
      epoch = isWritten || hasOwnEpochs ? epoch : -1;
    }
  }

  /** The next batches of a transaction, for some partitions. */
  private Map<TopicPartition, Batch> batches(Transaction transaction) {
    Map<TopicPartition, Batch> batches = new LinkedHashMap<>();
    for (int i = client.below(MOST_VALUES); i >= 0; i--) {
      TopicPartition partition = feature.anyPartition();
      if (!batches.containsKey(partition)) {
        batches.put(partition, batch(anyWrite(transaction, partition)));
      }
    }
    if (client.below(5) == 0) {
      // Of a topic that comes and goes only its transactions matter.
      TopicPartition passing = new TopicPartition(SharedTopic.RECREATED, 0);
      batches.put(passing, batch(transaction.add(passing, "passing", false)));
    }
    return batches;
  }

  /** A key of its own, a key that all producers write and delete, or the end of an old key. */
  private Write anyWrite(Transaction transaction, TopicPartition partition) {
    int kind =
        transaction.writes.isEmpty() || !run.isCompacted(partition.topic()) ? 0 : client.below(4);
    Optional<Write> old =
        deletable.stream().filter(each -> each.partition.equals(partition)).findFirst();
    if (kind == 0) {
      return transaction.add(partition, transaction.nextName(), false);
    } else if (kind == 1 || old.isEmpty()) {
      return transaction.add(
          partition, "shared-" + client.below(SHARED_KEYS), client.below(3) == 0);
    }
    deletable.remove(old.get());
    return transaction.add(partition, old.get().key, true);
  }

  private Batch batch(Write write) {
    run.history().announce(write.name);
    return new Batch(write, sequences.merge(write.partition, 1, Integer::sum) - 1);
  }

  /** Writes everything, or returns false if the transaction has to be aborted. */
  private boolean write(Map<TopicPartition, Batch> pending) {
    for (int tries = 0; !pending.isEmpty() && tries < PATIENCE; tries++) {
      for (Sent sent : send(pending)) {
        Optional<ProduceResponseData> response =
            Client.await(sent.response()).map(ProduceResponseData.class::cast);
        for (Map.Entry<TopicPartition, Route> each : sent.routes().entrySet()) {
          Optional<PartitionProduceResponse> part =
              response.map(all -> part(all, each.getKey(), each.getValue()));
          Errors error =
              part.map(one -> Errors.forCode(one.errorCode())).orElse(Errors.NETWORK_EXCEPTION);
          if (error == Errors.NONE) {
            requireNonNull(pending.remove(each.getKey())).write().offset =
                part.orElseThrow().baseOffset();
          } else if (!goesOn(ApiKeys.PRODUCE, error)) {
            return false;
          }
        }
      }
      if (!pending.isEmpty()) {
        new HashSet<>(pending.keySet()).forEach(each -> client.refresh(each.topic()));
        client.sleep(5 + client.below(30));
      }
    }
    return pending.isEmpty();
  }

  private PartitionProduceResponse part(
      ProduceResponseData response, TopicPartition partition, Route route) {
    TopicProduceData topic = topic(partition, route);
    return response.responses().find(topic.name(), topic.topicId()).partitionResponses().stream()
        .filter(each -> each.index() == partition.partition())
        .findFirst()
        .orElseThrow();
  }

  /** Whether a request may be repeated after an error; the transaction is to be aborted if not. */
  private boolean goesOn(ApiKeys api, Errors error) {
    lastError = error;
    // An old producer may abort a transaction that it could not begin.
    boolean isLateAbort =
        api == ApiKeys.END_TXN && !hasOwnEpochs && error == Errors.INVALID_TXN_STATE;
    if (!PASSING.contains(error) && !ENDING.contains(error) && !isLateAbort) {
      client.note(api, error);
    }
    return PASSING.contains(error);
  }

  /** A request with all batches for one leader, as producers send them. */
  private record Sent(Map<TopicPartition, Route> routes, CompletableFuture<ApiMessage> response) {}

  private List<Sent> send(Map<TopicPartition, Batch> batches) {
    Map<Integer, Map<TopicPartition, Route>> byLeader = new TreeMap<>();
    for (TopicPartition partition : batches.keySet()) {
      client
          .route(partition.topic(), partition.partition())
          .filter(route -> route.leader() >= 0)
          .ifPresent(route ->
              byLeader
                  .computeIfAbsent(route.leader(), _ -> new LinkedHashMap<>())
                  .put(partition, route));
    }
    List<Sent> sent = new ArrayList<>();
    byLeader.forEach((leader, routes) ->
        sent.add(
            new Sent(
                routes,
                client.send(
                    leader, ApiKeys.PRODUCE, hasOwnEpochs ? 13 : 11, request(routes, batches)))));
    return sent;
  }

  private ProduceRequestData request(
      Map<TopicPartition, Route> routes, Map<TopicPartition, Batch> batches) {
    ProduceRequestData request =
        new ProduceRequestData()
            .setAcks((short) -1)
            .setTimeoutMs(Client.TIMEOUT_MS - 50)
            .setTransactionalId(client.name());
    routes.forEach((partition, route) -> {
      TopicProduceData added = topic(partition, route);
      TopicProduceData topic = request.topicData().find(added.name(), added.topicId());
      if (topic == null) {
        topic = added;
        request.topicData().add(topic);
      }
      topic.partitionData().add(data(partition, requireNonNull(batches.get(partition))));
    });
    return request;
  }

  private TopicProduceData topic(TopicPartition partition, Route route) {
    return new TopicProduceData()
        .setName(hasOwnEpochs ? "" : partition.topic())
        .setTopicId(hasOwnEpochs ? route.topic() : Uuid.ZERO_UUID);
  }

  private PartitionProduceData data(TopicPartition partition, Batch batch) {
    Write write = batch.write();
    byte[] name = write.name.getBytes(UTF_8);
    SimpleRecord record =
        new SimpleRecord(
            client.machine().clock().wallTimeMillis(),
            write.key.getBytes(UTF_8),
            write.isTombstone ? null : name,
            new Header[] {new RecordHeader("name", name)});
    return new PartitionProduceData()
        .setIndex(partition.partition())
        .setRecords(
            MemoryRecords.withTransactionalRecords(
                Compression.NONE, producerId, epoch, batch.sequence(), record));
  }

  /** Writes once more without a response, and starts anew at once: the transaction is aborted. */
  private void leaveBehind(Transaction transaction) {
    TopicPartition partition = feature.anyPartition();
    List<Sent> _ = send(Map.of(partition, batch(anyWrite(transaction, partition))));
    epoch = -1;
  }

  /**
   * Instead of {@link #run}: aborts a transaction, and is gone. Its last batch arrives only after
   * that. No marker would ever end a transaction that this batch began.
   */
  boolean writeLate() {
    try (client) {
      if (!run.awaitBriefly(Transactions.TIMEOUT_MS, this::initialise)) {
        return false;
      }
      Transaction transaction = feature.transactions().begin(client.name(), number++);
      TopicPartition partition = feature.anyPartition();
      Batch first = batch(transaction.add(partition, transaction.nextName(), false));
      if (!addAndWrite(new HashMap<>(Map.of(partition, first)))) {
        return false;
      }
      Batch late = batch(transaction.add(partition, transaction.nextName(), false));
      end(false, transaction);
      client.sleep(client.below(300));
      return epoch >= 0
          && send(Map.of(partition, late)).stream()
              .anyMatch(it -> Client.await(it.response()).isPresent());
    }
  }

  /** Ends the transaction, and notes what becomes of it. */
  private void end(boolean commits, Transaction transaction) {
    boolean isUncertain = false;
    for (int tries = 0; tries < PATIENCE || run.nodes().isHealed(); tries++) {
      Optional<ApiMessage> response =
          coordinator.ask(
              ApiKeys.END_TXN,
              hasOwnEpochs ? 5 : 3,
              new EndTxnRequestData()
                  .setTransactionalId(client.name())
                  .setProducerId(producerId)
                  .setProducerEpoch(epoch)
                  .setCommitted(commits));
      Errors error =
          response
              .map(message -> Errors.forCode(((EndTxnResponseData) message).errorCode()))
              .orElse(Errors.NETWORK_EXCEPTION);
      if (error == Errors.NONE) {
        transaction.outcome = commits ? Outcome.COMMITTED : Outcome.ABORTED;
        if (hasOwnEpochs) {
          EndTxnResponseData data = (EndTxnResponseData) response.orElseThrow();
          begin(data.producerId(), data.producerEpoch());
        }
        return;
      } else if (!goesOn(ApiKeys.END_TXN, error)) {
        break;
      }
      isUncertain = true;
      client.sleep(5 + client.below(30));
    }
    transaction.outcome = commits && isUncertain ? Outcome.UNKNOWN : Outcome.ABORTED;
    epoch = -1;
  }
}
