package io.barnabas.tiering.upload;

import io.barnabas.reports.tiering.RelistRequest;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;

/** The {@link RelistRequest}s of one led partition, one at a time. Thread-safe. */
final class RelistJobs {
  /**
   * The number of finished requests whose outcomes are kept, since several operators may be
   * waiting.
   */
  private static final int MAX_OUTCOMES = 4;

  interface Job {
    RelistRequest.Outcome run() throws IOException;
  }

  private record Finished(long id, RelistRequest.Outcome outcome) {}

  private final Monitor lock;

  // Guarded by lock.
  private OptionalLong waiting = OptionalLong.empty();
  private final Deque<Finished> finished = new ArrayDeque<>();

  RelistJobs(World world) {
    lock = world.threads().newMonitor();
  }

  /**
   * Queues a relist request. Returns false if that request has already finished, or if any request
   * is already waiting.
   */
  boolean begin(long id) {
    return lock.locked(() -> {
      boolean isNew = waiting.isEmpty() && find(id).isEmpty();
      waiting = isNew ? OptionalLong.of(id) : waiting;
      return isNew;
    });
  }

  /**
   * Runs the waiting relist request and keeps its outcome, or returns false if none is waiting. A
   * request that fails is dropped, so that it does not hold up the uploads, and is queued again
   * when its caller repeats it.
   */
  boolean runWaiting(Job job) throws IOException {
    OptionalLong id = lock.locked(() -> waiting);
    if (id.isEmpty()) {
      return false;
    }
    try {
      Finished done = new Finished(id.getAsLong(), job.run());
      lock.runLocked(() -> {
        finished.addLast(done);
        if (finished.size() > MAX_OUTCOMES) {
          finished.removeFirst();
        }
      });
      return true;
    } finally {
      lock.runLocked(() -> waiting = OptionalLong.empty());
    }
  }

  Optional<RelistRequest.Outcome> outcome(long id) {
    return lock.locked(() -> find(id));
  }

  private Optional<RelistRequest.Outcome> find(long id) {
    return finished.stream().filter(each -> each.id() == id).map(Finished::outcome).findFirst();
  }
}
