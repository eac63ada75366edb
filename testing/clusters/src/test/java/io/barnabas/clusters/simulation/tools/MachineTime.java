package io.barnabas.clusters.simulation.tools;

import io.barnabas.world.World;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Time;

/** A simulated machine's clock for Kafka's clients. */
class MachineTime implements Time {
  private final World machine;

  MachineTime(World machine) {
    this.machine = machine;
  }

  @Override
  public long milliseconds() {
    return machine.clock().wallTimeMillis();
  }

  @Override
  public long nanoseconds() {
    return machine.clock().nanoTime();
  }

  @Override
  public void sleep(long ms) {
    machine.threads().sleep(TimeUnit.MILLISECONDS.toNanos(ms));
  }
}
