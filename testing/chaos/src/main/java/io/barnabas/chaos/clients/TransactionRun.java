package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.Transaction;
import io.barnabas.chaos.check.TransactionCheck;
import io.barnabas.chaos.check.TransactionHistory;
import io.barnabas.chaos.check.TransactionHistory.Ends;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Until;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * The transactions of one run. Writers fill all topics but the last. Transformers read these, and
 * fill the last.
 */
public final class TransactionRun {
  /** The leaders of these topics' partitions are the coordinators. */
  public static final List<String> INTERNAL_TOPICS =
      List.of("__transaction_state", "__consumer_offsets");

  private static final int TRANSFORMERS = 2;
  private static final long PAUSE_MS = 200;

  private final Workload work;
  private final Transformer.Flow flow;
  private final Set<TopicPartition> inputs;
  private final Queue<Transaction> transactions = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final ClientThreads transformers;

  public TransactionRun(Workload work) {
    this.work = work;
    String output = work.parts().topics().getLast();
    List<Part> all = work.parts().all();
    this.flow =
        new Transformer.Flow(
            all.stream().filter(part -> !part.id().topic().equals(output)).toList(),
            all.stream().filter(part -> part.id().topic().equals(output)).toList());
    this.inputs = flow.inputs().stream().map(Part::id).collect(Collectors.toUnmodifiableSet());
    this.transformers = new ClientThreads(stopped, work.findings());
  }

  /**
   * A writer that has not begun.
   *
   * @param perSecond records, at most
   */
  public Runnable writer(int index, int perSecond) {
    return new TransactionalWriter(work, index, flow.inputs(), perSecond, transactions::add);
  }

  public void startTransformers() {
    for (int i = 0; i < TRANSFORMERS; i++) {
      transformers.start(new Transformer(work, i, flow, stopped::get, transactions::add));
    }
  }

  public void stopTransformers() throws InterruptedException {
    transformers.stop();
  }

  /** All that have ended. */
  public List<Transaction> transactions() {
    return List.copyOf(transactions);
  }

  /**
   * Lets the transformers catch up, reads everything, and judges. The writers must have ended.
   *
   * @return the high watermark of each partition
   */
  public Map<TopicPartition, Long> finish(Admin admin)
      throws InterruptedException, ExecutionException {
    Map<TopicPartition, Ends> ends = new HashMap<>(readWhenStable(admin, flow.inputs()));
    Map<TopicPartition, Long> groupOffsets;
    try (KafkaConsumer<byte[], byte[]> group = Transformer.consumer(work.clients())) {
      awaitTransformed(group);
      stopTransformers();
      ends.putAll(readWhenStable(admin, flow.outputs()));
      groupOffsets = groupOffsets(group);
    }
    Map<TopicPartition, TransactionHistory.Partition> partitions = new HashMap<>();
    Map<TopicPartition, Long> highWatermarks = new HashMap<>();
    ends.forEach((id, end) -> {
      var history = work.parts().of(id).history();
      partitions.put(
          id, new TransactionHistory.Partition(history.everRead(), history.finalReading(), end));
      highWatermarks.put(id, end.highWatermark());
    });
    TransactionCheck.check(
        new TransactionHistory(transactions(), partitions, inputs, groupOffsets), work.findings());
    requireCommits();
    return highWatermarks;
  }

  /** A run without a committed transaction would pass every check. */
  private void requireCommits() {
    if (transactions().stream().noneMatch(each -> each.end() == Transaction.End.COMMITTED)) {
      work.findings().add(AnomalyKind.NOT_WELL, "no transaction was committed");
    }
  }

  private Map<TopicPartition, Ends> readWhenStable(Admin admin, List<Part> parts)
      throws InterruptedException, ExecutionException {
    Map<TopicPartition, Ends> ends = awaitStable(admin, parts.stream().map(Part::id).toList());
    Map<TopicPartition, Long> stable = new HashMap<>();
    ends.forEach((id, end) -> stable.put(id, end.lastStableOffset()));
    work.readFinally(stable, IsolationLevel.READ_COMMITTED);
    return ends;
  }

  /** The ends when no transaction is open any more, or when the time is up. */
  private Map<TopicPartition, Ends> awaitStable(Admin admin, List<TopicPartition> ids)
      throws InterruptedException, ExecutionException {
    long deadlineMs = work.acks().nowMs() + Until.LIMIT_MS;
    while (true) {
      boolean isLastTry = work.acks().nowMs() > deadlineMs;
      try {
        Map<TopicPartition, Ends> ends = ends(admin, ids);
        if (isLastTry || ends.values().stream().allMatch(Ends::isStable)) {
          return ends;
        }
      } catch (ExecutionException e) {
        if (isLastTry) {
          throw e;
        }
        work.trouble().add("end reader", e);
      }
      Thread.sleep(PAUSE_MS);
    }
  }

  static Map<TopicPartition, Ends> ends(Admin admin, List<TopicPartition> ids)
      throws InterruptedException, ExecutionException {
    // In this order, a marker between the two responses cannot look like an open transaction.
    Map<TopicPartition, Long> high =
        Offsets.of(admin, ids, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
    Map<TopicPartition, Long> stable =
        Offsets.of(admin, ids, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
    Map<TopicPartition, Ends> ends = new HashMap<>();
    // Such a marker has raised the high watermark, too.
    stable.forEach((id, end) ->
        ends.put(id, new Ends(end, Math.max(end, Objects.requireNonNull(high.get(id))))));
    return ends;
  }

  /** Until the group has passed the last input, or stands still. The check names the rest. */
  private void awaitTransformed(KafkaConsumer<?, ?> group) throws InterruptedException {
    Map<TopicPartition, Long> lastInputs = new HashMap<>();
    for (Part part : flow.inputs()) {
      part.history().finalReading().offsets().max().ifPresent(at -> lastInputs.put(part.id(), at));
    }
    Map<TopicPartition, Long> known = Map.of();
    long movedMs = work.acks().nowMs();
    while (!hasPassed(known, lastInputs) && work.acks().nowMs() - movedMs < Until.LIMIT_MS) {
      Thread.sleep(PAUSE_MS);
      try {
        Map<TopicPartition, Long> told = Transformer.committed(group, inputs);
        movedMs = told.equals(known) ? movedMs : work.acks().nowMs();
        known = told;
      } catch (TimeoutException e) {
        work.trouble().add("end reader", e);
      }
    }
  }

  private static boolean hasPassed(
      Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> lastInputs) {
    return lastInputs.entrySet().stream()
        .allMatch(last -> offsets.getOrDefault(last.getKey(), 0L) > last.getValue());
  }

  private Map<TopicPartition, Long> groupOffsets(KafkaConsumer<?, ?> group) {
    long deadlineMs = work.acks().nowMs() + Until.LIMIT_MS;
    while (work.acks().nowMs() < deadlineMs) {
      try {
        return Transformer.committed(group, inputs);
      } catch (TimeoutException e) {
        work.trouble().add("end reader", e);
      }
    }
    work.findings().add(AnomalyKind.NOT_WELL, "the transformers' group has no stable offsets");
    return Map.of();
  }
}
