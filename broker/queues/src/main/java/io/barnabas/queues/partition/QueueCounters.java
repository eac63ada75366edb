package io.barnabas.queues.partition;

import io.barnabas.queues.window.Acknowledgement;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the events of all share partitions since the node started. Thread-safe. */
public record QueueCounters(
    Map<Acknowledgement.Type, LongAdder> byType, LongAdder lockTimeouts, LongAdder loads) {
  public QueueCounters() {
    this(new ConcurrentHashMap<>(), new LongAdder(), new LongAdder());
  }

  /** Returns the counter of the records acknowledged with this type. */
  public LongAdder acknowledged(Acknowledgement.Type type) {
    return byType.computeIfAbsent(type, _ -> new LongAdder());
  }
}
