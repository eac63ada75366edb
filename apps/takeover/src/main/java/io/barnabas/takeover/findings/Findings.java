package io.barnabas.takeover.findings;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** Sentences for the operator, each once. Thread-safe. */
public final class Findings {
  private final Set<String> obstacles = new ConcurrentSkipListSet<>();
  private final Set<String> notes = new ConcurrentSkipListSet<>();

  /** Something cannot be carried over, so nothing may change. The sentence says what to do. */
  public void obstacle(String sentence) {
    obstacles.add(sentence);
  }

  /** Something will differ from Kafka. */
  public void note(String sentence) {
    notes.add(sentence);
  }

  public boolean hasObstacles() {
    return !obstacles.isEmpty();
  }

  public List<String> obstacles() {
    return List.copyOf(obstacles);
  }

  public List<String> notes() {
    return List.copyOf(notes);
  }
}
