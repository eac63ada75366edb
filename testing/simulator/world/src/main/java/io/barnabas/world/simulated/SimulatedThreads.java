package io.barnabas.world.simulated;

import io.barnabas.world.Monitor;
import io.barnabas.world.Threads;
import io.barnabas.world.WorldThread;

/** Threads of one machine; the two kinds differ only under an overload. */
final class SimulatedThreads implements Threads {
  private final SimulatedMachine machine;
  private int processors = 2;

  SimulatedThreads(SimulatedMachine machine) {
    this.machine = machine;
  }

  @Override
  public WorldThread startVirtual(String name, Runnable body) {
    machine.enter();
    return machine.scheduler().start(machine, name, /* isVirtual= */ true, body::run);
  }

  @Override
  public WorldThread startPlatform(String name, Runnable body) {
    machine.enter();
    return machine.scheduler().start(machine, name, /* isVirtual= */ false, body::run);
  }

  @Override
  public void sleep(long nanos) {
    machine.enter();
    machine.scheduler().sleep(nanos);
  }

  @Override
  public Monitor newMonitor() {
    return new SimulatedMonitor(machine);
  }

  @Override
  public int processors() {
    return processors;
  }

  void setProcessors(int count) {
    processors = count;
  }
}
