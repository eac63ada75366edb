package io.barnabas.world.simulated;

import io.barnabas.world.simulated.seeds.SeededRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Picks the next thread to run, and keeps the virtual time. One platform thread at a time calls
 * {@link #runUntil}; the simulated threads run on it, one after the other, so nothing here needs a
 * lock.
 */
final class Scheduler {
  static final long NO_DEADLINE = Long.MAX_VALUE;

  /** By the real clock: the JDK's own threads hold a lock for much less, on a busy machine too. */
  private static final long FOREIGN_LOCK_NANOS = 5_000_000_000L;

  /** An action at a virtual time, on the scheduler itself: it only wakes threads. */
  record Timeout(long atNanos, long sequence, SimulatedMachine machine, Runnable action)
      implements Comparable<Timeout> {
    @Override
    public int compareTo(Timeout other) {
      int byTime = Long.compare(atNanos, other.atNanos);
      return byTime == 0 ? Long.compare(sequence, other.sequence) : byTime;
    }
  }

  private record Turn(SimulatedThread thread, Runnable continuation) {}

  private final long seed;
  private final SimulationOptions options;
  private final SeededRandom random;
  private final Trace trace;
  private final Set<SimulatedThread> threads = new LinkedHashSet<>();

  /** Threads may be woken by the JDK from elsewhere, so they arrive through a concurrent queue. */
  private final Queue<Turn> arrivals = new ConcurrentLinkedQueue<>();

  private final List<Turn> runnable = new ArrayList<>();

  /** The turns of paused machines. */
  private final Map<SimulatedMachine, List<Turn>> held = new LinkedHashMap<>();

  private final TreeSet<Timeout> timeouts = new TreeSet<>();

  private Consumer<SimulatedMachine> afterTurn = _ -> {};
  private long nanos;
  private long steps;
  private long nextSequence;
  private int nextThreadId;
  private @Nullable SimulatedThread current;

  /** Whether the current thread ended its turn, and does not wait. */
  private boolean gaveWay;

  private @Nullable SimulationException failure;

  /** With {@code -Dsimulation.shift=1000} all seeds are others: a test that holds by luck fails. */
  Scheduler(long givenSeed, SimulationOptions options) {
    seed = givenSeed + Long.getLong("simulation.shift", 0);
    this.options = options;
    this.random = new SeededRandom(seed);
    this.trace = new Trace(seed, options.recordEvents());
    this.nanos = random.nextLong(1_000_000_000_000L);
  }

  SeededRandom random() {
    return random;
  }

  SimulationOptions options() {
    return options;
  }

  Trace trace() {
    return trace;
  }

  long nanoTime() {
    return nanos;
  }

  void afterEachTurn(Consumer<SimulatedMachine> check) {
    afterTurn = check;
  }

  // --- for simulated threads

  SimulatedThread start(
      SimulatedMachine machine, String name, boolean isVirtual, SimulatedThread.Body body) {
    SimulatedThread thread =
        new SimulatedThread(this, machine, name + "#" + nextThreadId++, isVirtual, body);
    threads.add(thread);
    trace.add("start", thread.name(), 0);
    thread.start();
    return thread;
  }

  /** The simulated thread that calls this, or null on the platform thread of a test. */
  @Nullable SimulatedThread currentThread() {
    return Thread.currentThread().isVirtual() ? current : null;
  }

  /** Lets other threads go first, by chance. */
  void maybeYield() {
    if (currentThread() != null && random.oneIn(options.yieldOneIn())) {
      giveWay();
    }
  }

  /** The scheduler relied on here is this class. */
  @SuppressWarnings("ThreadPriorityCheck")
  private void giveWay() {
    gaveWay = true;
    Thread.yield();
    gaveWay = false;
  }

  /** Lets virtual time pass for the calling thread; nothing happens on a platform thread. */
  void pause(DelayRange range) {
    if (currentThread() != null) {
      sleep(range.pick(random));
    }
  }

  void sleep(long durationNanos) {
    if (durationNanos <= 0) {
      giveWay();
    } else {
      await(new Waiter(), nanos + durationNanos);
    }
  }

  /** Parks the calling thread until it is woken or a deadline on {@link #nanoTime} passes. */
  void await(Waiter waiter, long deadlineNanos) {
    SimulatedThread thread = currentThread();
    if (thread == null) {
      throw new IllegalStateException("only a thread of the simulation may wait");
    }
    if (deadlineNanos == NO_DEADLINE) {
      waiter.park();
      return;
    }
    Timeout timeout = at(deadlineNanos, thread.machine(), waiter::wake);
    waiter.park();
    cancel(timeout);
  }

  Timeout at(long atNanos, SimulatedMachine machine, Runnable action) {
    Timeout timeout = new Timeout(atNanos, nextSequence++, machine, action);
    timeouts.add(timeout);
    return timeout;
  }

  void cancel(Timeout timeout) {
    timeouts.remove(timeout);
  }

  void fail(String what, @Nullable Throwable cause) {
    if (failure == null) {
      failure = exception(what, cause);
    }
  }

  /** Never resumes the calling thread. */
  void abandonCurrentThread() {
    if (currentThread() == null) {
      throw new IllegalStateException("this machine has crashed");
    }
    new Waiter().park();
  }

  // --- for SimulatedThread

  void arrive(SimulatedThread thread, Runnable continuation) {
    arrivals.add(new Turn(thread, continuation));
  }

  void ended(SimulatedThread thread) {
    threads.remove(thread);
    trace.add("end", thread.name(), 0);
  }

  void abandon(SimulatedMachine machine) {
    List<SimulatedThread> abandoned =
        threads.stream().filter(thread -> thread.machine() == machine).toList();
    abandoned.forEach(threads::remove);
    abandoned.forEach(SimulatedThread::end);
    runnable.removeIf(turn -> turn.thread().machine() == machine);
    held.remove(machine);
    timeouts.removeIf(timeout -> timeout.machine() == machine);
  }

  /**
   * Gives a machine's threads no turns until {@link #release}. Their events still arrive meanwhile.
   */
  void hold(SimulatedMachine machine) {
    List<Turn> turns = new ArrayList<>();
    runnable.removeIf(turn -> turn.thread().machine() == machine && turns.add(turn));
    held.put(machine, turns);
  }

  void release(SimulatedMachine machine) {
    List<Turn> turns = held.remove(machine);
    if (turns != null) {
      runnable.addAll(turns);
    }
  }

  // --- for the platform thread

  /**
   * Runs threads until a condition holds.
   *
   * @return false if nothing can happen any more before it holds
   * @throws SimulationException if a thread failed, or there was no end
   */
  boolean runUntil(BooleanSupplier done) {
    if (Thread.currentThread().isVirtual()) {
      throw new IllegalStateException("a simulation is run by a platform thread");
    }
    while (!done.getAsBoolean()) {
      if (!step()) {
        return false;
      }
      if (failure != null) {
        throw failure;
      }
    }
    return true;
  }

  SimulationException exception(String what, @Nullable Throwable cause) {
    return new SimulationException(what + " [seed " + seed + "]", cause);
  }

  /** Names and stacks of all threads that have not ended. */
  String describeThreads() {
    StringBuilder text = new StringBuilder();
    for (SimulatedThread thread : threads) {
      text.append("\n  ").append(thread.describe());
    }
    return text.toString();
  }

  private boolean step() {
    takeArrivals();
    fireTimeouts();
    if (!runnable.isEmpty()) {
      runOne();
    } else if (!timeouts.isEmpty()) {
      nanos = Math.max(nanos, timeouts.first().atNanos());
    } else {
      return false;
    }
    return true;
  }

  private void takeArrivals() {
    for (Turn turn = arrivals.poll(); turn != null; turn = arrivals.poll()) {
      if (!turn.thread().machine().isCrashed()) {
        enqueue(turn);
      }
    }
  }

  private void enqueue(Turn turn) {
    SimulatedMachine machine = turn.thread().machine();
    Runnable admit = () -> held.getOrDefault(machine, runnable).add(turn);
    machine
        .turnDelay(turn.thread().isVirtual())
        .ifPresentOrElse(delay -> at(nanos + delay.pick(random), machine, admit), admit);
  }

  private void fireTimeouts() {
    while (!timeouts.isEmpty() && timeouts.first().atNanos() <= nanos) {
      Timeout timeout = timeouts.removeFirst();
      timeout.action().run();
      takeArrivals();
    }
  }

  private void runOne() {
    if (++steps > options.maxSteps()) {
      fail("no end after " + options.maxSteps() + " steps:" + describeThreads(), null);
      return;
    }
    int index = random.nextInt(runnable.size());
    Turn turn = runnable.set(index, runnable.getLast());
    runnable.removeLast();
    nanos += random.nextInt(options.stepNanos() + 1);
    trace.add("run", turn.thread().name(), nanos);
    current = turn.thread();
    gaveWay = false;
    turn.continuation().run();
    for (Turn rest = heldUp(turn.thread()); rest != null; rest = heldUp(turn.thread())) {
      rest.continuation().run();
    }
    current = null;
    checkWait(turn.thread());
    if (failure == null) {
      afterTurn.accept(turn.thread().machine());
    }
  }

  /**
   * The rest of a turn that ended at a lock held outside the simulation, for example by a thread of
   * the JDK that frees direct buffers. The turn goes on as if the lock had been free, also if it is
   * free again before this check. Null if the turn ended otherwise, or the lock is not released.
   */
  @SuppressWarnings("ThreadPriorityCheck")
  private @Nullable Turn heldUp(SimulatedThread thread) {
    long began = System.nanoTime();
    while (!gaveWay && isHeldUp(thread.state())) {
      for (Turn turn : arrivals) {
        if (turn.thread() == thread) {
          arrivals.remove(turn);
          return turn;
        }
      }
      if (System.nanoTime() - began > FOREIGN_LOCK_NANOS) {
        return null;
      }
      Thread.yield();
    }
    return null;
  }

  /** Runnable is a thread that has the lock by now. */
  private static boolean isHeldUp(Thread.State state) {
    return state == Thread.State.BLOCKED || state == Thread.State.RUNNABLE;
  }

  /** Refuses the waits that no seed could repeat. */
  private void checkWait(SimulatedThread thread) {
    switch (thread.state()) {
      case TIMED_WAITING ->
          fail("waits for real time, not the world's: " + thread.describe(), null);
      case BLOCKED -> fail("synchronized around something that waits: " + thread.describe(), null);
      default -> {}
    }
  }
}
