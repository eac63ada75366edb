package io.barnabas.records.produce;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.CurrentLeaders;
import io.barnabas.api.Handler;
import io.barnabas.api.ProduceChecks;
import io.barnabas.api.verification.TransactionVerifier;
import io.barnabas.log.batch.RefusedRecordsException;
import io.barnabas.log.partition.Appended;
import io.barnabas.log.producer.VerificationGuard;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Call;
import io.barnabas.replica.Acks;
import io.barnabas.replica.AppendTicket;
import io.barnabas.replica.Replica;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.replica.manager.ReplicaLookup;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Defects;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Produce, versions 3 to 13: appends record batches and responds when they are as safe as the
 * producer asked.
 *
 * <ul>
 *   <li>3: record batches of version 2 only, exactly one per partition; transactional id
 *   <li>4: KAFKA_STORAGE_ERROR may be returned
 *   <li>5: the response has the log start offset
 *   <li>7: zstd may be used; older versions get UNSUPPORTED_COMPRESSION_TYPE
 *   <li>8: the response names the bad records of a batch
 *   <li>9: compact encoding
 *   <li>10: NOT_LEADER_OR_FOLLOWER comes with the leader and its address (KIP-951)
 *   <li>12: a transactional producer may leave AddPartitionsToTxn to the broker
 *   <li>13: topic ids instead of names
 * </ul>
 *
 * acks=1 waits for the leader's disk, which Kafka does not, unless the topic's flush.messages says
 * otherwise. A partition that is named twice in a request is appended to and reported twice. Kafka
 * takes the last entry and silently drops the others.
 *
 * <p>A producer may learn of a new leader before that leader does. So a request to an in-sync
 * follower waits for a moment. The producer would take a refusal for outdated news, and pause. The
 * connection's next requests wait too, so that they cannot overtake. A request for a new partition
 * waits as {@link ReplicaLookup} describes.
 *
 * <p>Before a batch begins a transaction in its partition, the transaction's coordinator confirms
 * that the partition is in it, or adds it from version 12 on (KIP-890). The connection is not read
 * meanwhile. While no coordinator responds, the error is NOT_ENOUGH_REPLICAS, and producers try
 * again.
 */
public final class ProduceHandler extends Handler<ProduceRequestData> {
  private static final Logger LOG = LoggerFactory.getLogger(ProduceHandler.class);

  private static final int FIRST_WITH_TOPIC_IDS = 13;
  private static final int FIRST_WITH_ZSTD = 7;

  /**
   * The only client ID that may produce to Kafka's internal topics. No client may produce to those
   * of Barnabas.
   */
  private static final String ADMIN_CLIENT = "__admin_client";

  /**
   * How long a produce request waits for this node to learn that it has become the leader. Every
   * live node learns of a new leader in much less time.
   */
  private static final long LEADER_CHANGE_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final World world;
  private final Replicas replicas;
  private final TransactionVerifier verifier;
  private final Supplier<ClusterImage> images;
  private final ProduceChecks checks;
  private final CurrentLeaders leaders;
  private final LeadershipWait leadershipWait;
  private final RefusedBatches refused = new RefusedBatches();

  public ProduceHandler(
      World world,
      Replicas replicas,
      Supplier<ClusterImage> images,
      TransactionVerifier verifier,
      ProduceChecks checks) {
    super(ApiKeys.PRODUCE, 3, 13);
    this.world = world;
    this.replicas = replicas;
    this.verifier = verifier;
    this.images = images;
    this.checks = checks;
    leaders = new CurrentLeaders(images, replicas::refusesClientsForHungDisk);
    leadershipWait = new LeadershipWait(world);
  }

  @Override
  public void handle(ProduceRequestData data, Call call) {
    Request request =
        new Request(
            data,
            call,
            replicas.lookup(call.client().hasConnection(), call::recordRemoteWait),
            world.clock().nanoTime() + LEADER_CHANGE_GRACE_NANOS);
    if (!isTransactional(data)) {
      appendInBurst(request, _ -> Optional.empty());
    } else if (!mayWriteAs(data.transactionalId(), call)) {
      ApiException reason = new TransactionalIdAuthorizationException("Not for this client");
      appendInBurst(
          request,
          _ -> {
            throw reason;
          });
    } else {
      appendVerified(request);
    }
  }

  private static boolean isTransactional(ProduceRequestData request) {
    for (TopicProduceData topic : request.topicData()) {
      for (PartitionProduceData partition : topic.partitionData()) {
        if (ProducedBatch.isTransactional(partition.records())) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean mayWriteAs(@Nullable String transactionalId, Call call) {
    return transactionalId != null
        && call.access().allows(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, transactionalId);
  }

  /**
   * Appends a request's transactional batches after verifying them with the transaction
   * coordinator. If the coordinator must be asked, the connection's later requests are held back
   * until the append.
   */
  private void appendVerified(Request request) {
    Call call = request.call();
    CompletableFuture<VerifiedBatches> verified = verify(request);
    if (verified.isDone()) {
      appendInBurst(request, verified.join()::guard);
      return;
    }
    CompletableFuture<Void> appended = new CompletableFuture<>();
    call.pauseReadingUntil(appended);
    // The thread that brings the coordinator's response must not write to files.
    CompletableFuture<Void> _ =
        verified.thenAccept(batches ->
            world
                .threads()
                .startVirtual(
                    "produce-verified",
                    () -> {
                      try {
                        append(request, Runnable::run, batches::guard);
                      } catch (RuntimeException | Error e) {
                        Defects.rethrowIfFatal(e);
                        LOG.error("A defect: transactional records were not appended", e);
                        call.close("The request could not be carried out");
                      } finally {
                        appended.complete(null);
                      }
                    }));
  }

  private CompletableFuture<VerifiedBatches> verify(Request request) {
    Call call = request.call();
    VerifiedBatches batches = new VerifiedBatches(request.data().transactionalId(), call.version());
    for (TopicProduceData topic : request.data().topicData()) {
      for (PartitionProduceData partition : topic.partitionData()) {
        if (ProducedBatch.isTransactional(partition.records())) {
          try {
            Replica replica = replica(topic, partition.index(), call, request.replicas());
            ByteBuffer records = ((MemoryRecords) partition.records()).buffer();
            ProducedBatch.check(records, call.version(), FIRST_WITH_ZSTD);
            leadershipWait.await(replica, request.leadershipDeadlineNanos());
            batches.add(partition, records, replica);
          } catch (ApiException e) {
            batches.refuse(partition, e);
          }
        }
      }
    }
    return batches.verifyWithCoordinator(verifier);
  }

  /** Returns the guard for a batch's append, or throws the reason for refusing the batch. */
  private interface Guards {
    Optional<VerificationGuard> of(PartitionProduceData batch);
  }

  /**
   * A Produce request with the deadlines that all its partitions share.
   *
   * @param replicas finds the replicas, and waits briefly for those of new partitions
   * @param leadershipDeadlineNanos the time until which the request waits for a follower on this
   *     node to become the leader
   */
  private record Request(
      ProduceRequestData data, Call call, ReplicaLookup replicas, long leadershipDeadlineNanos) {}

  /**
   * Appends a request's batches, and defers their flush and replication until the connection has
   * handled its current burst of requests. It must run on the handler's thread.
   */
  private void appendInBurst(Request request, Guards guards) {
    append(request, request.call()::runAfterProduceBurst, guards);
  }

  /**
   * Appends all batches of a request.
   *
   * @param starter decides when their fsync and replication begin
   */
  private void append(Request request, Executor starter, Guards guards) {
    Acks acks = acks(request.data().acks());
    PendingProduce pending =
        new PendingProduce(request.call(), leaders, acks, request.data().topicData().size());
    try {
      for (TopicProduceData topic : request.data().topicData()) {
        TopicProduceResponse topicResponse = pending.topic(topic);
        for (PartitionProduceData partition : topic.partitionData()) {
          append(
              request,
              guards,
              topic,
              partition,
              pending.partition(topicResponse, partition.index()),
              pending);
        }
      }
    } finally {
      starter.execute(pending::startFlushAndReplication);
    }
    pending.respondWhenAcknowledged(world.clock(), request.data().timeoutMs());
  }

  private static @Nullable Acks acks(short acks) {
    return switch (acks) {
      case 0 -> Acks.NONE;
      case 1 -> Acks.LEADER;
      case -1 -> Acks.ALL;
      default -> null;
    };
  }

  private void append(
      Request request,
      Guards guards,
      TopicProduceData topic,
      PartitionProduceData data,
      PartitionProduceResponse response,
      PendingProduce pending) {
    Acks acks = acks(request.data().acks());
    if (acks == null) {
      response.setErrorCode(Errors.INVALID_REQUIRED_ACKS.code());
      return;
    }
    Replica replica = null;
    try {
      Optional<VerificationGuard> guard = guards.of(data);
      replica = replica(topic, data.index(), pending.call(), request.replicas());
      ByteBuffer batches = ((MemoryRecords) ProducedBatch.requireRecords(data.records())).buffer();
      ProducedBatch.check(batches, pending.call().version(), FIRST_WITH_ZSTD);
      leadershipWait.await(replica, request.leadershipDeadlineNanos());
      refused.check(topic, data, knownProducers(replica));
      int sizeBytes = batches.remaining();
      Optional<ProduceChecks.Batch> check =
          checks.begin(replica.id().topicPartition(), pending.call());
      AppendTicket ticket =
          replica.appendWithoutFlush(batches, acks, guard, check.map(each -> each));
      if (check.isPresent() && !ticket.appended().duplicate()) {
        check.get().appended();
      }
      recordTraffic(replica, sizeBytes, ticket.appended());
      pending.call().activity().recordProduce(replica.id().topic(), sizeBytes);
      response
          .setBaseOffset(ticket.appended().firstOffset())
          .setLogAppendTimeMs(ticket.appended().logAppendTimeMs())
          .setLogStartOffset(replica.logStartOffset(ticket.appended()));
      pending.addPendingAppend(replica, response, ticket);
    } catch (RefusedRecordsException e) {
      refuse(data, response, e.error(), e, replica);
      recordRefusal(pending.call(), topic, response, e);
      for (RefusedRecordsException.RecordError record : e.records()) {
        response
            .recordErrors()
            .add(
                new BatchIndexAndErrorMessage()
                    .setBatchIndex(record.batchIndex())
                    .setBatchIndexErrorMessage(record.message()));
      }
    } catch (ApiException e) {
      refused.recordRefusal(topic, data, e);
      refuse(data, response, Errors.forException(e), e, replica);
      recordRefusal(pending.call(), topic, response, e);
    }
  }

  private void recordRefusal(
      Call call, TopicProduceData topic, PartitionProduceResponse refusal, ApiException reason) {
    Errors error = Errors.forCode(refusal.errorCode());
    call.activity()
        .recordRefusal(RefusedWrites.of(name(topic, call), refusal.index(), error, reason));
  }

  /**
   * Returns the name of a topic in the request, or empty if the request has a topic ID that is
   * unknown.
   */
  private Optional<String> name(TopicProduceData topic, Call call) {
    return call.version() >= FIRST_WITH_TOPIC_IDS
        ? images.get().topicById(topic.topicId()).map(TopicImage::name)
        : Optional.of(topic.name());
  }

  /**
   * Returns a test of whether the replica's log has state for a producer ID. It is false on a
   * non-leader without consulting the log, whose lock a hung disk may be holding.
   */
  private static LongPredicate knownProducers(Replica replica) {
    return id -> replica.isLeader() && replica.log().knowsProducer(id);
  }

  private Replica replica(TopicProduceData topic, int partition, Call call, ReplicaLookup lookup) {
    boolean byId = call.version() >= FIRST_WITH_TOPIC_IDS;
    Optional<String> asked = name(topic, call);
    asked.ifPresent(name -> AccessChecks.require(call.access(), AclOperation.WRITE, name));
    Replica replica =
        byId
            ? lookup.require(topic.topicId(), partition)
            : lookup.require(new TopicPartition(topic.name(), partition));
    String name = replica.id().topic();
    if (asked.isEmpty()) {
      // The topic has arrived during the wait, or the replicas do not know of its deletion yet.
      AccessChecks.require(call.access(), AclOperation.WRITE, name);
    }
    if (TopicImage.isInternal(name)
        && (!ADMIN_CLIENT.equals(call.clientId()) || !Topic.isInternal(name))) {
      throw new InvalidTopicException("Clients cannot write to the internal topic " + name);
    }
    return replica;
  }

  private void recordTraffic(Replica replica, int sizeBytes, Appended appended) {
    String topic = replica.id().topic();
    long records = appended.lastOffset() - appended.firstOffset() + 1;
    replicas.traffic().add(topic, TrafficCounters.Kind.WRITES, 1);
    replicas.traffic().add(topic, TrafficCounters.Kind.BYTES_IN, sizeBytes);
    replicas.traffic().add(topic, TrafficCounters.Kind.RECORDS_IN, records);
  }

  /**
   * Sets a partition's error. An error that the records have caused comes with the log start
   * offset, as in Kafka.
   */
  private void refuse(
      PartitionProduceData data,
      PartitionProduceResponse response,
      Errors error,
      ApiException reason,
      @Nullable Replica replica) {
    response.setErrorCode(error.code()).setErrorMessage(ErrorMessages.messageOf(reason));
    if (replica != null) {
      replicas.traffic().add(replica.id().topic(), TrafficCounters.Kind.WRITES, 1);
    }
    switch (error) {
      case UNKNOWN_TOPIC_OR_PARTITION,
          UNKNOWN_TOPIC_ID,
          NOT_LEADER_OR_FOLLOWER,
          INVALID_TOPIC_EXCEPTION,
          KAFKA_STORAGE_ERROR -> {}
      case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, CORRUPT_MESSAGE -> {
        if (replica != null && data.records() != null) {
          int bytes = data.records().sizeInBytes();
          replicas.traffic().add(replica.id().topic(), TrafficCounters.Kind.BYTES_REJECTED, bytes);
        }
      }
      default -> {
        if (replica != null) {
          replicas.traffic().add(replica.id().topic(), TrafficCounters.Kind.FAILED_WRITES, 1);
          response.setLogStartOffset(replica.view().logStartOffset());
        }
      }
    }
  }
}
