package io.barnabas.clusters.simulation.queues;

import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.queues.QueueTotals.Count;
import io.barnabas.world.WorldThread;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * One seed: a producer fills a queue and workers empty it, while leaders and coordinators fail.
 * Then all faults end, and within a bounded time the lag is 0. {@link QueueHistory} has the rules.
 */
public final class QueuesRun extends QueueCluster {
  private static final int MOST_FAULTS = 3;
  private static final String PRODUCER = "producer";

  private final QueueSettings settings = QueueSettings.random(world().randomness());
  private final QueueHistory queue =
      new QueueHistory(settings, () -> !nodes().hasInjected(Fault.CLOCK_JUMP));
  private final QueueProducer producer = new QueueProducer(this, PRODUCER);
  private final List<String> clients = new ArrayList<>();
  private boolean over;

  private QueuesRun(long seed) {
    super(seed);
  }

  public record Result(Map<Count, Long> counts, long traceHash) {}

  /**
   * Runs a seed.
   *
   * @throws AssertionError if something was wrong; the message has the seed
   */
  public static Result run(long seed) {
    QueuesRun run = new QueuesRun(seed);
    run.carryOut();
    return new Result(run.queue.counts(), run.world().traceHash());
  }

  @Override
  protected void runAll() {
    long beginNanos = now();
    start(settings);
    List<WorldThread> workers = new ArrayList<>();
    for (int i = 2 + below(3); i > 0; i--) {
      workers.add(startClient("w" + i, new QueueWorker(this, "w" + i, i % 2 == 0)));
    }
    WorldThread producing = startClient(PRODUCER, this::produce);
    // In the other runs, faults meet the initialization of the share state.
    if (below(10) > 0) {
      await("a record is delivered", () -> !queue.isEmpty());
    }
    QueueFaults faults = new QueueFaults(this, clients);
    for (int i = 1 + below(MOST_FAULTS); i > 0; i--) {
      sleep(below(400));
      faults.next();
    }
    sleep(100 + below(400));
    faults.heal(clients);
    await("the producer ends", () -> !producing.isAlive());
    for (int partition = 0; partition < settings.partitions(); partition++) {
      awaitNoLag(partition);
    }
    over = true;
    await("the workers end", () -> workers.stream().noneMatch(WorldThread::isAlive));
    check();
    queue.count(Count.SIMULATED_MS, (now() - beginNanos) / MILLISECOND_NANOS);
  }

  private WorldThread startClient(String name, Runnable client) {
    clients.add(name);
    return world().machine(name).threads().startVirtual(name, client);
  }

  private void produce() {
    while (!nodes().isHealed()) {
      int partition = below(settings.partitions());
      int count =
          producer.acknowledged().isEmpty() || below(10) == 0 ? 80 + below(60) : 1 + below(20);
      if (settings.readCommitted() && below(2) == 0) {
        producer.transact(partition, count, below(2) == 0);
      } else {
        var _ = producer.write(partition, count, below(3) == 0 ? below(1_500) : 0);
      }
      sleep(20 + below(250));
    }
    if (settings.readCommitted()) {
      await("the last transaction ends", producer::endOpenTransaction);
    }
  }

  /** Waits until the stored start offset is the end of the log. */
  private void awaitNoLag(int partition) {
    await(
        "the lag is 0",
        () -> {
          sleep(60);
          var drained =
              operator()
                  .progress(partition)
                  .filter(each -> each.lag() == 0 && each.startOffset() == logEnd(partition));
          drained.ifPresent(each -> queue.drained(partition, each.startOffset()));
          return drained.isPresent();
        },
        () ->
            "partition %s ends at %s, %s, %s, %s"
                .formatted(
                    partition,
                    logEnd(partition),
                    operator().progress(partition),
                    nodes().running().stream()
                        .map(id -> nodes().parts(id).queues().partitions())
                        .toList(),
                    nodes()));
  }

  private long logEnd(int partition) {
    return operator().log(JOBS, partition).lastBatch().map(RecordBatch::nextOffset).orElse(0L);
  }

  private void check() {
    queue.checkDeliveries();
    queue.checkWindows();
    queue.checkEnd(producer.acknowledged(), QueueLogs.read(operator(), settings.partitions()));
    if (!queue.anomalies().isEmpty()) {
      throw new AssertionError("anomalies");
    }
    countEpochs(Count.LEADER_EPOCHS, JOBS);
    countEpochs(Count.SHARE_COORDINATOR_EPOCHS, Topic.SHARE_GROUP_STATE_TOPIC_NAME);
    countEpochs(Count.GROUP_COORDINATOR_EPOCHS, Topic.GROUP_METADATA_TOPIC_NAME);
    queue.count(Count.POWER_FAILURES, nodes().isPowerLost() ? 1 : 0);
  }

  private void countEpochs(Count what, String topic) {
    partition(topic, 0).ifPresent(state -> queue.count(what, state.leaderEpoch()));
  }

  @Override
  protected String seenUntilThen() {
    queue.checkDeliveries();
    return " " + queue.anomalies() + " " + settings;
  }

  QueueHistory queue() {
    return queue;
  }

  /** Whether the workers are to end. */
  boolean isOver() {
    return over;
  }
}
