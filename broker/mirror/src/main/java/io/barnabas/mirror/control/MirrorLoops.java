package io.barnabas.mirror.control;

import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorsImage;
import io.barnabas.world.WorldThread;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.Uuid;

/**
 * Runs a {@link MirrorLoop} for each mirror while this node is the active controller. A loop serves
 * one definition of its mirror in one term, and begins when the one before has ended. Thread-safe.
 */
public final class MirrorLoops implements AutoCloseable {
  private record Running(TargetCluster target, GroupMemory memory, WorldThread thread) {}

  private final MirrorLoopContext node;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by lock.
  private final Map<String, Running> loops = new TreeMap<>();
  private Map<Uuid, MirrorTopic> seenTopics = Map.of();
  private boolean closed;

  public MirrorLoops(MirrorLoopContext node) {
    this.node = node;
  }

  /**
   * Starts, stops or wakes the mirrors' loops after a change of the metadata or of the active
   * controller. Never blocks.
   */
  @SuppressWarnings("ReferenceEquality") // Images share what has not changed.
  public void reconcileLoops() {
    lock.lock();
    try {
      MirrorsImage mirrors = node.controller().image().mirrors();
      for (Running each : loops.values()) {
        if (!each.target().isCurrent()) {
          each.target().stop();
        } else if (mirrors.topics() != seenTopics) {
          each.target().signal().wake();
        }
      }
      seenTopics = mirrors.topics();
      mirrors.byName().values().forEach(this::start);
    } finally {
      lock.unlock();
    }
  }

  private void start(Mirror mirror) {
    Optional<Running> last = Optional.ofNullable(loops.get(mirror.name()));
    if (closed
        || !node.controller().isActive()
        || last.filter(each -> !each.target().signal().isClosed()).isPresent()) {
      return;
    }
    TargetCluster target = new TargetCluster(node, mirror);
    GroupMemory memory =
        last.filter(each -> each.target().hasTermOf(target))
            .map(Running::memory)
            .orElseGet(() -> GroupMemory.of(target));
    // A round for many partitions takes a while, and would occupy a virtual thread's carrier.
    WorldThread thread =
        node.world()
            .threads()
            .startPlatform("barnabas-mirror-" + mirror.name(), () -> run(target, memory, last));
    loops.put(mirror.name(), new Running(target, memory, thread));
  }

  private void run(TargetCluster target, GroupMemory memory, Optional<Running> last) {
    last.ifPresent(each -> each.thread().join());
    last.map(Running::memory).filter(old -> !old.equals(memory)).ifPresent(GroupMemory::close);
    try (target) {
      new MirrorLoop(target, memory).run();
    }
    lock.lock();
    try {
      if (loops.values().removeIf(each -> each.target().equals(target))) {
        memory.close();
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    List<Running> all;
    lock.lock();
    try {
      closed = true;
      all = List.copyOf(loops.values());
    } finally {
      lock.unlock();
    }
    all.forEach(each -> each.target().stop());
    all.forEach(each -> each.thread().join());
  }
}
