package io.barnabas.schemas.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.Appended;
import io.barnabas.net.Access;
import io.barnabas.replica.Acks;
import io.barnabas.replica.Registration;
import io.barnabas.replica.Replica;
import io.barnabas.schemas.rest.ErrorCode;
import io.barnabas.schemas.rest.Outcome;
import io.barnabas.schemas.rest.RestException;
import io.barnabas.schemas.rest.Routes;
import io.barnabas.schemas.state.Registry;
import io.barnabas.schemas.state.SchemaDeclarations;
import io.barnabas.schemas.state.SchemaRecord;
import io.barnabas.world.concurrent.BoundedExecutor;
import io.barnabas.world.concurrent.BoundedExecutor.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Decides changes on the leader of {@code _schemas}, one at a time. Each is decided on the state
 * after the whole log, once all of that is replicated, and is appended in the same leader epoch. So
 * no state is ever taken back, and no ID is given out twice. Thread-safe.
 */
public final class TopicWriter {
  /**
   * The time limit for each of a write's two waits: for the current state, and for replication. It
   * is below the timeout of a forwarded request.
   */
  private static final long LIMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(3_500);

  private final RegistryNode node;
  private final TopicFollower follower;
  private final WriteGuard guard;
  private final Decider decider;
  private final BoundedExecutor executor;
  private final HeapRations rations;

  public TopicWriter(RegistryNode node, TopicFollower follower, WriteGuard guard, Decider decider) {
    this.node = node;
    this.follower = follower;
    this.guard = guard;
    this.decider = decider;
    executor =
        new BoundedExecutor(node.world(), "barnabas-schemas-write", Limits.ofThreads(() -> 1));
    rations = new HeapRations(node.world().heap().of(SchemaDeclarations.STORED_SCHEMAS));
  }

  /**
   * Queues a change for the writer's thread. A refusal is returned in the result; the future fails
   * only because of a bug.
   */
  public CompletableFuture<SchemaWrite.Result> submit(SchemaWrite change) {
    long deadlineNanos = node.nanoTime() + LIMIT_NANOS;
    return executor.submit(() -> {
      try {
        return SchemaWrite.Result.of(write(change, deadlineNanos));
      } catch (RestException e) {
        return SchemaWrite.Result.of(e);
      }
    });
  }

  private Outcome write(SchemaWrite change, long deadlineNanos) {
    if (node.nanoTime() - deadlineNanos >= 0) {
      throw TopicClient.unavailable("too many changes wait");
    }
    SchemasTopic topic = SchemasTopic.in(node.image()).orElseThrow(TopicWriter::notLeader);
    Replica replica =
        node.replicas()
            .get(new TopicIdPartition(topic.id(), 0, SchemasTopic.NAME))
            .filter(each -> each.leadsIn(topic.leaderEpoch()))
            .orElseThrow(TopicWriter::notLeader);
    Registration wakeUps = replica.onHighWatermark(follower::wake);
    try {
      Snapshot state = follower.await(topic, replica.view().logEndOffset(), deadlineNanos);
      Outcome outcome = decider.decide(Routes.find(change.request()), state, Access.UNLIMITED);
      if (!outcome.records().isEmpty()) {
        guard.check(topic, state, outcome.takesOver());
        MemoryRecords batch = batch(state, outcome, change.user());
        long endOffset = append(replica, topic, state, batch);
        awaitReplication(topic, endOffset, node.nanoTime() + LIMIT_NANOS);
      }
      return outcome;
    } finally {
      wakeUps.cancel();
    }
  }

  private MemoryRecords batch(Snapshot state, Outcome outcome, Optional<String> user) {
    List<SchemaRecord> records =
        new ArrayList<>(state.registry().withTombstonesForOtherSpellings(outcome.records()));
    Registry after = guard.registryOf(state);
    for (SchemaRecord each : records) {
      after = after.replay(each, -1);
    }
    long growthBytes = after.heapBytes() - state.registry().heapBytes();
    if (growthBytes > 0 && !outcome.takesOver() && !follower.hasHeapFor(growthBytes)) {
      throw ErrorCode.NOT_PERMITTED.because(
          "The registry's share of the heap is full. Delete subjects permanently, or give the"
              + " brokers a larger heap.");
    }
    if (growthBytes > 0 && !outcome.takesOver() && !user.map(rations::allows).orElse(true)) {
      throw ErrorCode.NOT_PERMITTED.because(
          "The registry's share of the heap is full for this user: the rest is kept for others."
              + " Delete subjects permanently, or give the brokers a larger heap.");
    }
    user.ifPresent(each -> rations.count(each, growthBytes));
    records.add(
        SchemaRecord.signature(
            node.image().clusterId(), state.offset() + records.size(), after.highestId()));
    long nowMs = node.world().clock().wallTimeMillis();
    return MemoryRecords.withRecords(
        Compression.NONE,
        records.stream()
            .map(each ->
                new SimpleRecord(
                    nowMs,
                    each.key().getBytes(UTF_8),
                    each.value().map(text -> text.getBytes(UTF_8)).orElse(null)))
            .toArray(SimpleRecord[]::new));
  }

  /**
   * Appends the batch to the local leader replica directly after the snapshot's records, and
   * returns the offset after the batch.
   */
  private static long append(
      Replica replica, SchemasTopic topic, Snapshot state, MemoryRecords batch) {
    if (replica.view().logEndOffset() != state.offset()) {
      throw TopicClient.unavailable("a client is writing to it");
    }
    Appended appended;
    try {
      appended =
          replica
              .append(
                  batch.buffer(),
                  Origin.COORDINATOR,
                  Acks.ALL,
                  OptionalInt.of(topic.leaderEpoch()),
                  Optional.empty())
              .appended();
    } catch (RecordTooLargeException | RecordBatchTooLargeException e) {
      throw ErrorCode.SCHEMA_TOO_LARGE.because(
          "The change has %s bytes. Raise max.message.bytes of the topic %s.",
          batch.sizeInBytes(), SchemasTopic.NAME);
    } catch (ApiException e) {
      throw TopicClient.unavailable("its leader refuses writes with " + Errors.forException(e));
    }
    if (appended.firstOffset() != state.offset()) {
      throw unknownOutcome("a client has written to it at the same time");
    }
    return appended.lastOffset() + 1;
  }

  private void awaitReplication(SchemasTopic topic, long endOffset, long deadlineNanos) {
    Snapshot after;
    try {
      after = follower.await(topic, endOffset, deadlineNanos);
    } catch (RestException _) {
      throw unknownOutcome("it was not replicated in time");
    }
    // Another leader may have other records below the same offset.
    if (after.leaderEpoch() != topic.leaderEpoch()) {
      throw unknownOutcome("its leader has changed");
    }
  }

  private static RestException notLeader() {
    return TopicClient.unavailable("its leader is changing");
  }

  static RestException unknownOutcome(String why) {
    return ErrorCode.OUTCOME_UNKNOWN.because(
        "The change may or may not be in the topic %s: %s. Try again.", SchemasTopic.NAME, why);
  }
}
