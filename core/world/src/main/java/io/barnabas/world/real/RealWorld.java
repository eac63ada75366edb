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

/**
 * The production implementation of {@link World}, which uses the JDK. It needs no closing, because
 * its threads are daemons.
 */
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
   * Configures the JVM with one more carrier thread for virtual threads than there are processors,
   * unless the operator has set the number. One carrier is kept free of file calls, so the extra
   * one lets all processors make them. This must be called before the process creates its first
   * virtual thread or world.
   */
  public static void addCarrier() {
    Carriers.configureExtraCarrier();
  }

  /** Creates a world that halts the process when an exception escapes from a thread or a timer. */
  public static RealWorld create() {
    return withNetwork(new RealNetwork());
  }

  /**
   * Creates a world that uses the given network, and halts the process when an exception escapes
   * from a thread or a timer.
   */
  public static RealWorld withNetwork(Network network) {
    return new RealWorld(RealWorld::halt, network);
  }

  /**
   * Creates a world that passes exceptions which escape from a thread or a timer to a handler,
   * instead of halting the process.
   *
   * @param uncaught is called on the thread that failed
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
   * Logs an uncaught exception and halts the process without a clean shutdown. The state in memory
   * can no longer be trusted, whereas recovery from disk is safe.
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
