package io.barnabas.clusters.simulation.queues;

import static io.barnabas.clusters.simulation.queues.QueueCluster.DEAD_LETTERS;
import static io.barnabas.clusters.simulation.queues.QueueCluster.JOBS;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.queues.QueueLogs.Position;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.world.WorldThread;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * A share group works off the main topic, with the records of all other workloads. When the faults
 * have ended, its lag becomes 0. Each job is then finished or dead, and has had one holder while
 * its lock and its leader lasted; {@link QueueHistory} has the rules.
 */
public final class QueuesFeature implements SimulatedFeature {
  private static final String PRODUCER = "jobs";

  private final Simulation simulation;
  private final QueueSettings settings;
  private final QueueHistory queue;
  private final QueueOperator operator;
  private final QueueProducer producer;
  private final Redrives redrives;
  private final List<WorldThread> workers = new ArrayList<>();
  private final List<QueueWorker> members = new ArrayList<>();

  /** By partition, the epochs in which a leadership began. */
  private final Map<Integer, TreeSet<Integer>> leaderships = new HashMap<>();

  private Uuid jobs = Uuid.ZERO_UUID;
  private boolean isDrained;

  public QueuesFeature(Simulation simulation) {
    this.simulation = simulation;
    settings = QueueSettings.of(simulation);
    queue = new QueueHistory(settings, () -> !simulation.nodes().hasInjected(Fault.CLOCK_JUMP));
    operator = new QueueOperator(simulation);
    producer = new QueueProducer(simulation, PRODUCER);
    redrives = new Redrives(simulation, producer);
    QueueCluster.SETTINGS.forEach(simulation.nodes()::set);
    if (simulation.hasSlowFsyncs()) {
      // A follower that has missed a deletion restarts its log, and must finish before the next.
      simulation.nodes().set("share.coordinator.state.topic.prune.interval.ms", "2000");
    }
    simulation.nodes().onEntry((before, after, _) -> noteLeaderships(before, after));
  }

  /** A new epoch of the same process, as after the removal of a follower, is no new leadership. */
  private void noteLeaderships(ClusterImage before, ClusterImage after) {
    for (TopicImage topic : after.topicByName(JOBS).stream().toList()) {
      topic
          .partitions()
          .forEach((number, now) -> {
            boolean goesOn =
                before
                        .partition(topic.id(), number)
                        .filter(it -> it.leader() == now.leader())
                        .isPresent()
                    && before
                        .broker(now.leader())
                        .map(BrokerImage::epoch)
                        .equals(after.broker(now.leader()).map(BrokerImage::epoch));
            if (!goesOn) {
              leaderships.computeIfAbsent(number, _ -> new TreeSet<>()).add(now.leaderEpoch());
            }
          });
    }
  }

  int firstEpochOfLeadership(int partition, int epoch) {
    Integer first = leaderships.getOrDefault(partition, new TreeSet<>()).floor(epoch);
    return first == null ? epoch : first;
  }

  @Override
  public void prepare() {
    operator.createQueue(settings, simulation.shared(JOBS).partitions());
    jobs = simulation.nodes().newest().topicByName(JOBS).orElseThrow().id();
    simulation.addTopic(DEAD_LETTERS);
  }

  @Override
  public void start() {
    for (int i = 2 + simulation.below(3); i > 0; i--) {
      String name = "w" + i;
      QueueWorker worker = new QueueWorker(simulation, this, name, i % 2 == 0);
      workers.add(simulation.startBackground(name, worker));
      members.add(worker);
    }
    simulation.startClient(PRODUCER, this::produce);
  }

  /** Other workloads write few records at a time, which fill no window. */
  private void produce() {
    while (!simulation.nodes().isHealed()) {
      int count =
          producer.acknowledged().isEmpty() || simulation.below(15) == 0
              ? 80 + simulation.below(60)
              : 1 + simulation.below(10);
      int ageMs = simulation.below(3) == 0 ? simulation.below(1_500) : 0;
      boolean _ = producer.write(simulation.below(2), count, ageMs);
      simulation.sleep(50 + simulation.below(400));
    }
  }

  @Override
  public List<Action> actions() {
    List<Action> all =
        new ArrayList<>(new QueueFaults(simulation, operator, members.getLast()).actions());
    all.add(Action.ofOperator("redrive", 20, _ -> redrives.attempt()));
    return all;
  }

  @Override
  public Set<String> topicsAtWork() {
    return queue.isEmpty() ? Set.of() : Set.of(JOBS);
  }

  /** A delay or a back-off would last as long as a clock was off. */
  @Override
  public void heal() {
    simulation.nodes().correctClocks();
  }

  @Override
  public void awaitRest() {
    awaitNoLag();
    if (simulation.plan().has("a last redrive", 25)) {
      redrives.complete();
      awaitNoLag();
    }
    isDrained = true;
    simulation.await("the workers end", () -> workers.stream().noneMatch(WorldThread::isAlive));
  }

  private void awaitNoLag() {
    simulation.partitions(JOBS).forEach(partition -> awaitNoLag(partition.partition()));
  }

  /** Waits until the stored start offset is the end of the log. */
  private void awaitNoLag(int partition) {
    simulation.await(
        "the lag is 0",
        () -> {
          simulation.sleep(60);
          long end = simulation.logEnd(new TopicPartition(JOBS, partition)).orElse(-1);
          var drained =
              operator.progress(partition).filter(it -> it.lag() == 0 && it.startOffset() == end);
          drained.ifPresent(it -> queue.drained(partition, it.startOffset()));
          return drained.isPresent() || end == 0;
        },
        () ->
            "partition %s ends at %s, %s, %s"
                .formatted(
                    partition,
                    simulation.logEnd(new TopicPartition(JOBS, partition)),
                    operator.progress(partition),
                    simulation.nodes().running().stream()
                        .map(id -> simulation.nodes().parts(id).queues().partitions())
                        .toList()));
  }

  @Override
  public void check() {
    List<QueueLogs.Job> all = new ArrayList<>();
    simulation
        .logs()
        .forEach((part, log) -> {
          if (part.topic().equals(jobs)) {
            all.addAll(QueueLogs.jobs(part.number(), log));
          }
        });
    QueueLogs logs = new QueueLogs(all, QueueLogs.deadLetters(operator.log(DEAD_LETTERS, 0)));
    queue.checkDeliveries();
    queue.checkWindows();
    queue.checkNoneAborted(simulation.history()::isAborted);
    queue.checkEnd(producer.acknowledged(), logs, this::isTrimmed, simulation.isCompacted(JOBS));
    if (!queue.anomalies().isEmpty()) {
      throw new AssertionError(String.join(", ", queue.anomalies().keySet()));
    }
    queue.count(QueueCount.REDRIVEN, redrives.check(logs));
    queue.counts().forEach((what, count) -> simulation.count("queue: " + what, count));
  }

  private boolean isTrimmed(Position position) {
    return position.offset() < simulation.history().trimmedTo(new Part(jobs, position.partition()));
  }

  @Override
  public String state() {
    queue.checkDeliveries();
    return "queue: " + queue.anomalies() + " " + settings;
  }

  QueueHistory queue() {
    return queue;
  }

  Uuid jobs() {
    return jobs;
  }

  /** Whether the workers are to end. */
  boolean isDrained() {
    return isDrained;
  }
}
