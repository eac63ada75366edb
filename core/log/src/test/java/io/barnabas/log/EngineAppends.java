package io.barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.LogModel.Batch;
import io.barnabas.log.LogModel.Producer;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.partition.Appended;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.producer.TransactionStart;
import io.barnabas.log.producer.VerificationGuard;
import io.barnabas.world.Randomness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;

/**
 * Appends random batches to an open log: those of producers and coordinators if it leads, and those
 * of a leader if it follows. Repeats some batches.
 */
final class EngineAppends {
  private static final int KEPT_BATCHES = 5;

  private final PartitionLog log;
  private final Randomness random;
  private final Script script;
  private final LogModel model;
  private final EngineBounds bounds;
  private final WrittenBatches batches;

  EngineAppends(
      PartitionLog log,
      Randomness random,
      Script script,
      LogModel model,
      EngineBounds bounds,
      WrittenBatches batches) {
    this.log = log;
    this.random = random;
    this.script = script;
    this.model = model;
    this.bounds = bounds;
    this.batches = batches;
  }

  private Producer producer(long id) {
    return model.producers().getOrDefault(id, Producer.NEW);
  }

  void asLeader(int leaderEpoch) throws IOException {
    long nowMs = Samples.directory(log).services().world().clock().wallTimeMillis();
    Batch batch = batches.next(model.end(), leaderEpoch, nowMs);
    Batch kept = log.config().logAppendTime() ? batch.stampedSince(nowMs) : batch;
    // Before the model gets the batch.
    int transactionVersion = batch.producerEpoch() == producer(batch.producerId()).epoch() ? 0 : 2;
    Appended appended;
    try {
      appended = append(List.of(kept), () -> give(batch, transactionVersion));
    } catch (OutOfOrderSequenceException e) {
      // The producer's last batch is gone, so a new replica or a start does not know it.
      assertThat(producer(batch.producerId()).lastData())
          .as(e.toString())
          .isLessThan(Math.max(log.view().logStartOffset(), bounds.producersFrom()));
      return;
    }
    assertThat(appended.duplicate()).as("duplicate").isFalse();
    assertThat(appended.firstOffset()).as("offset").isEqualTo(batch.baseOffset());
    assertThat(appended.lastOffset()).as("offset").isEqualTo(batch.lastOffset());
  }

  private Appended give(Batch batch, int transactionVersion) throws IOException {
    if (batch.marker().isEmpty()) {
      ByteBuffer bytes = batches.bytes(batch, false);
      Optional<VerificationGuard> guard =
          batch.transactional()
              ? Optional.of(log.beginTransactionVerification(TransactionStart.of(bytes, false)))
              : Optional.empty();
      return log.append(bytes, new AppendContext(batch.leaderEpoch(), Origin.CLIENT, guard));
    }
    TransactionEnd end =
        new TransactionEnd(
            batch.producerId(),
            batch.producerEpoch(),
            batch.marker().get().coordinatorEpoch(),
            !batch.aborts(),
            transactionVersion);
    return log.endTransaction(end, batch.leaderEpoch());
  }

  private interface Appending {
    Appended run() throws IOException;
  }

  /** The model gets the batch first: a crash may take the response and leave the records. */
  private Appended append(List<Batch> written, Appending appending) throws IOException {
    long before = model.end();
    written.forEach(model::add);
    written.forEach(batch -> script.add("append %s", batch));
    try {
      return appending.run();
    } catch (ApiException e) {
      if (log.directory().failure().isEmpty()) {
        model.cut(before);
      }
      throw e;
    }
  }

  /**
   * Appends a leader's batches.
   *
   * @param oldestEpoch the lowest epoch of the batches
   */
  void asFollower(int leaderEpoch, int oldestEpoch) throws IOException {
    List<Batch> fetched = fetched(leaderEpoch, oldestEpoch);
    List<ByteBuffer> all = fetched.stream().map(batch -> batches.bytes(batch, true)).toList();
    ByteBuffer response = ByteBuffer.allocate(all.stream().mapToInt(ByteBuffer::remaining).sum());
    all.forEach(response::put);
    response.flip();
    append(fetched, () -> log.append(response, new AppendContext(leaderEpoch, Origin.FOLLOWER)));
  }

  private List<Batch> fetched(int leaderEpoch, int oldestEpoch) {
    long nowMs = Samples.directory(log).services().world().clock().wallTimeMillis();
    long before = model.end();
    List<Batch> fetched = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      // The leader has compacted some offsets away.
      int gap = log.config().isCompacted() && random.nextInt(8) == 0 ? random.nextInt(5) : 0;
      int oldest = Math.max(oldestEpoch, model.latestEpoch());
      int epoch = oldest + random.nextInt(leaderEpoch - oldest + 1);
      Batch next = batches.next(model.end() + gap, epoch, nowMs);
      boolean stamped = log.config().logAppendTime() && next.marker().isEmpty();
      fetched.add(stamped ? next.stampedSince(nowMs).at(nowMs) : next);
      // Each batch has to follow from those before it. All of them are appended together later.
      model.add(fetched.getLast());
    }
    model.cut(before);
    return fetched;
  }

  /** Repeats a batch, like a producer that has got no acknowledgement. */
  void repeat(int leaderEpoch) throws IOException {
    long start = Math.max(bounds.whole(), log.view().logStartOffset());
    List<Batch> known =
        model.batches().stream()
            .filter(b -> b.producerId() >= 0 && b.marker().isEmpty() && b.baseOffset() >= start)
            .toList();
    if (known.isEmpty()) {
      return;
    }
    Batch batch = known.get(random.nextInt(known.size()));
    script.add("repeat %s", batch);
    long later =
        known.stream()
            .filter(b -> b.producerId() == batch.producerId())
            .filter(b -> b.baseOffset() > batch.baseOffset())
            .count();
    boolean isOfOldEpoch = batch.producerEpoch() < producer(batch.producerId()).epoch();
    if (!isOfOldEpoch && later < KEPT_BATCHES) {
      Appended again = append(batch, leaderEpoch);
      assertThat(again.duplicate()).as("repeated " + batch).isTrue();
      assertThat(again.firstOffset()).as("repeated").isEqualTo(batch.baseOffset());
      assertThat(again.lastOffset()).as("repeated").isEqualTo(batch.lastOffset());
    } else {
      // Its transaction may be over, or another one may have begun.
      assertThatThrownBy(() -> append(batch, leaderEpoch))
          .as("repeated too late: " + batch)
          .isInstanceOfAny(
              isOfOldEpoch
                  ? InvalidProducerEpochException.class
                  : OutOfOrderSequenceException.class,
              InvalidTxnStateException.class);
    }
  }

  private Appended append(Batch again, int leaderEpoch) throws IOException {
    return log.append(batches.bytes(again, false), new AppendContext(leaderEpoch, Origin.CLIENT));
  }
}
