package io.barnabas.clusters.simulation.records;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.History.Compacted;
import io.barnabas.clusters.simulation.History.Event;
import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.History.Seen;
import io.barnabas.clusters.simulation.History.Send;
import io.barnabas.clusters.simulation.HistoryChecker;
import io.barnabas.clusters.simulation.HistoryChecker.Anomaly;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.records.Producer.Task;
import io.barnabas.metadata.TopicImage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The producers and consumers that every seed has, and the first rule of the model: an acknowledged
 * record is read at its offset, once, until its user lets it be deleted. {@link HistoryChecker} has
 * the details.
 */
public final class Records implements SimulatedFeature {
  private static final long CATCH_UP_NANOS = 5_000_000_000L;

  private final Simulation run;
  private final Map<String, Producer> producers = new LinkedHashMap<>();
  private long wholeNanos = Long.MAX_VALUE;

  public Records(Simulation run) {
    this.run = run;
    add("idempotent producer", 100, new Task(SharedTopic.MAIN, 0, -1, true, false));
    add("plain producer", 60, new Task(SharedTopic.MAIN, 1, -1, false, false));
    add("producer without acks", 25, new Task(SharedTopic.MAIN, 0, 0, false, false));
    add("producer of b", 75, new Task(SharedTopic.SPARSE, 0, -1, true, false));
    add("producer with one ack", 35, new Task(SharedTopic.SPARSE, 0, 1, false, false));
    add("producer of c", 50, new Task(SharedTopic.RECREATED, 0, -1, true, false));
  }

  private void add(String name, int percent, Task task) {
    if (run.plan().has(name, percent)) {
      Producer producer = new Producer(run, name.replace(' ', '-'), task, run::isOver);
      // More segments would only keep slow disks from coming to rest.
      producer.pauseWhile(() ->
          (wholeNanos < run.now() && producer.hasGoneOnSince(wholeNanos))
              || outrunsFollowers(task));
      producers.put(name.replace(' ', '-'), producer);
    }
  }

  /**
   * Nothing slows a producer without acks, so followers with small fetches and slow fsyncs may
   * never catch up with it. It therefore ends its writes five seconds after the faults.
   */
  private boolean outrunsFollowers(Task task) {
    return task.acks() == 0
        && run.nodes().isHealed()
        && run.now() - run.peaceNanos() > CATCH_UP_NANOS;
  }

  @Override
  public void start() {
    for (SharedTopic topic : run.shared()) {
      if (topic.isCompacted()) {
        run.history()
            .add(new Compacted(run.nodes().newest().topicByName(topic.name()).orElseThrow().id()));
      }
    }
    producers.forEach(run::startClient);
    if (run.plan().has("consumer", 60)) {
      run.startClient("consumer", new Consumer(run, "consumer", false, ""));
    }
    if (run.plan().has("consumer with sessions", 60)) {
      run.startClient("sessions", new Consumer(run, "sessions", true, ""));
    }
  }

  @Override
  public List<Action> actions() {
    return Stream.of(new StarvedFollowers(run).actions(), new LeaderChanges(run).actions())
        .flatMap(List::stream)
        .toList();
  }

  @Override
  public void awaitProgress() {
    wholeNanos = run.now();
    run.await(
        "producers go on",
        // A deletion that was proposed long ago may come now.
        () ->
            run.restoreTopics()
                && producers.values().stream().allMatch(it -> it.hasGoneOnSince(wholeNanos)),
        () -> producers.values().stream().map(Producer::state).toList() + " " + run.nodes());
  }

  @Override
  public void check() {
    Map<Part, List<Seen>> logs = new HashMap<>();
    run.logs().forEach((part, content) -> logs.put(part, content.seen()));
    for (Event event : run.history().events()) {
      if (event instanceof Send send) {
        checkAfterAll(send, logs);
      }
    }
    lacking().forEach(topic -> logs.keySet().removeIf(part -> part.topic().equals(topic)));
    String anomalies = anomalies(logs);
    if (!anomalies.isEmpty()) {
      throw new AssertionError(anomalies);
    }
    run.count("acknowledged batches", run.history().acknowledged());
    run.count("records read", run.history().read());
  }

  /** No topic vanishes by itself, and even a lossy one keeps what it took after the faults. */
  private void checkAfterAll(Send send, Map<Part, List<Seen>> logs) {
    List<Seen> log = logs.get(send.part());
    if (log == null && !run.history().mayBeDeleted(send.part().topic())) {
      throw new AssertionError("lost-topic: " + send);
    }
    if (log != null
        && lacking().contains(send.part().topic())
        && send.acks() == -1
        && send.beganNanos() > wholeNanos
        && send.firstOffset() >= run.history().trimmedTo(send.part())
        && !log.contains(new Seen(send.firstOffset(), send.values().getFirst()))) {
      throw new AssertionError("lost-write: after all faults, " + send);
    }
  }

  private List<Uuid> lacking() {
    return run.shared().stream()
        .filter(topic -> run.mayLack(topic.name()))
        .flatMap(topic -> run.nodes().newest().topicByName(topic.name()).stream())
        .map(TopicImage::id)
        .toList();
  }

  private String anomalies(Map<Part, List<Seen>> logs) {
    List<Uuid> lacking = lacking();
    List<Event> promised =
        run.history().events().stream()
            .filter(it -> lacking.stream().noneMatch(it::isAbout))
            .toList();
    List<Anomaly> all = HistoryChecker.check(promised, logs);
    return all.stream()
        .limit(3)
        .map(Anomaly::toString)
        .collect(
            Collectors.joining(
                "; ", "", all.isEmpty() ? "" : " (%s anomalies)".formatted(all.size())));
  }

  @Override
  public String state() {
    producers.values().forEach(Producer::giveUp);
    return run.logs().isEmpty() ? anomalies(Map.of()) : "";
  }
}
