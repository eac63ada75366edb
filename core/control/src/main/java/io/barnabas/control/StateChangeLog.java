package io.barnabas.control;

import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.metadata.history.EventText;
import io.barnabas.reports.events.EventKind;
import io.barnabas.world.Monitor;
import io.barnabas.world.Threads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.slf4j.LoggerFactory;

/**
 * Logs cluster events, as Kafka's state-change.log does. A separate thread writes the lines, so
 * that slow output delays no commit; that thread runs only while events wait. Thread-safe.
 */
final class StateChangeLog implements CommittedState.EventListener {
  /**
   * If a metadata entry has more events than this, all partitions that changed in the same way
   * share a log line.
   */
  static final int MAX_SINGLE_LINES = 200;

  /**
   * The maximum number of characters of partition names in one log line. Nodes truncate lines at
   * twice this length.
   */
  static final int NAMES_CHARACTERS = 4_000;

  /** An upper estimate of the heap size of one event, including its partition's states and name. */
  private static final int EVENT_BYTES = 256;

  /** The maximum number of events that wait to be logged. Further events are only counted. */
  static final int MAX_WAITING =
      (int) Math.min(8 << 20, ControlDeclarations.EVENT_LOG.bytes()) / EVENT_BYTES;

  private final Threads threads;
  private final Consumer<String> output;
  private final Monitor monitor;

  /** This node's ID once the node has replayed the metadata log, and empty until then. */
  private volatile OptionalInt self = OptionalInt.empty();

  // The monitor guards the following fields.
  private final Queue<List<ClusterEvent>> waiting = new ArrayDeque<>();
  private int waitingEvents;
  private long skippedEvents;
  private boolean writing;

  StateChangeLog(Threads threads) {
    this(threads, LoggerFactory.getLogger("io.barnabas.state-change")::info);
  }

  StateChangeLog(Threads threads, Consumer<String> output) {
    this.threads = threads;
    this.output = output;
    monitor = threads.newMonitor();
  }

  /**
   * Starts logging the events of all nodes and of the given node's replicas, in addition to this
   * controller's own decisions.
   */
  void startLoggingForNode(int nodeId) {
    self = OptionalInt.of(nodeId);
  }

  @Override
  public void onEvents(List<ClusterEvent> events, boolean isOwn) {
    List<ClusterEvent> wanted =
        isOwn ? events : events.stream().filter(this::concernsThisNode).toList();
    if (!wanted.isEmpty() && monitor.locked(() -> add(wanted))) {
      threads.startVirtual("barnabas-state-change-log", this::run);
    }
  }

  private boolean concernsThisNode(ClusterEvent event) {
    OptionalInt node = self;
    return node.isPresent()
        && (!(event instanceof ClusterEvent.OfPartition each)
            || each.transition().before().replicas().contains(node.getAsInt())
            || each.transition().after().replicas().contains(node.getAsInt()));
  }

  /**
   * Queues as many of the events as fit, and returns whether the caller must start the writer
   * thread.
   */
  private boolean add(List<ClusterEvent> events) {
    int taken = Math.min(events.size(), MAX_WAITING - waitingEvents);
    if (taken > 0) {
      waiting.add(List.copyOf(events.subList(0, taken)));
    }
    waitingEvents += taken;
    skippedEvents += events.size() - taken;
    boolean wasWriting = writing;
    writing = true;
    return !wasWriting;
  }

  private void run() {
    Optional<Runnable> step = monitor.locked(this::nextWriteAction);
    while (step.isPresent()) {
      step.get().run();
      step = monitor.locked(this::nextWriteAction);
    }
  }

  /**
   * Returns the action that logs the next waiting events, or empty if none wait and the writer
   * thread must end.
   */
  private Optional<Runnable> nextWriteAction() {
    List<ClusterEvent> events = waiting.poll();
    if (events != null) {
      waitingEvents -= events.size();
      return Optional.of(() -> write(events));
    } else if (skippedEvents > 0) {
      String line =
          skippedEvents + " more events came too fast to be logged; see \"barnabas events\"";
      skippedEvents = 0;
      return Optional.of(() -> output.accept(line));
    }
    writing = false;
    monitor.signalAll();
    return Optional.empty();
  }

  private void write(List<ClusterEvent> events) {
    Map<String, List<String>> alike = new LinkedHashMap<>();
    for (ClusterEvent event : events) {
      if (event instanceof ClusterEvent.OfPartition each
          && (events.size() > MAX_SINGLE_LINES || each.kind() == EventKind.PARTITION_CREATED)) {
        alike
            .computeIfAbsent(EventText.whatAndWhy(each), _ -> new ArrayList<>())
            .add(each.partition().topicPartition().toString());
      } else {
        output.accept(EventText.of(event));
      }
    }
    alike.forEach(this::write);
  }

  private void write(String text, List<String> partitions) {
    int longest = partitions.stream().mapToInt(String::length).max().orElseThrow();
    partitions.stream()
        .gather(Gatherers.windowFixed(NAMES_CHARACTERS / (longest + 1)))
        .map(some ->
            some.size() == 1
                ? "Partition %s: %s".formatted(some.getFirst(), text)
                : "%s partitions: %s: %s".formatted(some.size(), text, String.join(" ", some)))
        .forEach(output);
  }

  /** Blocks until all queued events have been logged. */
  void drain() {
    monitor.runLocked(() -> {
      while (writing) {
        monitor.await();
      }
    });
  }
}
