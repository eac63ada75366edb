package io.barnabas.world.simulated;

import io.barnabas.world.simulated.seeds.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A simulation's events: as a hash, as text when asked for, and as objects for an observer. */
final class Trace {
  private final boolean recordEvents;
  private final Optional<TraceFile> file;
  private final List<String> events = new ArrayList<>();
  private Consumer<WorldEvent> observer = event -> {};
  private long hash;

  Trace(long seed, boolean recordEvents) {
    this.recordEvents = recordEvents;
    file = TraceFile.open(seed);
  }

  void add(String kind, String subject, long detail) {
    hash = SeededRandom.mix(hash ^ kind.hashCode());
    hash = SeededRandom.mix(hash ^ subject.hashCode());
    hash = SeededRandom.mix(hash ^ detail);
    file.ifPresent(each -> each.add(kind, subject, detail));
    if (recordEvents) {
      events.add(kind + " " + subject + " " + detail);
    }
  }

  void observe(Consumer<WorldEvent> newObserver) {
    observer = newObserver;
  }

  void tell(WorldEvent event) {
    observer.accept(event);
  }

  long hash() {
    return hash;
  }

  List<String> events() {
    return List.copyOf(events);
  }
}
