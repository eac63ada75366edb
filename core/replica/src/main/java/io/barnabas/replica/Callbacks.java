package io.barnabas.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects callbacks while the replica's lock is held, so that they can run after its release. */
final class Callbacks {
  private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);

  private final TopicIdPartition id;
  private final List<Runnable> collected = new ArrayList<>(1);

  Callbacks(TopicIdPartition id) {
    this.id = id;
  }

  void collect(List<? extends Consumer<Errors>> waiting, Errors error) {
    waiting.forEach(callback -> collected.add(() -> callback.accept(error)));
  }

  void collect(List<Runnable> listeners) {
    collected.addAll(listeners);
  }

  void collect(Runnable listener) {
    collected.add(listener);
  }

  void runAll() {
    collected.forEach(each -> run(id, each));
  }

  /**
   * Runs a callback and logs its exception. A failing callback must not stop the other callbacks,
   * or the fsync thread that runs them.
   */
  static void run(TopicIdPartition id, Runnable callback) {
    try {
      callback.run();
    } catch (RuntimeException e) {
      LOG.error("A defect: a callback for {} failed", id, e);
    }
  }
}
