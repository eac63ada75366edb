package io.barnabas.takeover.findings;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Collects a takeover's obstacles and notes as sentences for the operator, without duplicates.
 * Thread-safe.
 */
public final class Findings {
  private final Set<String> obstacles = new ConcurrentSkipListSet<>();
  private final Set<String> notes = new ConcurrentSkipListSet<>();

  /**
   * Records a problem that prevents the takeover from changing anything. The sentence must say what
   * to do.
   */
  public void obstacle(String sentence) {
    obstacles.add(sentence);
  }

  /**
   * Records a note for the operator that does not prevent the takeover, such as a difference from
   * Kafka.
   */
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
