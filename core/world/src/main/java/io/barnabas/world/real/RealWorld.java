package io.barnabas.world.real;

import io.barnabas.world.Clock;
import io.barnabas.world.Counters;
import io.barnabas.world.Disk;
import io.barnabas.world.Network;
import io.barnabas.world.ObjectStore;
import io.barnabas.world.Randomness;
import io.barnabas.world.Threads;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.tasks.TaskBoard;
import java.lang.Thread.UncaughtExceptionHandler;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The real world, through the JDK. It needs no closing, because its own threads are daemons. */
public final class RealWorld implements World {
  private static final Logger LOG = LoggerFactory.getLogger(RealWorld.class);

  private final Clock clock;
  private final Threads threads;
  private final Network network;
  private final Disk disk = new RealDisk();
  private final Randomness randomness = new RealRandomness();
  private final Counters counters = new Counters();
  private final TaskBoard tasks;

  private final HeapAccount heap;

  private RealWorld(UncaughtExceptionHandler uncaught, Network network) {
    this.network = network;
    clock = new RealClock(uncaught);
    tasks = new TaskBoard(clock::nanoTime);
    threads = new RealThreads(uncaught);
    heap = HeapAccount.ofProcess(clock::wallTimeMillis);
  }

  /**
   * Asks the JDK for one more carrier of virtual threads than there are processors, unless the
   * operator has chosen the number. One carrier never enters a file call, so with it all processors
   * can. Must precede the process's first virtual thread and first world.
   */
  public static void addCarrier() {
    Carriers.add();
  }

  /** Halts the process when an exception leaves a thread's body or a timer. */
  public static RealWorld create() {
    return withNetwork(new RealNetwork());
  }

  /** As {@link #create()}, with another network. */
  public static RealWorld withNetwork(Network network) {
    return new RealWorld(RealWorld::halt, network);
  }

  /**
   * Passes exceptions that leave a thread's body or a timer to a handler.
   *
   * @param uncaught called on the thread that failed
   */
  public static RealWorld create(UncaughtExceptionHandler uncaught) {
    return new RealWorld(uncaught, new RealNetwork());
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public Threads threads() {
    return threads;
  }

  @Override
  public Network network() {
    return network;
  }

  @Override
  public Disk disk() {
    return disk;
  }

  @Override
  public Randomness randomness() {
    return randomness;
  }

  @Override
  public ObjectStore objectStore(Supplier<ObjectStore> real) {
    return real.get();
  }

  @Override
  public Counters counters() {
    return counters;
  }

  @Override
  public TaskBoard tasks() {
    return tasks;
  }

  @Override
  public HeapAccount heap() {
    return heap;
  }

  /**
   * Halts without a clean stop: after a defect the state in memory cannot be trusted, but a
   * recovery from disk can.
   */
  private static void halt(Thread thread, Throwable failure) {
    try {
      LOG.error(
          "A defect in thread {} stops the process. The next start recovers the data from disk",
          thread.getName(),
          failure);
    } finally {
      Runtime.getRuntime().halt(70);
    }
  }
}
