package io.barnabas.world.simulated;

import io.barnabas.world.Clock;
import io.barnabas.world.Counters;
import io.barnabas.world.Network;
import io.barnabas.world.ObjectStore;
import io.barnabas.world.Randomness;
import io.barnabas.world.Threads;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.simulated.filesystem.CrashMode;
import io.barnabas.world.simulated.seeds.SeededRandom;
import io.barnabas.world.tasks.TaskBoard;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One computer of a simulation, from power on to power off: its own disk, address and wall clock;
 * time, threads' turns and the network are shared with the others. After a crash nothing of it runs
 * any more; {@link SimulatedWorld#restart} gives its successor.
 */
public final class SimulatedMachine implements World {
  private final String name;
  private final InetAddress address;
  private final Scheduler scheduler;
  private final SimulatedDisk disk;
  private final SimulatedBucket bucket;
  private final SimulatedClock clock;
  private final SimulatedThreads threads;
  private final MachineNetwork network;
  private final SeededRandom randomness;
  private final Counters counters = new Counters();
  private final TaskBoard tasks;

  private HeapAccount heap;
  private Optional<DelayRange> virtualDelay = Optional.empty();
  private Optional<DelayRange> platformDelay = Optional.empty();
  private boolean crashed;
  private boolean killed;
  private boolean paused;

  SimulatedMachine(
      String name,
      InetAddress address,
      Scheduler scheduler,
      NetworkFabric fabric,
      SimulatedDisk disk,
      SimulatedBucket bucket,
      long clockStartNanos) {
    this.name = name;
    this.address = address;
    this.scheduler = scheduler;
    this.disk = disk;
    this.bucket = bucket;
    this.clock = new SimulatedClock(this, clockStartNanos);
    this.tasks = new TaskBoard(clock::nanoTime);
    this.threads = new SimulatedThreads(this);
    this.network = new MachineNetwork(this, fabric);
    this.randomness = scheduler.random().fork();
    this.heap = HeapAccount.ofProcess(clock::wallTimeMillis);
  }

  /** Gives it a heap of another size than this process has, before a node starts on it. */
  public void resizeHeap(long bytes) {
    heap = new HeapAccount(bytes, clock::wallTimeMillis);
  }

  /** The name, by which others can connect to it. */
  public String name() {
    return name;
  }

  /** The address, by which others can connect to it. */
  public InetAddress address() {
    return address;
  }

  /** Whether it has lost its power. */
  public boolean isCrashed() {
    return crashed;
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
  public SimulatedDisk disk() {
    return disk;
  }

  @Override
  public ObjectStore objectStore(Supplier<ObjectStore> real) {
    return bucket.clientOn(this);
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

  @Override
  public Randomness randomness() {
    return randomness;
  }

  /** Whether its threads stand still. */
  public boolean isPaused() {
    return paused;
  }

  /**
   * Lets its threads stand still, as a process that is stopped: time goes on, connections stay,
   * incoming bytes wait, and other machines can connect.
   */
  public void pause() {
    if (isCaller()) {
      throw new IllegalStateException("a machine cannot wake itself");
    }
    if (!paused && !crashed) {
      paused = true;
      scheduler.trace().add("pause", name, 0);
      scheduler.hold(this);
    }
  }

  /** Ends {@link #pause}. */
  public void resume() {
    if (paused) {
      paused = false;
      scheduler.trace().add("resume", name, 0);
      scheduler.release(this);
    }
  }

  /** Sets what {@link Threads#processors} says, which is 2 at first. */
  public void setProcessors(int count) {
    threads.setProcessors(count);
  }

  /** Makes each thread wait this long for each of its turns, as other processes would. */
  public void overload(DelayRange delay) {
    virtualDelay = Optional.of(delay);
    platformDelay = virtualDelay;
  }

  /** The same for virtual threads only, as when their carriers are blocked. */
  public void overloadCarriers(DelayRange delay) {
    virtualDelay = Optional.of(delay);
  }

  /** Ends an overload. Threads that wait for a turn keep their delay. */
  public void relieve() {
    virtualDelay = Optional.empty();
    platformDelay = Optional.empty();
  }

  Optional<DelayRange> turnDelay(boolean isVirtual) {
    return isVirtual ? virtualDelay : platformDelay;
  }

  /** Whether only its process has ended, so that its ports refuse connections. */
  boolean isKilled() {
    return killed;
  }

  /** Moves this machine's wall clock, forwards or backwards; durations are not touched. */
  public void jumpWallClock(long millis) {
    clock.jumpWallClock(millis);
  }

  /**
   * Takes the power away. Its threads never run again, its connections break, and the mode says
   * which data its disk keeps. A mode that keeps all stands for the end of the process alone, after
   * which connections are refused. A thread of the machine itself does not come back from this
   * call.
   */
  public void crash(CrashMode mode) {
    if (crashed) {
      return;
    }
    crashed = true;
    killed = mode == CrashMode.KEEP_ALL;
    paused = false;
    scheduler.trace().add("crash " + mode, name, 0);
    network.crash();
    scheduler.abandon(this);
    disk.crash(mode);
    if (isCaller()) {
      scheduler.abandonCurrentThread();
    }
  }

  /** Whether the thread that calls this belongs to this machine. */
  boolean isCaller() {
    SimulatedThread caller = scheduler.currentThread();
    return caller != null && caller.machine() == this;
  }

  MachineNetwork ports() {
    return network;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  /** Every call of this world begins here: a dead machine does nothing, a live one may dawdle. */
  void enter() {
    if (crashed) {
      if (!isCaller()) {
        throw new IllegalStateException("the machine " + name + " has crashed");
      }
      scheduler.abandonCurrentThread();
    }
    scheduler.maybeYield();
  }
}
